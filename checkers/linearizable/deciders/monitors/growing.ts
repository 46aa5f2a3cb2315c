/** Chooses the monitor for a set or a log that only grows, and finds its first conflict by bisection. */
import type { Partition } from '../../prepare/partitions.ts';
import { firstConflict, lastCompletion } from './first-conflict.ts';
import type { GrowingCalls } from './growing-calls.ts';
import { hasDistinctValues, isLogImpossible } from './growing-log.ts';
import { isSetImpossible } from './growing-set.ts';
import { isRepeatedLogImpossible } from './repeated-log.ts';

export interface GrowingConflict {
  /** The position of a completion that can't be explained, or -1. */
  readonly event: number;
  /** False: an earlier completion may be impossible, too. */
  readonly isFirst: boolean;
}

/** `undefined`: the monitors can't decide this log, in which values repeat. */
export function growingConflict(
  calls: GrowingCalls,
  order: 'set' | 'log',
  partition: Partition,
): GrowingConflict | undefined {
  const isImpossible =
    order === 'set' ? isSetImpossible : hasDistinctValues(calls) ? isLogImpossible : isRepeatedLogImpossible;
  const { length } = partition.events;
  let isFirst = true;
  const conflictBefore = (end: number): number => {
    const found = isImpossible(calls, end);
    if (found === undefined) isFirst = false;
    // A conflict is certain once all operations before `end` have completed.
    return found ? lastCompletion(partition, end) : -1;
  };
  const event = firstConflict(conflictBefore, length);
  return event === -1 && !isFirst ? undefined : { event, isFirst };
}
