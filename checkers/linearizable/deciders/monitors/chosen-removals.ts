/**
 * A greedy heuristic with restarts that finds which values the removals with an unknown result took.
 * `unknown-removals.ts` is faster, but misses a value that has to go only because of how several others lie.
 *
 * At first, every value that was never seen again may have gone as early as any. Then one value after the other gets
 * the latest removal with which the history still has a linearization, or none. A value that comes first may so take
 * the freedom that another one needs. Then that one comes first next time.
 */
import type { Budget } from '../../budget.ts';
import { NEVER } from '../../search/problem.ts';
import type { CollectionSpans } from './collection-spans.ts';

const ATTEMPTS = 20;

/**
 * True if `isLinearizable` has accepted spans in which each such removal took at most one value. False says nothing
 * about the history.
 */
export function canChooseRemovals(
  spans: CollectionSpans,
  isLinearizable: (spans: CollectionSpans) => boolean,
  budget: Budget,
): boolean {
  const { removeCompleted, unknownRemovals } = spans;
  const unseen = [...removeCompleted.keys()].filter((value) => spans.mayBeRemoved[value] === NEVER);
  const mayBeRemoved = spans.mayBeRemoved.slice();
  const earliest = unknownRemovals[0] ?? NEVER;
  /** Lets these values go from this position on, unless that leaves no linearization. */
  const tryFrom = (position: number, values: readonly number[]): boolean => {
    const before = values.map((value) => mayBeRemoved[value] as number);
    for (const value of values) mayBeRemoved[value] = position;
    if (budget.exceeded(() => 0) === undefined && isLinearizable({ ...spans, mayBeRemoved })) return true;
    for (const [at, value] of values.entries()) mayBeRemoved[value] = before[at] as number;
    return false;
  };
  /** Most values simply stayed, so it asks for many at once. Returns those that have to go. */
  const keep = (values: readonly number[]): readonly number[] => {
    if (values.length === 0 || tryFrom(NEVER, values)) return [];
    const half = values.length >> 1;
    return half === 0 ? values : [...keep(values.slice(0, half)), ...keep(values.slice(half))];
  };
  /** Returns a value for which no removal is left; `undefined` if each got its own. */
  const assign = (going: readonly number[]): number | undefined => {
    const free = [...unknownRemovals];
    for (const value of going) {
      let [fits, tooLate] = [-1, free.length];
      while (fits + 1 < tooLate) {
        const middle = (fits + tooLate) >> 1;
        if (tryFrom(free[middle] as number, [value])) fits = middle;
        else tooLate = middle;
      }
      if (fits === -1) return value;
      free.splice(fits, 1);
    }
    return undefined;
  };
  let order = unseen.toReversed();
  for (let attempt = 0; attempt < ATTEMPTS && budget.exceeded(() => 0) === undefined; attempt++) {
    if (!tryFrom(earliest, unseen)) return false;
    const left = assign(keep(order));
    if (left === undefined) return true;
    order = [left, ...order.filter((value) => value !== left)];
  }
  return false;
}
