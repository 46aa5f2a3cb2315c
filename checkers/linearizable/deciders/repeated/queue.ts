/** Counting, then beam searches of growing width, for FIFO queues in which a value can be enqueued several times. */
import type { Budget } from '../../budget.ts';
import { miscount } from './bag-counts.ts';
import type { PrefixVerdict } from './bisection.ts';
import { type CollectionCalls, callsBefore, withValues } from './collection-calls.ts';
import { QueueFronts } from './queue-fronts.ts';
import { QueueSweep, type SweepLimits } from './queue-sweep.ts';

/** The first two explain nearly all histories that have a linearization. The loose ones prove most conflicts. */
const QUICK: readonly SweepLimits[] = [{ width: 4 }, { width: 32 }, { width: 5_000, isLoose: true }];
const THOROUGH: readonly SweepLimits[] = [{ width: 512 }, { width: 300_000, isLoose: true }, { width: 300_000 }];
/** It is loose, because a linearization of two values says nothing about the others. */
const FOR_TWO_VALUES: SweepLimits = { width: 100, isLoose: true };
const MOST_PAIRS = 500;

export function decideQueue(all: CollectionCalls, end: number, budget: Budget): PrefixVerdict {
  const calls = callsBefore(all, end);
  const miscounted = miscount(calls);
  if (miscounted !== -1) return { isLinearizable: false, steps: 0, reached: miscounted };
  let steps = 0;
  for (const sweep of sweeps(calls)) {
    const found = sweep.run(budget);
    steps += found.steps;
    if (found.isLinearizable !== undefined) return { ...found, steps };
    if (budget.exceeded(() => 0) !== undefined) break;
  }
  return { isLinearizable: undefined, steps, reached: 0 };
}

function* sweeps(calls: CollectionCalls): Generator<QueueSweep> {
  const fronts = new QueueFronts(calls);
  for (const limits of QUICK) yield new QueueSweep(fronts, limits);
  // The values of a queue that are equal to one of two form a queue, too. If it has no linearization, the whole queue
  // has none.
  for (let a = 0, pairs = 0; a < calls.valueCount; a++) {
    for (let b = 0; b < a && pairs++ < MOST_PAIRS; b++)
      yield new QueueSweep(new QueueFronts(withValues(calls, new Set([a, b]))), FOR_TWO_VALUES);
  }
  for (const limits of THOROUGH) yield new QueueSweep(fronts, limits);
}
