/**
 * In which window of a run an operation counts. Checkers and reports use this one rule, so that their figures agree.
 */
import { minOf } from '../util/extremes.ts';
import type { FaultRecord } from './faults.ts';

/** From when an operation was due and when it ended, to the moment at which it counts. All in nanoseconds. */
type CountedAt = (dueAt: number, endedAt: number) => number;

/**
 * An operation counts when it was due. One that was still open when the first fault began counts at that moment,
 * because the fault may be why it failed or took long.
 */
export function countedAtUnder(faults: readonly FaultRecord[]): CountedAt {
  const firstFaultAt = minOf(faults.map(({ startedAt }) => startedAt));
  if (faults.length === 0) return (dueAt) => dueAt;
  return (dueAt, endedAt) => (endedAt >= firstFaultAt ? Math.max(dueAt, firstFaultAt) : dueAt);
}
