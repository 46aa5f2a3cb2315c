/** Finds the first completion that can't be explained, with a search that judges any prefix of a history. */

import type { Partition } from '../../prepare/partitions.ts';
import { lastCompletion } from '../monitors/index.ts';

export interface Explained {
  /** `undefined`: not decided within the limits. */
  readonly isExplained: boolean | undefined;
  readonly steps: number;
  /** A position near the first conflict, if one is known. */
  readonly reached?: number;
}

export interface Unexplained {
  /** The position of the completion. -1: everything is explained. `undefined`: not decided within the limits. */
  readonly event: number | undefined;
  /** Everything before that completion is known to be explained. */
  readonly isFirst: boolean;
  readonly steps: number;
}

/** The search for the position may take these steps, plus ten times those of the verdict. After that, the position may be too late, but the conflict is certain. */
const LOCATE_STEPS = 150_000;

/** `explain` judges the events before position `end`; operations that complete later may also have had no effect. */
export function firstUnexplained(partition: Partition, explain: (end: number) => Explained): Unexplained {
  const { length } = partition.events;
  const whole = explain(length);
  if (whole.isExplained !== false) return { event: whole.isExplained ? -1 : undefined, isFirst: false, steps: whole.steps };
  let steps = 0;
  /** The events before this position are known to be explained. */
  let proven = 0;
  const isConflictBefore = (end: number): boolean => {
    if (steps > LOCATE_STEPS + 10 * whole.steps) return false;
    const found = explain(end);
    steps += found.steps;
    if (found.isExplained === true) proven = end;
    return found.isExplained === false;
  };
  let explained = 0;
  let conflict = length;
  // Small steps at first: to find an explanation takes far less time than to prove that there is none.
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
