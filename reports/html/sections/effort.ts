/** How hard was the target tried? The faults with their proofs, and the operations. */
import { faultsOfWhole } from '../../../core/evidence/coverage.ts';
import type { FaultRecord, RunEvidence } from '../../../core/evidence/index.ts';
import { partOfFault } from '../../../core/evidence/timelines.ts';
import { NEMESIS } from '../../../core/history/index.ts';
import { operationsOfWhole, type TimelineOperations } from '../../aggregate/operations.ts';
import { countsByNemesis } from '../../coverage/table.ts';
import { faultName } from '../../story/index.ts';
import { formatCount, formatDuration, formatRate, plural } from '../../text/format.ts';
import { html, type Markup } from '../markup.ts';
import type { ReportModel } from '../model.ts';
import { prose } from '../prose.ts';
import type { Section } from '../section.ts';

const unfoldedFaults = 4;
/** The page lists only this many faults whose proofs all hold. An hour of them would add 400 kB. */
const foldedFaults = 100;

export const effortSection: Section = {
  id: 'effort',
  link: 'How hard',
  title: () => 'How hard was it tried?',
  build(model) {
    const { evidence } = model.input;
    const faults = faultsOfWhole(evidence);
    if (model.operations.count === 0 && faults.length === 0) return undefined;
    const tiles = [...faultTiles(faults), ...operationTiles(model)];
    return html`<ul class="rows two">${tiles.map(({ title, text }) => html`<li><h3>${title}</h3><p class="quiet">${text}</p></li>`)}</ul>${faultList(evidence)}`;
  },
};

interface Tile {
  readonly title: string;
  readonly text: string;
}

function faultTiles(faults: readonly FaultRecord[]): readonly Tile[] {
  if (faults.length === 0)
    return [{ title: 'No faults', text: 'Nothing was broken on purpose, so this run says nothing about faults.' }];
  const proofs = faults.flatMap((fault) => fault.proofs);
  const proven = faults.filter((fault) => fault.proofs.length > 0 && fault.proofs.every(({ holds }) => holds)).length;
  const healed = faults.filter(({ healedAt }) => healedAt !== undefined).length;
  return [
    {
      title: `${plural(faults.length, 'fault')}, ${proven === faults.length ? (proven === 1 ? 'proven' : 'each proven') : `${proven} proven`}`,
      text: `${countsByNemesis(faults)}. ${observationsOf(proofs)} ${healed === faults.length ? 'All were healed.' : `${faults.length - healed} not healed.`}`,
    },
  ];
}

function observationsOf(proofs: FaultRecord['proofs']): string {
  const count = proofs.filter(({ holds }) => holds).length;
  return `${plural(count, 'observation')} ${count === 1 ? 'shows' : 'show'} the effect.`;
}

function metFaults({ operations, faults }: TimelineOperations): number {
  const spans = faults
    .map(({ startedAt, healedAt = Number.POSITIVE_INFINITY }) => [startedAt, healedAt] as const)
    .slice(0, 1000);
  const hasMet = (from: number, position: number): boolean =>
    spans.some(([begin, end]) => from <= end && (operations.endNs[position] ?? 0) >= begin);
  return operations.startNs.filter(hasMet).length;
}

function operationTiles({ input: { run, evidence }, operations: own }: ReportModel): readonly Tile[] {
  const all = operationsOfWhole(evidence, own);
  const sum = (countOf: (one: TimelineOperations) => number): number =>
    all.reduce((total, one) => total + countOf(one), 0);
  const count = sum(({ operations }) => operations.count);
  if (count === 0) return [];
  const unknown = sum(({ operations }) => operations.outcomeOf.filter((outcome) => outcome === 2).length);
  const met = sum(metFaults);
  const clients = sum(
    ({ history }) => new Set(history.flatMap(({ process }) => (process === NEMESIS ? [] : process))).size,
  );
  return [
    {
      title: plural(count, 'operation'),
      text: `${formatRate(run.stats.opsPerSecond)} by ${plural(clients, 'process', 'processes')}.${met === 0 ? '' : ` ${formatCount(met)} of them met a fault.`}`,
    },
    ...(unknown === 0
      ? []
      : [
          {
            title: plural(unknown, 'unknown outcome'),
            text: 'A change without a response may have happened or not. The checkers allowed for both.',
          },
        ]),
    ...(run.stats.missed === 0
      ? []
      : [
          {
            title: `${formatCount(run.stats.missed)} not started`,
            text: 'All clients were still busy when these operations were due.',
          },
        ]),
  ];
}

function faultList({ faults, coverage }: RunEvidence): Markup | undefined {
  const ofParts = coverage?.faultsOfParts ?? [];
  const sorted = [...faults.toSorted((a, b) => a.startedAt - b.startedAt), ...ofParts];
  if (sorted.length === 0) return undefined;
  const faultItem = (fault: FaultRecord): Markup =>
    itemOf(fault, ofParts.includes(fault) ? `${partOfFault(fault)}, ` : '');
  // A fault without its effect is always listed, because the run may have shown less than planned.
  const isOpen = (fault: FaultRecord, position: number): boolean =>
    position < unfoldedFaults || fault.proofs.some(({ holds }) => !holds);
  const listed = sorted.filter(isOpen);
  const unproven = listed.slice(2 * unfoldedFaults);
  const folded = sorted.filter((fault, position) => !isOpen(fault, position));
  return html`<h3 class="apart">What shows that each fault had its effect</h3>
<ul class="rows faults">${listed.slice(0, 2 * unfoldedFaults).map(faultItem)}</ul>${
    unproven.length === 0
      ? undefined
      : html`<details><summary>${plural(unproven.length, 'more fault')}, not proven</summary><ul class="rows faults">${unproven.map(faultItem)}</ul></details>`
  }${
    folded.length === 0
      ? undefined
      : html`<details><summary>${plural(folded.length, 'more fault')}, ${folded.length === 1 ? 'proven' : 'each proven'}</summary><ul class="rows faults">${folded.slice(0, foldedFaults).map(faultItem)}</ul>${folded.length > foldedFaults ? html`<p class="quiet">The other ${formatCount(folded.length - foldedFaults)} are in <code>faults.json</code>${ofParts.length === 0 ? undefined : html` and <code>coverage.json</code>`}.</p>` : undefined}</details>`
  }`;
}

function itemOf(fault: FaultRecord, part: string): Markup {
  const { startedAt, healedAt, proofs } = fault;
  return html`<li><div><b>${faultName(fault)}</b><br><span class="small quiet">${part}${formatDuration(startedAt / 1e6)} to ${healedAt === undefined ? 'the end, never healed' : formatDuration(healedAt / 1e6)}</span></div><ul class="small">${proofs.map(
    ({ claim, holds, detail }) =>
      html`<li class="${holds ? 'held' : 'missed'}">${prose(claim)}${detail === undefined ? undefined : html` <span class="quiet">${prose(detail)}</span>`}</li>`,
  )}</ul></li>
`;
}
