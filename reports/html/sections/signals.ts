/**
 * Which metric of the target or the proxies would have shown each fault first? A row for each kind of fault. Folded
 * below it are the single faults, and a graph of each signal.
 */

import { faultsOfWhole } from '../../../core/evidence/coverage.ts';
import { type FirstSignal, firstSignalsIn, medianOf, type Sample } from '../../coverage/first-signals.ts';
import { faultName, stormName, unservedBeforeFaults } from '../../story/index.ts';
import { firstPartOf } from '../../text/first-part.ts';
import { formatDuration, formatLatency, plural } from '../../text/format.ts';
import { signalName, signalWords } from '../../text/signals.ts';
import { type Frame, shades, timeRow } from '../lanes/frame.ts';
import { graph, laneRow } from '../lanes/lane.ts';
import { type JudgedSignals, judgedSignals, signalLane } from '../lanes/signals.ts';
import { key } from '../lanes/signs.ts';
import { breakable, html, type Markup } from '../markup.ts';
import type { ReportModel } from '../model.ts';
import type { Section } from '../section.ts';

/** An hour has hundreds. */
const samplesMax = 100;
const linesMax = 3;
const graphPx = 34;

export const signalsSection: Section = {
  id: 'signals',
  link: 'Signals',
  title: () => 'Which signal tells first?',
  lead: () =>
    'The median time from the start of a fault until a signal raised an alarm. For most, that takes two readings in a row beyond a threshold learned without faults. A sample is one fault, or several that began together.',
  async build(model) {
    const { time, input } = model;
    const [kinds, judged] = [firstSignalsIn(input), judgedSignals(input)];
    if (kinds.length === 0 || judged === undefined || time === undefined) return undefined;
    // Only if the time before the faults was normal: else every customer had noticed something before.
    const hasCustomers = unservedBeforeFaults(input.evidence) === undefined;
    const samples = kinds.flatMap((one) => one.samples).sort(byPartAndTime);
    const rows = samples.slice(0, samplesMax).map((one) => sampleRow(one, model));
    const more = samples.length - rows.length;
    return html`${tableOf('The first signal for each kind of fault', kinds.map(kindRow), hasCustomers)}
<details><summary>Each sample</summary>${tableOf('The first signal of each sample', rows, hasCustomers)}${more === 0 ? undefined : html`<p class="small quiet">and ${more} more in <code>verdict.json</code></p>`}</details>
${await graphsOf(judged, time.frame, firstPartOf(input.evidence))}`;
  },
};

const byPartAndTime = (a: Sample, b: Sample): number =>
  (a.part ?? '').localeCompare(b.part ?? '') || a.injectedAt - b.injectedAt;

interface Row {
  readonly name: Markup;
  readonly signal: Markup;
  /** The samples that give the time of the alarm, and those that give the customer's. */
  readonly wins: readonly Sample[];
  readonly samples: readonly Sample[];
}

function tableOf(label: string, rows: readonly Row[], hasCustomers: boolean): Markup {
  const timeCell = (ns: number | undefined, without: string): Markup =>
    html`<td class="n">${ns === undefined ? without : formatLatency(ns)}</td>`;
  return html`<div class="scroll" tabindex="0" role="region" aria-label="${label}"><table class="signals"><thead><tr><th scope="col">Fault</th><th scope="col">First signal</th><th scope="col" class="n">Alarm after</th>${hasCustomers ? html`<th scope="col" class="n">A customer notices</th>` : undefined}</tr></thead>
<tbody>${rows.map(
    ({ name, signal, wins, samples }) =>
      html`<tr><th scope="row">${name}</th><td>${signal}</td>${timeCell(medianOf(wins, 'alarmNs'), '–')}${hasCustomers ? timeCell(medianOf(samples, 'customerNs'), samples.length === 0 ? '–' : 'nothing') : undefined}</tr>
`,
  )}</tbody></table></div>`;
}

const quiet = (text: string): Markup => html`<span class="quiet">${text}</span>`;

function linesInWords(lines: readonly string[]): string {
  const titles = [...new Set(lines)].map((line) => signalWords(line).title);
  return `${titles.slice(0, linesMax).join('; ')}${titles.length > linesMax ? `; ${titles.length - linesMax} more` : ''}`;
}

function kindRow({ kind, signal, wins, samples }: FirstSignal): Row {
  const common = { name: html`${kind}`, wins, samples };
  if (signal === undefined) return { ...common, signal: quiet(samples.length === 0 ? 'not sampled' : 'no alarm') };
  const lines = wins.flatMap(({ first }) => first.filter((line) => signalName(line) === signal));
  const share = samples.length === 1 ? '' : `In ${wins.length} of ${samples.length} samples. `;
  return { ...common, signal: html`<b>${breakable(signal)}</b><br>${quiet(share + linesInWords(lines))}` };
}

function sampleRow(sample: Sample, { input }: ReportModel): Row {
  const [id = '', ...others] = sample.faults;
  const fault = faultsOfWhole(input.evidence).find((one) => one.id === id);
  const when = `at ${formatDuration(sample.injectedAt / 1e6)}${sample.part === undefined ? '' : ` in ${sample.part}`}${others.length === 0 ? '' : `, with ${others.length} more`}`;
  return {
    name: html`${fault === undefined ? id : (stormName(fault) ?? faultName(fault))}<br>${quiet(when)}`,
    signal: sample.first.length === 0 ? quiet('no alarm') : html`${linesInWords(sample.first)}`,
    wins: [sample],
    samples: [sample],
  };
}

async function graphsOf(
  { signals, detections }: JudgedSignals,
  frame: Frame,
  part: string,
): Promise<Markup | undefined> {
  if (signals.length === 0) return undefined;
  const lanes = await Promise.all(
    signals.map(async (signal) => {
      const lane = signalLane(signal, detections, frame, { heightPx: graphPx, readings: 300 });
      const note = signal.falseAlarms > 0 ? `${lane.note}: also without a fault, so nobody trusts it` : lane.note;
      return laneRow({ ...lane, note }, html`${shades(frame, graphPx, 0.002)}${await graph(lane, frame)}`);
    }),
  );
  return html`<details><summary>The ${signals.length === 1 ? 'signal' : plural(signals.length, 'signal')} that raised an alarm, each with its threshold${part}</summary><div class="lanes links">${lanes}${timeRow(frame)}</div>
${key([
  ['fault', 'fault'],
  ['signal', 'signal crossed its threshold'],
])}</details>`;
}
