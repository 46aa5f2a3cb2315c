/** The story of a race in two columns, one for each actor. */
import type { PlayedSchedule } from '../../core/evidence/exploration.ts';
import { html, type Markup } from '../html/markup.ts';
import type { Paint } from '../text/colour.ts';
import { escapeLine } from '../text/escape.ts';
import { plural, shortenIds } from '../text/format.ts';
import { wrapText } from '../text/wrap.ts';

type Row = Omit<PlayedSchedule['rows'][number], 'is'> & { readonly is: PlayedSchedule['rows'][number]['is'] | 'fold' };

const columnWidth = 45;
const rowsMax = 20;

/** Keeps what is next to a change of actor, and the first and last writes of a turn as far as there is room. */
function folded(rows: readonly Row[], most: number): readonly Row[] {
  const turnOf = rows.map(
    (_, at) => rows.slice(1, at + 1).filter(({ actor }, before) => actor !== rows[before]?.actor).length,
  );
  const weightOf = ({ is }: Row, at: number): number => {
    if (is === 'wait' || is === 'told') return Number.POSITIVE_INFINITY;
    const distance = Math.min(turnOf.lastIndexOf(turnOf[at] ?? 0) - at, at - turnOf.indexOf(turnOf[at] ?? 0) + 1);
    return (is === 'write' ? 3 : 0) - distance;
  };
  if (rows.length <= most) return rows;
  const kept = new Set(
    rows
      .map((row, at) => ({ at, weight: weightOf(row, at) }))
      .sort((a, b) => b.weight - a.weight || 0)
      .slice(0, 0.7 * most)
      .map(({ at }) => at),
  );
  const shown: Row[] = [];
  let hidden = 0;
  for (const [at, row] of rows.entries()) {
    hidden = kept.has(at) ? 0 : rows[at - 1]?.actor === row.actor ? hidden + 1 : 1;
    if (hidden > 1) shown.pop();
    shown.push(hidden > 1 ? { actor: row.actor, is: 'fold', text: `… ${plural(hidden, 'request')}` } : row);
  }
  return shown;
}

export function scheduleLines({ actors, rows }: PlayedSchedule, paint: Paint, isWhole: boolean): readonly string[] {
  const line = (actor: number, text: string, tint: (text: string) => string): string =>
    actor === 0
      ? `${tint(text)}${' '.repeat(Math.max(0, columnWidth - text.length))} ${paint('quiet', '│')}`
      : `${' '.repeat(columnWidth)} ${paint('quiet', '│')} ${tint(text)}`;
  const [left = '', right = ''] = actors.map(escapeLine);
  const tones = { read: undefined, write: undefined, fold: 'quiet', wait: 'doubt', told: 'strong' } as const;
  return [
    `${paint('strong', left.padEnd(columnWidth))} ${paint('quiet', '│')} ${paint('strong', right)}`,
    ...(isWhole ? rows : folded(rows, rowsMax)).flatMap(({ actor, is, text }) => {
      const tone = tones[is];
      return wrapText(escapeLine(shortenIds(text)), columnWidth, 2).map((part) =>
        line(actor, part, (one) => (tone ? paint(tone, one) : one)),
      );
    }),
  ];
}

export function scheduleFigure({ actors, rows }: PlayedSchedule): Markup {
  const table = (shown: readonly Row[]): Markup =>
    html`<table class="schedule"><thead><tr>${actors.map((name) => html`<th scope="col">${name}</th>`)}</tr></thead><tbody>${shown.map(({ actor, is, text }) => html`<tr>${[0, 1].map((side) => (side === actor ? html`<td class="${is}">${text}</td>` : html`<td></td>`))}</tr>`)}</tbody></table>`;
  const short = folded(rows, 2 * rowsMax);
  return html`${table(short)}${short === rows ? undefined : html`<details><summary>All requests</summary>${table(rows)}</details>`}`;
}
