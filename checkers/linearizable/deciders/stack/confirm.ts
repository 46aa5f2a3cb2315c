/**
 * Certificate check: the monitor confirms that pairs of pushes and pops linearize a stack. So a mistake in the search
 * for them can't make a history valid.
 */

import { NEVER } from '../../search/problem.ts';
import { collectionMonitors } from '../monitors/index.ts';
import type { CollectionCalls } from '../repeated/collection-calls.ts';

/** A push, and the call that removed its value. Both are named by the positions of their invocations. */
export interface Pair {
  readonly push: number;
  readonly pop: number;
}

/** Gives each push a value of its own, and asks the monitor. `length`: the number of events. */
export function linearizes(
  { insertions, removals, unknownRemovals, empties }: CollectionCalls,
  pairs: readonly Pair[],
  length: number,
): boolean {
  const pushed = new Map(insertions.map(({ invoked, value }) => [invoked, value]));
  const known = new Map(removals.map((removal) => [removal.invoked, removal]));
  const lost = new Set(unknownRemovals);
  const popOf = new Map(pairs.map(({ push, pop }) => [push, pop]));
  const pops = new Set(popOf.values());
  const fits = ({ push, pop }: Pair): boolean =>
    pushed.has(push) && (lost.has(pop) || known.get(pop)?.value === pushed.get(push));
  if (!pairs.every(fits) || pops.size < pairs.length || !removals.every(({ invoked }) => pops.has(invoked)))
    return false;
  const removers = insertions.map(({ invoked }) => popOf.get(invoked) ?? NEVER);
  const spans = {
    insertInvoked: Int32Array.from(insertions, ({ invoked }) => invoked),
    insertCompleted: Int32Array.from(insertions, ({ completed }) => completed),
    removeInvoked: Int32Array.from(removers, (pop) => known.get(pop)?.invoked ?? NEVER),
    removeCompleted: Int32Array.from(removers, (pop) => known.get(pop)?.completed ?? NEVER),
    mayBeRemoved: Int32Array.from(removers),
    emptyInvoked: Int32Array.from(empties, ({ invoked }) => invoked),
    emptyCompleted: Int32Array.from(empties, ({ completed }) => completed),
    secondRemoval: NEVER,
    unknownRemovals: new Int32Array(0),
  };
  return collectionMonitors.lifo(spans, length) === -1;
}
