/**
 * A pair may have drawn a takeover or a storm of a system that describes neither. Only the run shows whether that is
 * possible, and which requests may fail beside it.
 */
import { sumIn } from '../../../../../core/evidence/link-load.ts';
import { isDrawn } from '../../../../../core/evidence/pairs.ts';
import { areServedIn, sampleLeast } from '../../../../../core/evidence/storm.ts';
import { asPause } from '../../../../../nemesis/faults/random-pair.ts';
import type { Nemesis, PlannedFault, TargetProbe } from '../../../../../nemesis/index.ts';
import type { SeenSeam } from '../../../../plan/index.ts';

type Link = Pick<SeenSeam, 'from' | 'to'>;

export interface Shown {
  readonly backgroundWork: TargetProbe['backgroundWork'];
  readonly traffic: TargetProbe['traffic'];
  readonly work: readonly Link[];
  /** The roles that run and are no stores. There is at least one. */
  readonly services: readonly string[];
  needsOf(fault: PlannedFault): Nemesis['needs'];
  expand(fault: PlannedFault): PlannedFault | undefined;
}

/** May requests on this link fail beside the pair's other fault? */
export function goesWith({ from, to }: Link, partner: PlannedFault, { needsOf, backgroundWork, work }: Shown): boolean {
  const needs = needsOf(partner);
  // The failure could hit the request that is to be held, or keep the successor from its job.
  if (needs?.backgroundWork) return !backgroundWork?.points.some(({ job }) => job.role === from);
  // A request that is repeated further up a chain repeats all calls below it, which would count as amplification.
  return !needs?.steadyLoad || !work.some((link) => link.from === to && link.to !== to);
}

/** Gives each drawn storm its callee, and replaces what is impossible by a pause of each service in turn. */
export function withPossiblePartners(
  faults: readonly PlannedFault[],
  shown: Shown,
  note: (text: string) => void,
): readonly PlannedFault[] {
  const notes: string[] = [];
  const possible = faults.map((fault) => {
    const settled = isDrawn(fault) ? settle(fault, shown) : fault;
    if (typeof settled !== 'string') return settled;
    const role = shown.services[notes.length % shown.services.length] ?? '';
    notes.push(`random-pair makes a pause in place of ${fault.nemesis}, because ${settled}`);
    return asPause(fault, { targets: 'one', role });
  });
  for (const text of new Set(notes)) note(text);
  return possible;
}

/** A text says why the fault is impossible. */
function settle(fault: PlannedFault, shown: Shown): PlannedFault | string {
  const { backgroundWork, steadyLoad } = shown.needsOf(fault) ?? {};
  if (!backgroundWork && !steadyLoad) return fault;
  if (backgroundWork && shown.backgroundWork === undefined)
    return 'no role with several nodes is known to do background work';
  if (!shown.work.some((link) => goesWith(link, fault, shown))) return 'no request could fail beside it';
  if (!steadyLoad) return fault;

  const usual = shown.traffic?.usual();
  const load = shown.traffic?.load();
  if (!usual || !load || sumIn(load.customers.arrived, usual) < sampleLeast.customers)
    return 'too few customers came before the faults to know the usual load';
  // The customers of the last seconds may still be waiting.
  if (!areServedIn({ ...usual, to: Math.floor((usual.from + usual.to) / 2) }, load))
    return 'customers went unserved before the faults';
  const { to = '', how = '' } = shown.expand(fault)?.options ?? {};
  if (to === '') return 'no service has called another, a store or a stand-in';
  return { ...fault, options: { ...fault.options, to, how } };
}
