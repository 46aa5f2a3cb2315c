/**
 * Decides a stack in which a value can be pushed several times. No method is fast for all histories, so they take turns. Histories of up to ten
 * clients rarely need more than the first.
 */
import type { Budget } from '../budget.ts';
import { NEVER } from '../problem.ts';
import { type CollectionCalls, withValues } from './collection-calls.ts';
import { explains } from './stack.ts';
import { StackForward, type StackLimits } from './stack-forward.ts';
import { StackSearch } from './stack-search.ts';

const ALL_STACKS: StackLimits = { width: 5_000, early: 16, above: Number.POSITIVE_INFINITY, isHasty: false, steps: 8_000_000 };
/** With more calls open at a time on average, the search for all stacks soon gives up, and comes again last. */
const CROWD = 6;
const CROWD_STEPS = 150_000;
/** These leave out possibilities, so they rarely prove a conflict. The more stacks a search may look at, the fewer of them are dead ends, and the longer it takes. */
const SOME_STACKS: readonly StackLimits[] = [
  { width: 30, early: 2, above: 2, isHasty: true, steps: 2_000_000 },
  { width: 30, early: 4, above: 8, isHasty: true, steps: 10_000_000 },
  { width: 100, early: 2, above: 4, isHasty: true, steps: 4_000_000 },
  { width: 300, early: 4, above: 8, isHasty: true, steps: 20_000_000 },
  { ...ALL_STACKS, width: 30, steps: 20_000_000 },
  ALL_STACKS,
];

/** How often the search for pairs may fail at one place: at first, and after each of the searches above. */
const FAILURES = 9;

/** How many of the most suspected values are judged by themselves. */
const SUSPECTS = [2, 3, 4, 6, 9, 14];
const STACKS_OF_SUSPECTS: StackLimits = { ...ALL_STACKS, triesEachPop: true, steps: 600_000 };

export interface StackResult {
  /** -1: the history has an explanation. Otherwise a completion that certainly has none, or `undefined` if neither is known. */
  readonly conflict: number | undefined;
  readonly steps: number;
}

/** `length`: the number of events. */
export function stackConflict(calls: CollectionCalls, length: number, budget: Budget): StackResult {
  let steps = 0;
  const follow = (limits: StackLimits, followed = calls): number | undefined => {
    const forward = new StackForward(followed, limits, budget);
    const found = forward.run();
    steps += forward.steps;
    return found;
  };
  // A stack stays a stack if all pushes and pops of a value are left out. So a conflict among a few values is one of the whole history.
  // Their calls rarely overlap, which makes the search fast.
  const conflictAmong = (suspected: readonly number[]): number | undefined => {
    for (const count of SUSPECTS.filter((_, at) => (SUSPECTS[at - 1] ?? 0) < suspected.length)) {
      const found = follow(STACKS_OF_SUSPECTS, withValues(calls, new Set(suspected.slice(0, count))));
      if (found !== -1) return found;
    }
    return undefined;
  };
  const isCrowded = averageOpen(calls, length) > CROWD;
  let conflict = follow(isCrowded ? { ...ALL_STACKS, steps: CROWD_STEPS } : ALL_STACKS);
  if (conflict !== undefined) return { conflict, steps };
  const search = new StackSearch(calls, length, budget);
  const pairUp = (): number | undefined => {
    const pairs = search.run(FAILURES);
    if (pairs === undefined) return conflictAmong(search.suspectedValues());
    return explains(calls, pairs, length) ? -1 : undefined;
  };
  conflict = pairUp();
  for (const limits of SOME_STACKS) conflict ??= follow(limits) ?? pairUp();
  return { conflict, steps: steps + search.steps };
}

/** How many calls are open at a time. `length`: the number of events. */
function averageOpen({ insertions, removals }: CollectionCalls, length: number): number {
  let total = 0;
  for (const { invoked, completed } of [...insertions, ...removals]) if (completed !== NEVER) total += completed - invoked;
  return total / length;
}
