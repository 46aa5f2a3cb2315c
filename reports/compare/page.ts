/**
 * The HTML page of a comparison: what differs most, latency and goodput of all runs in the same graphs, and a table of
 * their figures.
 */
import { maxOf, minOf } from '../../core/util/extremes.ts';
import type { ReportClient } from '../html/client.ts';
import { documentOf } from '../html/document.ts';
import { rowOf } from '../html/lanes/events.ts';
import { type Frame, timeRow } from '../html/lanes/frame.ts';
import { drawLane, type Lane } from '../html/lanes/lane.ts';
import { html, type Markup } from '../html/markup.ts';
import { formatCount } from '../text/format.ts';
import type { ComparedRun } from './figures.ts';
import { headlineOf } from './headline.ts';
import { comparisonRows } from './table.ts';

export interface ComparisonPage {
  /** What the runs have in common, in one sentence. */
  readonly lead: string;
  readonly runs: readonly ComparedRun[];
}

/** Each run has a line of its own kind, so that nobody needs to see colours. */
const lineKinds = 5;

export async function comparisonPage(
  { lead, runs }: ComparisonPage,
  client: Pick<ReportClient, 'script' | 'style'>,
): Promise<string> {
  const title = headlineOf(runs);
  const body = html`<header class="bar"><b>Seamproof</b><span>comparison of ${runs.length} runs</span></header>
<main id="main"><h1>${title}</h1>
<p class="lead">${lead}</p>
${await graphs(runs)}
<section aria-labelledby="figures"><h2 id="figures">Figures</h2>${comparisonTable(runs)}</section></main>`;
  return documentOf({ title, body, client });
}

async function graphs(runs: readonly ComparedRun[]): Promise<Markup> {
  const to = maxOf([1, ...runs.flatMap(({ series }) => series.to.map(Number))]);
  const frame: Frame = { from: 0, to, faults: [] };
  // The runs may differ in their faults, so each has a row of its own, and the graphs that they share have no shade.
  const faultRows = runs.map(({ title, part, faults }) => {
    const spans = faults.map(({ id, from, to: end }) => ({ name: id, nemesis: id, targets: [], from, to: end }));
    return rowOf({ ...frame, faults: spans }, `Faults of ${title}${part}`, spans, ({ name }) => name);
  });
  const lanes = [
    laneOf('p99', runs, { title: 'Latency', note: '99 % of operations were faster', kind: 'log' }),
    laneOf('okPerSecond', runs, { title: 'Goodput', note: 'successful operations a second', kind: 'linear' }),
  ];
  return html`<div class="lanes links">${faultRows}${await Promise.all(lanes.map((lane) => drawLane(lane, frame)))}${timeRow(frame)}</div>`;
}

function laneOf(
  column: 'p99' | 'okPerSecond',
  runs: readonly ComparedRun[],
  words: { readonly title: string; readonly note: string; readonly kind: 'linear' | 'log' },
): Lane {
  const values = runs.flatMap(({ series }) =>
    series[column].flatMap((value) => (typeof value === 'number' ? [value] : [])),
  );
  const isLog = words.kind === 'log';
  const top = isLog ? 10 ** Math.ceil(Math.log10(maxOf([10, ...values]))) : maxOf([1, ...values]);
  const low = isLog
    ? 10 ** Math.floor(Math.log10(Math.max(0.1, minOf([top / 10, ...values.filter((value) => value > 0)]))))
    : 0;
  const name = (position: number): string => `run${1 + (position % lineKinds)}`;
  return {
    ...words,
    description: `${words.title} of ${runs.map(({ title }) => title).join(', ')} over time.`,
    heightPx: 150,
    domain: [low, top],
    layers: runs.map(({ series }, position) => ({
      name: name(position),
      shape: 'line',
      rows: series.from.map((from, bin) => {
        const value = series[column][bin];
        return { at: (Number(from) + Number(series.to[bin])) / 2, value: typeof value === 'number' ? value : null };
      }),
    })),
    levels: [{ value: top, text: isLog ? (top < 1000 ? `${top} ms` : `${top / 1000} s`) : `${formatCount(top)}/s` }],
    lines: Object.fromEntries(runs.map(({ title, part }, position) => [name(position), title + part])),
  };
}

/** A row in which the runs differ is marked. */
export function comparisonTable(runs: readonly ComparedRun[]): Markup {
  return html`<div class="scroll" tabindex="0" role="region" aria-label="Figures of the runs"><table><thead><tr><th scope="col">Figure</th>${runs.map(({ title }) => html`<th scope="col">${title}</th>`)}</tr></thead>
<tbody>${comparisonRows(runs).map(
    ({
      name,
      cells,
    }) => html`<tr class="${new Set(cells).size > 1 ? 'differs' : ''}"><th scope="row">${name}</th>${cells.map((cell) => html`<td>${cell}</td>`)}</tr>
`,
  )}</tbody></table></div>`;
}
