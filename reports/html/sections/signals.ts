/**
 * Which metric of the target or the proxies would have shown each fault first? A table of faults and signals, with a
 * graph of each signal.
 */

import { stormName, unservedBeforeFaults } from '../../story/index.ts';
import { formatDuration, formatLatency } from '../../text/format.ts';
import { signalWords } from '../../text/signals.ts';
import { shades } from '../lanes/frame.ts';
import { graph } from '../lanes/lane.ts';
import { type Detection, detectionText, type JudgedSignal, judgedSignals, signalLane } from '../lanes/signals.ts';
import { breakable, html, type Markup } from '../markup.ts';
import type { ReportModel } from '../model.ts';
import type { Section } from '../section.ts';

const shownSignals = 12;
/** With more faults, a column stands for all faults of one kind. */
const faultColumns = 5;
const graphPx = 34;

export const signalsSection: Section = {
  id: 'signals',
  link: 'Signals',
  title: () => 'Which signal tells first?',
  lead: () =>
    'Time from the start of a fault until the signal raised an alarm. For most, that takes two readings in a row beyond a threshold learned without faults. A dash means no new alarm.',
  async build(model) {
    const judged = judgedSignals(model.input);
    const { time } = model;
    if (judged === undefined || judged.signals.length === 0 || time === undefined) return undefined;
    const columns = columnsOf(judged.detections, model);
    const shown = judged.signals.slice(0, shownSignals);
    const rows = await Promise.all(
      shown.map(async (signal) => {
        const lane = signalLane(signal, judged.detections, time.frame, { heightPx: graphPx, readings: 400 });
        const drawn = html`<svg class="plot" height="${graphPx}" aria-hidden="true">${shades(time.frame, graphPx, 0.002)}${await graph(lane, time.frame)}</svg>`;
        return signalRow(signal, drawn, columns);
      }),
    );
    const customers = unservedBeforeFaults(model.input.evidence) === undefined ? customerRow(columns) : undefined;
    return html`<div class="scroll" tabindex="0" role="region" aria-label="Faults and signals"><table class="signals"><thead><tr><th scope="col">Signal</th><th scope="col" class="graph">Whole run, with its threshold</th>${columns.map(({ title, note }) => html`<th scope="col" class="n">${title}<br>${note}</th>`)}</tr></thead>
<tbody>${rows}${customers}</tbody></table></div>`;
  },
};

interface Column {
  readonly title: string;
  readonly note: string;
  readonly detections: readonly Detection[];
}

function columnsOf(detections: readonly Detection[], { input }: ReportModel): readonly Column[] {
  const faults = new Map(input.evidence.faults.map((fault) => [fault.id, fault]));
  if (detections.length <= faultColumns) {
    return detections.map((one) => {
      const fault = faults.get(one.fault);
      const title =
        fault === undefined ? one.fault : (stormName(fault) ?? [fault.nemesis, fault.targets[0]].join(' ').trim());
      return { title, note: `at ${formatDuration(one.injectedAt / 1e6)}`, detections: [one] };
    });
  }
  const kinds = new Map<string, Detection[]>();
  for (const one of detections) {
    const fault = faults.get(one.fault);
    const kind = fault === undefined ? one.fault : (stormName(fault) ?? fault.nemesis);
    kinds.set(kind, [...(kinds.get(kind) ?? []), one]);
  }
  return [...kinds].map(([kind, own]) => ({
    title: kind,
    note: own.length === 1 ? 'once' : `${own.length} ×, median`,
    detections: own,
  }));
}

function signalRow(signal: JudgedSignal, drawn: Markup, columns: readonly Column[]): Markup {
  const { name, falseAlarms } = signal;
  const { title, note } = signalWords(name);
  return html`<tr class="${falseAlarms > 0 ? 'off' : ''}"><th scope="row">${title}<br><span class="quiet mono">${breakable(note)}</span>${falseAlarms > 0 ? html`<br><span class="quiet">also without a fault, so nobody trusts it</span>` : undefined}</th><td class="graph">${drawn}</td>${columns.map(({ detections }) => html`<td class="n">${cell(name, detections)}</td>`)}</tr>
`;
}

function cell(name: string, detections: readonly Detection[]): Markup {
  const times = detections.flatMap(({ detectedMs }) => detectedMs[name] ?? []).sort((a, b) => a - b);
  const wins = detections.filter(({ first }) => first.includes(name)).length;
  const median = detectionText(times[times.length >> 1]);
  const seen =
    detections.length > 1 && times.length < detections.length ? ` (${times.length} of ${detections.length})` : '';
  if (wins === 0) return html`${median}${seen}`;
  return html`<b class="first">first${detections.length > 1 ? ` ${wins} ×` : ''}</b> <b>${median}</b>${seen}`;
}

/** Only if the time before the faults was normal: else every customer had noticed something before. */
function customerRow(columns: readonly Column[]): Markup {
  return html`<tr><th scope="row">A customer notices</th><td class="graph"></td>${columns.map(({ detections }) => {
    const times = detections.flatMap(({ customerMs }) => customerMs ?? []).sort((a, b) => a - b);
    const median = times[times.length >> 1];
    return html`<td class="n">${median === undefined ? 'nothing' : formatLatency(median * 1e6)}</td>`;
  })}</tr>`;
}
