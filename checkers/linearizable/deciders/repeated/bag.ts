/** Decides bags in which a value can be inserted several times. */
import type { Budget } from '../../budget.ts';
import { miscount } from './bag-counts.ts';
import { BagSearch } from './bag-search.ts';
import { type CollectionCalls, callsBefore } from './collection-calls.ts';
import type { Explained } from './first-unexplained.ts';

const MOST_STEPS = 200_000;

export function bagExplained(all: CollectionCalls, end: number, budget: Budget): Explained {
  const calls = callsBefore(all, end);
  const reached = miscount(calls);
  if (reached !== -1) return { isExplained: false, steps: 0, reached };
  const search = new BagSearch(calls);
  return { isExplained: search.run(MOST_STEPS, budget), steps: search.steps, reached: search.reached };
}
