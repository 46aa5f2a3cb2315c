/**
 * Decides a stack in which a value can be pushed several times. No method is fast for all histories, so they take turns. Histories of up to ten
 * clients rarely need more than the first.
 */
import type { Budget } from '../budget.ts';
import { NEVER } from '../problem.ts';
import type { CollectionCalls, Span } from './collection-calls.ts';
import { explains } from './stack.ts';
import { StackForward, type StackLimits } from './stack-forward.ts';
import { StackSearch } from './stack-search.ts';

const ALL_STACKS: StackLimits = { width: 5_000, early: 16, above: Number.POSITIVE_INFINITY, isHasty: false, steps: 8_000_000 };
/** With more calls open at a time on average, the search for all stacks soon gives up, and comes again last. */
const CROWD = 6;
const CROWD_STEPS = 150_000;
/** These find explanations only. The more stacks a search may look at, the fewer of them are dead ends, and the longer it takes. */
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

export interface StackResult {
  /** -1: the history has an explanation. Otherwise a completion that certainly has none, or `undefined` if neither is known. */
  readonly conflict: number | undefined;
  readonly steps: number;
}

/**
 * `conflictWithout` judges the history without some calls, and returns an impossible completion if it finds one. A stack stays a stack if all
 * pushes and pops of a value are left out. So a conflict among a few values is one of the whole history, and these rarely overlap.
 */
export function stackConflict(
  calls: CollectionCalls,
  length: number,
  budget: Budget,
  conflictWithout: (leftOut: readonly Span[]) => number | undefined,
): StackResult {
  let steps = 0;
  const follow = (limits: StackLimits): -1 | undefined => {
    const forward = new StackForward(calls, limits, budget);
    const isExplained = forward.run() === -1;
    steps += forward.steps;
    return isExplained ? -1 : undefined;
  };
  const isCrowded = averageOpen(calls, length) > CROWD;
  if (follow(isCrowded ? { ...ALL_STACKS, steps: CROWD_STEPS } : ALL_STACKS) === -1) return { conflict: -1, steps };
  const search = new StackSearch(calls, length, budget);
  const pairUp = (): number | undefined => {
    const pairs = search.run(FAILURES);
    if (pairs !== undefined) return explains(calls, pairs, length) ? -1 : undefined;
    const suspected = search.suspectedValues();
    for (const count of SUSPECTS.filter((_, at) => (SUSPECTS[at - 1] ?? 0) < suspected.length)) {
      const kept = new Set(suspected.slice(0, count));
      const found = conflictWithout([...calls.insertions, ...calls.removals].filter(({ value }) => !kept.has(value)));
      if (found !== undefined) return found;
    }
    return undefined;
  };
  let conflict = pairUp();
  for (const limits of SOME_STACKS) conflict ??= follow(limits) ?? pairUp();
  return { conflict, steps: steps + search.steps };
}

/** How many calls are open at a time. `length`: the number of events. */
function averageOpen({ insertions, removals }: CollectionCalls, length: number): number {
  let total = 0;
  for (const { invoked, completed } of [...insertions, ...removals]) if (completed !== NEVER) total += completed - invoked;
  return total / length;
}
