/**
 * Interval bounds, then depth-first search, then CDCL, for calls on several registers (*cells*) or on the elements of a
 * set. Each method is slower than the one before, and decides more.
 */
import type { Budget } from '../budget.ts';
import type { Partition } from '../prepare/partitions.ts';
import { DepthFirstSearch } from '../search/depth-first.ts';
import { EarlyWrites } from '../search/early-writes.ts';
import { narrowedProblem } from '../search/narrowed-problem.ts';
import type { Problem } from '../search/problem.ts';
import { orderCells } from './cdcl/cells.ts';
import { type CellCalls, firstConflict, IntervalBounds, lastCompletion } from './monitors/index.ts';

export interface CellConflict {
  /**
   * -1: an order explains the calls. `undefined`: not decided. Otherwise a completion that certainly can't be
   * explained; an earlier one may exist.
   */
  readonly conflict: number | undefined;
  readonly steps: number;
  readonly held: number;
}

/** Most histories have a linearization that the depth-first search finds at once. */
const STEPS_PER_EVENT = 4;

export function cellConflict(
  calls: CellCalls,
  partition: Partition,
  problemOf: () => Problem,
  budget: Budget,
): CellConflict {
  const { length } = partition.events;
  /**
   * `isPossible` judges the events before a position. After the time limit, the position of a known conflict stays as
   * it is.
   */
  const conflictBy = (isPossible: (end: number) => boolean): CellConflict => {
    const mayBePossible = (end: number): boolean =>
      end < length && (budget.exceeded(() => 0) !== undefined || isPossible(end));
    return {
      conflict: firstConflict((end) => (mayBePossible(end) ? -1 : lastCompletion(partition, end)), length),
      steps: 0,
      held: 0,
    };
  };
  const bounds = new IntervalBounds(calls, length);
  if (!bounds.narrow()) return conflictBy((end) => new IntervalBounds(calls, end).narrow());
  const problem = problemOf();
  const narrowed = narrowedProblem(problem, bounds);
  const search = new DepthFirstSearch(narrowed, new EarlyWrites(calls, narrowed));
  if (search.run(STEPS_PER_EVENT * narrowed.events.length, budget))
    return { conflict: -1, steps: search.steps, held: search.held + 1 };
  const { isLinearizable, steps } = orderCells(calls, narrowed, budget);
  if (isLinearizable !== false) return { conflict: isLinearizable === true ? -1 : undefined, steps, held: 1 };
  return conflictBy((end) => {
    const before = new IntervalBounds(calls, end);
    return before.narrow() && orderCells(calls, narrowedProblem(problem, before), budget).isLinearizable !== false;
  });
}
