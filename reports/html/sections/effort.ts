/** How hard was the target tried? The faults with their proofs, and the operations. */
import type { FaultRecord } from '../../../core/evidence/index.ts';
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
    const { operations, input } = model;
    if (operations.count === 0 && input.evidence.faults.length === 0) return undefined;
    const tiles = [...faultTiles(input.evidence.faults), ...operationTiles(model)];
    return html`<ul class="rows two">${tiles.map(({ title, text }) => html`<li><h3>${title}</h3><p class="quiet">${text}</p></li>`)}</ul>${faultList(input.evidence.faults)}`;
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
  const kinds = new Map<string, number>();
  for (const { nemesis } of faults) kinds.set(nemesis, (kinds.get(nemesis) ?? 0) + 1);
  const healed = faults.filter(({ healedAt }) => healedAt !== undefined).length;
  return [
    {
      title: `${plural(faults.length, 'fault')}, ${proven === faults.length ? (proven === 1 ? 'proven' : 'each proven') : `${proven} proven`}`,
      text: `${[...kinds].map(([kind, count]) => `${count} × ${kind}`).join(', ')}. ${observationsOf(proofs)} ${healed === faults.length ? 'All were healed.' : `${faults.length - healed} not healed.`}`,
    },
  ];
}

function observationsOf(proofs: FaultRecord['proofs']): string {
  const count = proofs.filter(({ holds }) => holds).length;
  return `${plural(count, 'observation')} ${count === 1 ? 'shows' : 'show'} the effect.`;
}

function operationTiles({ input: { run, evidence }, operations }: ReportModel): readonly Tile[] {
  const { faults } = evidence;
  if (operations.count === 0) return [];
  const unknown = operations.outcomeOf.subarray(0, operations.count).filter((outcome) => outcome === 2).length;
  let met = 0;
  const spans = faults
    .map(({ startedAt, healedAt = Number.POSITIVE_INFINITY }) => [startedAt, healedAt] as const)
    .slice(0, 1000);
  if (spans.length > 0) {
    for (let position = 0; position < operations.count; position++) {
      const [from, to] = [operations.startNs[position] ?? 0, operations.endNs[position] ?? 0];
      if (spans.some(([begin, end]) => from <= end && to >= begin)) met += 1;
    }
  }
  const clients = new Set(evidence.history.map(({ process }) => process)).size - (faults.length > 0 ? 1 : 0);
  return [
    {
      title: plural(operations.count, 'operation'),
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

function faultList(faults: readonly FaultRecord[]): Markup | undefined {
  if (faults.length === 0) return undefined;
  const sorted = [...faults].sort((a, b) => a.startedAt - b.startedAt);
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
      : html`<details><summary>${plural(folded.length, 'more fault')}, ${folded.length === 1 ? 'proven' : 'each proven'}</summary><ul class="rows faults">${folded.slice(0, foldedFaults).map(faultItem)}</ul>${folded.length > foldedFaults ? html`<p class="quiet">The other ${formatCount(folded.length - foldedFaults)} are in <code>faults.json</code>.</p>` : undefined}</details>`
  }`;
}

function faultItem(fault: FaultRecord): Markup {
  const { startedAt, healedAt, proofs } = fault;
  return html`<li><div><b>${faultName(fault)}</b><br><span class="small quiet">${formatDuration(startedAt / 1e6)} to ${healedAt === undefined ? 'the end, never healed' : formatDuration(healedAt / 1e6)}</span></div><ul class="small">${proofs.map(
    ({ claim, holds, detail }) =>
      html`<li class="${holds ? 'held' : 'missed'}">${prose(claim)}${detail === undefined ? undefined : html` <span class="quiet">${prose(detail)}</span>`}</li>`,
  )}</ul></li>
`;
}
