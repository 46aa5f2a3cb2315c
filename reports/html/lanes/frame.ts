/** The time span that all lanes of a figure share, and the faults that are shaded in each of them. */
import { html, type Markup } from '../markup.ts';

export interface Frame {
  /** Seconds since the run began. */
  readonly from: number;
  readonly to: number;
  readonly faults: readonly FaultSpan[];
}

export interface FaultSpan {
  /** `kill on etcd-1`. */
  readonly name: string;
  readonly nemesis: string;
  /** In place of the nemesis, where that says too little: `db stalls`. */
  readonly label?: string | undefined;
  readonly targets: readonly string[];
  readonly from: number;
  readonly to: number;
}

export function percent({ from, to }: Pick<Frame, 'from' | 'to'>, at: number): string {
  return `${((100 * (at - from)) / (to - from)).toFixed(2)}%`;
}

/** The script finds these attributes, and moves the element when the reader zooms. */
export function place(frame: Frame, at: number, to?: number): Markup {
  const width =
    to === undefined
      ? undefined
      : html` data-b="${to.toFixed(3)}" width="${percent({ from: 0, to: frame.to - frame.from }, to - at)}"`;
  return html`data-a="${at.toFixed(3)}" x="${percent(frame, at)}"${width}`;
}

/**
 * Faults that overlap are one area, so that the shade stays the same. In a small graph, which nobody can zoom, faults
 * that are less than `leastGap` of the width apart are one area, too.
 */
export function shades(frame: Frame, heightPx: number, leastGap = 0): Markup {
  const gap = leastGap * (frame.to - frame.from);
  const joined: { from: number; to: number }[] = [];
  for (const { from, to } of [...frame.faults].sort((a, b) => a.from - b.from)) {
    const last = joined.at(-1);
    if (last !== undefined && from <= last.to + gap) last.to = Math.max(last.to, to);
    else joined.push({ from, to });
  }
  return html`${joined.map(({ from, to }) => html`<rect class="tint" ${place(frame, from, to)} y="0" height="${heightPx}"/>`)}`;
}

const steps = [0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200] as const;

/** The row with the times. */
export function timeRow(frame: Frame): Markup {
  const span = frame.to - frame.from;
  const step = steps.find((size) => span / size <= 8) ?? 21_600;
  const first = Math.ceil(frame.from / step) * step;
  const ticks = Array.from(
    { length: Math.max(0, Math.floor((frame.to - first) / step) + 1) },
    (_, position) => first + position * step,
  );
  // Text at the right edge would leave the page.
  const shown = ticks.filter((at) => at >= 0 && frame.to - at > span * 0.06);
  return html`<div class="lane"><div class="lane-name"></div><svg class="plot axis" height="22" aria-hidden="true">${shown.map(
    (at) => html`<text ${place(frame, at)} y="15" class="q" text-anchor="middle">${timeText(at)}</text>`,
  )}</svg></div>`;
}

/** `25 s`, `2:30 min`, `1:05 h`. The script of the page has the same rule. */
export function timeText(seconds: number): string {
  if (Math.abs(seconds) < 120) return `${Number(seconds.toFixed(2))} s`;
  const [whole, unit] = seconds < 7200 ? [seconds, 'min'] : [seconds / 60, 'h'];
  return `${Math.floor(whole / 60)}:${String(Math.floor(whole % 60)).padStart(2, '0')} ${unit}`;
}
