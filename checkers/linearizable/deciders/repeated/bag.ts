/** Counting, then a backtracking search, for bags in which a value can be inserted several times. */
import type { Budget } from '../../budget.ts';
import { miscount } from './bag-counts.ts';
import { BagSearch } from './bag-search.ts';
import type { PrefixVerdict } from './bisection.ts';
import { type CollectionCalls, callsBefore } from './collection-calls.ts';

const MOST_STEPS = 200_000;

export function decideBag(all: CollectionCalls, end: number, budget: Budget): PrefixVerdict {
  const calls = callsBefore(all, end);
  const reached = miscount(calls);
  if (reached !== -1) return { isLinearizable: false, steps: 0, reached };
  const search = new BagSearch(calls);
  return { isLinearizable: search.run(MOST_STEPS, budget), steps: search.steps, reached: search.reached };
}
