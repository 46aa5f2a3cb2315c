/**
 * Looks for an explanation of a stack in which a value can be pushed several times. No method is fast for all histories, so they take turns. Histories of up to ten
 * clients rarely need more than the first.
 */
import type { Budget } from '../budget.ts';
import { NEVER } from '../problem.ts';
import type { CollectionCalls } from './collection-calls.ts';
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

/** `isExplained`: false says nothing about the history. */
export function explainStack(
  calls: CollectionCalls,
  length: number,
  budget: Budget,
): { readonly isExplained: boolean; readonly steps: number } {
  let steps = 0;
  const follow = (limits: StackLimits): boolean => {
    const search = new StackForward(calls, limits, budget);
    const isExplained = search.run() === -1;
    steps += search.steps;
    return isExplained;
  };
  const isCrowded = averageOpen(calls, length) > CROWD;
  if (follow(isCrowded ? { ...ALL_STACKS, steps: CROWD_STEPS } : ALL_STACKS)) return { isExplained: true, steps };
  const search = new StackSearch(calls, length, budget);
  const pairUp = (): boolean => {
    const pairs = search.run(FAILURES);
    return pairs !== undefined && explains(calls, pairs, length);
  };
  const isExplained = pairUp() || SOME_STACKS.some((limits) => follow(limits) || pairUp());
  return { isExplained, steps: steps + search.steps };
}

/** How many calls are open at a time. `length`: the number of events. */
function averageOpen({ insertions, removals }: CollectionCalls, length: number): number {
  let total = 0;
  for (const { invoked, completed } of [...insertions, ...removals]) if (completed !== NEVER) total += completed - invoked;
  return total / length;
}
