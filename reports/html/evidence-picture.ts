/**
 * The picture of any violation: the few operations or requests that show it, one lane each, and the faults around them.
 * What only the final state shows is the last lane.
 */

import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { Operation } from '../../core/history/index.ts';
import { maxOf, minOf } from '../../core/util/extremes.ts';
import { second } from '../aggregate/axis.ts';
import { resolveOperations, resolveTraffic } from '../evidence.ts';
import type { ViolationGroup } from '../story/index.ts';
import { clip, formatLatency, formatValue, plural, shortenIds } from '../text/format.ts';
import { percent, place, shades, timeText } from './lanes/frame.ts';
import { html, type Markup } from './markup.ts';
import { frameOf, type ReportModel } from './model.ts';

interface Row {
  readonly name: string;
  readonly detail: string;
  /** Seconds since the run began. */
  readonly from: number;
  /** `undefined`: no response. */
  readonly to: number | undefined;
  readonly outcome: string;
  /** `, after 5 ms`. A phone has no room for it. */
  readonly took?: string;
  readonly isServed: boolean;
}

const maxRows = 6;
const rowPx = 46;
const maxCharacters = 48;
/** About so many fit across a phone. */
const phoneCharacters = 44;

export function evidencePicture(
  { example, lasting, atEnd }: ViolationGroup,
  { input }: ReportModel,
): Markup | undefined {
  const { evidence } = input;
  const all = [
    ...rowsOfOperations(resolveOperations(example, evidence, 40).records, evidence.history),
    ...resolveTraffic(example, evidence, 40).records.map(rowOfRequest),
  ].sort((a, b) => a.from - b.from);
  if (all.length === 0) return undefined;
  // The last ones decided, and the first one shows how it began.
  const rows = all.length <= maxRows ? all : [...all.slice(0, 1), ...all.slice(1 - maxRows)];
  const begin = minOf(rows.map(({ from }) => from));
  const end = maxOf(rows.map(({ from, to }) => to ?? from));
  const length = Math.max(0.02, end - begin);
  const frame = frameOf(input, begin - 0.16 * length, end + 0.34 * length);
  const faults = frame.faults.filter(({ from, to }) => to >= frame.from && from <= frame.to);
  const headPx = faults.length === 0 ? 0 : 30;
  const height = headPx + rowPx * (rows.length + Number(lasting));
  const [beginText, endText] = [begin, end].map((at) => timeText(Number(at.toFixed(3))));
  const showsEnd = end - begin >= length * 0.2 && endText !== beginText;
  const visible = {
    ...frame,
    faults: faults.map((one) => ({ ...one, from: Math.max(one.from, frame.from), to: Math.min(one.to, frame.to) })),
  };
  return html`<figure><svg class="plot story" height="${height + 22}" role="img" aria-label="${rows.map(({ name, detail, outcome }) => `${name} ${detail}: ${outcome}`).join('; ')}">${shades(visible, height)}${
    headPx === 0
      ? undefined
      : html`<text x="8" y="20" class="strong">${clip(faults.map(({ name }) => name).join(', '), 100)}</text>`
  }
${rows.map((row, position) => laneOf(row, position === rows.length - 1 && !lasting, headPx + rowPx * position, frame))}${
  lasting
    ? html`<rect class="wrong" x="0" width="100%" y="${height - rowPx}" height="${rowPx}"/><text x="8" y="${height - rowPx + 16}" class="strong bad">${atEnd === undefined ? 'Final state' : 'At the end'}</text><svg x="100%" y="${height - 16}" overflow="visible" width="1" height="1"><path class="cross" transform="translate(-16)" d="M-5-5L5 5M5-5L-5 5"/></svg><text class="bad" x="100%" dx="-30" text-anchor="end" y="${height - 12}">${short(atEnd ?? 'does not agree with this')}</text>`
    : undefined
}
${[begin, end].map((at, position) => html`<text class="q" ${place(frame, at)} text-anchor="${position === 0 ? 'start' : 'end'}" y="${height + 17}">${position === 0 ? beginText : showsEnd ? endText : ''}</text>`)}</svg>${
    all.length > rows.length
      ? html`<figcaption class="small quiet">${plural(all.length - rows.length, 'more')} in between</figcaption>`
      : undefined
  }</figure>
`;
}

