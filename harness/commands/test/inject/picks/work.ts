/**
 * Collects the requests that do work under load, and picks among them. Names, background and failures are those of
 * `explore`. But many customers overlap here, so a name stands for all of its occurrences.
 */
import type { EdgeName, FaultPlane, RequestView } from '../../../../../core/contracts/links.ts';
import { pairOf } from '../../../../../core/evidence/pairs.ts';
import { defined } from '../../../../../core/util/defined.ts';
import type { PlannedFault } from '../../../../../nemesis/index.ts';
import { type NodeCount, type SeenSeam, seamName, trialsAt, turnName } from '../../../../plan/index.ts';
import { type Background, isChange, requestName } from '../../../../workloads/index.ts';
import { outcomeOf, pickableFailures } from './fail.ts';

/** Returns a function that ends the watch. That returns one example of each request, sorted by name. */
export function watchWork(
  plane: FaultPlane,
  background: Background,
  roleOf: (node: string) => string,
): () => readonly SeenSeam[] {
  const open = new Map<number, RequestView>();
  const examples = new Map<string, SeenSeam>();
  const add = (edge: EdgeName, name: string, seen: Pick<SeenSeam, 'isPoll' | 'view' | 'record'>): undefined => {
    const seam = { from: roleOf(edge.from), to: roleOf(edge.to), request: name };
    const known = examples.get(seamName(seam))?.record;
    // A write that happened to change nothing would pass for a read.
    if (known === undefined || (!isChange(known) && seen.record !== undefined && isChange(seen.record)))
      examples.set(seamName(seam), { ...seam, ...seen, name, occurrence: 1, atMs: 0, callees: new Set([edge.to]) });
  };
  const removeRule = plane.addRule({
    id: 'work',
    decide: (request) => void open.set(request.receivedAt, request),
    decideTurn: (edge) => add(edge, turnName, { isPoll: false }),
  });
  const stopListening = plane.onTraffic((record) => {
    const view = open.get(record.receivedAt);
    open.delete(record.receivedAt);
    if (view === undefined || background.includes(record)) return;
    const isPoll = background.mayInclude(view);
    if (!isPoll || isChange(record)) add(view.edge, requestName(view), { isPoll, view, record });
  });
  return () => {
    removeRule();
    stopListening();
    return [...examples.keys()].sort().flatMap((name) => examples.get(name) ?? []);
  };
}

export const awaitsPick = ({ number, pick }: PlannedFault): boolean => number !== undefined && pick === undefined;

/** No request is picked again until all had their turn. A statement in a transaction is left to its COMMIT. */
export function withPicks(
  faults: readonly PlannedFault[],
  work: readonly SeenSeam[],
  nodesOf: NodeCount,
  actsOnCalls: (fault: PlannedFault) => boolean,
  goesWith: (seam: SeenSeam, partner: PlannedFault) => boolean,
): readonly PlannedFault[] {
  const possible = trialsAt('', work, nodesOf)
    .flatMap(({ tier, planned }) => (tier === 'reduced' ? planned : []))
    .filter(({ kind }) => pickableFailures.some((one) => one === kind));
  const seams = [...new Set(possible.map(({ seam }) => seam))];
  let left: SeenSeam[] = [];
  return faults.map((fault) => {
    if (!awaitsPick(fault)) return fault;
    if (left.length === 0) left.push(...seams);
    const partners = faults.filter((other) => other !== fault && pairOf(other) === pairOf(fault));
    const fits = (one: SeenSeam): boolean => partners.every((partner) => goesWith(one, partner));
    const choice = (left.some(fits) ? left : seams).filter(fits);
    const [number, count] = [fault.number ?? 0, choice.length];
    const seam = choice[number % count];
    left = left.filter((one) => one !== seam);
    // A lasting failure would take away all the requests that the pair's other fault needs for its proof.
    const isShared = partners.some(actsOnCalls);
    const failures = possible.filter((one) => one.seam === seam && !(isShared && one.kind.lasts !== undefined));
    const failure = failures[Math.floor(number / count) % failures.length]?.kind.name;
    if (seam === undefined || failure === undefined) return fault;
    const { from, to, request, isPoll, record } = seam;
    return {
      ...fault,
      pick: { failure, from, to, request, ...defined({ poll: isPoll ? outcomeOf(record) : undefined }) },
    };
  });
}
