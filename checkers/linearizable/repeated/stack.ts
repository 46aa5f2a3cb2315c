/** Confirms that pairs of pushes and pops explain a stack. So a mistake in the search for them can't make a history valid. */
import { collectionMonitors } from '../monitors/index.ts';
import { NEVER } from '../problem.ts';
import type { CollectionCalls } from './collection-calls.ts';
import { StackPairs } from './stack-pairs.ts';
import type { Pair } from './stack-search.ts';

/** Gives each push a value of its own, and asks the monitor. `length`: the number of events. */
export function explains(calls: CollectionCalls, pairs: readonly Pair[], length: number): boolean {
  const recorded = new StackPairs(calls);
  const { count, isPush, values, invoked, completed } = recorded;
  const popOf = new Map(pairs.map(({ push, pop }) => [push, pop]));
  const pops = new Set(popOf.values());
  const fits = ({ push, pop }: Pair): boolean =>
    isPush[push] === 1 && isPush[pop] === 0 && (recorded.isUnknownPop(pop) || values[push] === values[pop]);
  const known = [...pops].filter((pop) => !recorded.isUnknownPop(pop));
  if (!pairs.every(fits) || pops.size < pairs.length || known.length < calls.removals.length) return false;
  const pushes = Int32Array.from({ length: count }, (_, call) => call).filter((call) => isPush[call] === 1);
  const ofPop = (positions: Int32Array): Int32Array => pushes.map((push) => positions[popOf.get(push) ?? -1] ?? NEVER);
  const spans = {
    insertInvoked: pushes.map((push) => invoked[push] as number),
    insertCompleted: pushes.map((push) => completed[push] as number),
    removeInvoked: ofPop(invoked.map((position, call) => (completed[call] === NEVER ? NEVER : position))),
    removeCompleted: ofPop(completed),
    mayBeRemoved: ofPop(invoked),
    emptyInvoked: Int32Array.from(calls.empties, (empty) => empty.invoked),
    emptyCompleted: Int32Array.from(calls.empties, (empty) => empty.completed),
    secondRemoval: NEVER,
    unknownRemovals: new Int32Array(0),
  };
  return collectionMonitors.lifo(spans, length) === -1;
}