function laneOf(
  { name, detail, from, to, outcome, took = '', isServed }: Row,
  isWrong: boolean,
  top: number,
  frame: { from: number; to: number },
): Markup {
  const y = top + 30;
  const end = to ?? frame.to;
  const tone = isWrong ? 'bad' : '';
  // On a phone, there is no room behind an operation that began late.
  const isLate = to !== undefined && from > (frame.from + frame.to) / 2;
  const isBefore = isLate || to === undefined;
  const label = (screen: string, text: string, endsThere: boolean): Markup =>
    html`<text class="halo ${screen} ${tone}" x="${percent(frame, isLate ? from : end)}" dx="${endsThere ? -10 : 10}" text-anchor="${endsThere ? 'end' : 'start'}" y="${y + 4}">${text}</text>`;
  const isCutOnPhone =
    outcome.length > (phoneCharacters * (frame.to - end)) / (frame.to - frame.from) &&
    end > (frame.from + frame.to) / 2;
  return html`${isWrong ? html`<rect class="wrong" x="0" width="100%" y="${top}" height="${rowPx}"/>` : undefined}<line class="rail" x1="0" x2="100%" y1="${top + 0.5}" y2="${top + 0.5}"/><text x="8" y="${top + 16}" class="strong ${tone}">${name}<tspan class="q role" dx="6">${detail}</tspan></text><line class="span ${isServed ? '' : 'open'} ${tone}" x1="${percent(frame, from)}" x2="${percent(frame, end)}" y1="${y}" y2="${y}"/><circle class="hit" cx="${percent(frame, from)}" cy="${y}" r="4"/>${
    to === undefined ? undefined : html`<circle class="hit" cx="${percent(frame, to)}" cy="${y}" r="4"/>`
  }${label('wide', `${outcome}${took}`, isBefore)}${label('narrow', outcome, isBefore || isCutOnPhone)}
`;
}

/** Evidence can name an invocation, its completion, or both. */
function rowsOfOperations(records: readonly Operation[], history: readonly Operation[]): readonly Row[] {
  const seen = new Set<number>();
  return records.flatMap((record) => {
    const step = record.type === 'invoke' ? 1 : -1;
    let at = record.index + step;
    while (history[at] !== undefined && history[at]?.process !== record.process) at += step;
    const other = history[at];
    const [invocation, completion] = record.type === 'invoke' ? [record, other] : [other ?? record, record];
    if (seen.has(invocation.index)) return [];
    seen.add(invocation.index);
    return [rowOfOperation(invocation, completion?.type === 'invoke' ? undefined : completion)];
  });
}

function rowOfOperation(invocation: Operation, completion: Operation | undefined): Row {
  const { f, key, value, time, node } = invocation;
  const what = key ?? (value === null || value === undefined ? '' : formatValue(value, maxCharacters));
  const took = completion === undefined ? '' : `, after ${formatLatency(completion.time - time)}`;
  return {
    name: f,
    detail: `${short(what)}${node === undefined ? '' : ` through ${node}`}`,
    from: time / second,
    to: completion?.type === 'info' ? undefined : completion === undefined ? undefined : completion.time / second,
    outcome: outcomeOf(completion),
    took: completion?.type === 'info' ? '' : took,
    isServed: completion?.type === 'ok',
  };
}

function outcomeOf(completion: Operation | undefined): string {
  if (completion === undefined || completion.type === 'info') return 'outcome unknown';
  if (completion.type === 'fail') return `failed${completion.error === undefined ? '' : `: ${completion.error.code}`}`;
  const { value } = completion;
  const status = typeof value === 'object' && value !== null && 'status' in value ? value.status : undefined;
  if (typeof status === 'string') return short(status);
  return value === null || value === undefined ? 'ok' : short(formatValue(value, maxCharacters));
}

function rowOfRequest({
  from,
  to,
  method,
  path,
  status,
  outcome,
  forwardedAt,
  receivedAt,
  respondedAt,
  endedAt,
}: TrafficRecord): Row {
  return {
    name: `${from} → ${to}`,
    detail: short(`${method} ${path}`),
    from: (forwardedAt ?? receivedAt) / second,
    to: (respondedAt ?? endedAt) / second,
    // The proxy also records the status of a response that never reached the caller.
    outcome: status === undefined ? outcome : `response ${status}${outcome === 'completed' ? '' : ', lost'}`,
    isServed: outcome === 'completed' && status !== undefined && status < 400,
  };
}

function short(text: string): string {
  const shortened = shortenIds(text);
  return shortened.length <= maxCharacters
    ? shortened
    : `${shortened.slice(0, maxCharacters - 1).replace(/[\uD800-\uDBFF]$/, '')}…`;
}
