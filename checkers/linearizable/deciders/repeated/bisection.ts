/**
 * Exponential search and bisection find the first completion that can't be linearized, with a search that judges any
 * prefix of a history.
 */

import type { Partition } from '../../prepare/partitions.ts';
import { lastCompletion } from '../monitors/index.ts';

export interface PrefixVerdict {
  /** `undefined`: not decided within the limits. */
  readonly isLinearizable: boolean | undefined;
  readonly steps: number;
  /** A position near the first conflict, if one is known. */
  readonly reached?: number;
}

export interface PrefixConflict {
  /** The position of the completion. -1: everything is explained. `undefined`: not decided within the limits. */
  readonly event: number | undefined;
  /** Everything before that completion is known to be explained. */
  readonly isFirst: boolean;
  readonly steps: number;
}

/**
 * The search for the position may take these steps, plus ten times those of the verdict. After that, the position may
 * be too late, but the conflict is certain.
 */
const LOCATE_STEPS = 150_000;

/**
 * `judgePrefix` judges the events before position `end`; operations that complete later may also have had no effect.
 */
export function bisectConflict(partition: Partition, judgePrefix: (end: number) => PrefixVerdict): PrefixConflict {
  const { length } = partition.events;
  const whole = judgePrefix(length);
  if (whole.isLinearizable !== false)
    return { event: whole.isLinearizable ? -1 : undefined, isFirst: false, steps: whole.steps };
  let steps = 0;
  /** The events before this position are known to be explained. */
  let proven = 0;
  const isConflictBefore = (end: number): boolean => {
    if (steps > LOCATE_STEPS + 10 * whole.steps) return false;
    const found = judgePrefix(end);
    steps += found.steps;
    if (found.isLinearizable === true) proven = end;
    return found.isLinearizable === false;
  };
  let explained = 0;
  let conflict = length;
  // Small steps at first: to find a linearization takes far less time than to prove that there is none.
  for (let distance = 1, end = whole.reached ?? length; end < length; end += distance, distance *= 2) {
    if (isConflictBefore(end)) {
      conflict = end;
      break;
    }
    explained = end;
  }
  while (conflict - explained > 1) {
    const middle = (explained + conflict) >> 1;
    if (isConflictBefore(middle)) conflict = middle;
    else explained = middle;
  }
  const event = lastCompletion(partition, conflict);
  return { event, isFirst: proven >= event, steps: whole.steps + steps };
}
