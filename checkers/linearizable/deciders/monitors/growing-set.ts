/**
 * A monitor by stages for sets from which nothing is removed: their reads must form a chain under inclusion.
 *
 * Only the first of several additions of an element changes the set. Any of them can be the first, so the element
 * appears at some moment between the earliest invocation and the earliest completion of them all. Of two reads of the
 * whole set, the one with fewer elements came first, and its elements are also in the other one. This gives the stages
 * (see `stages.ts`): the elements of the smallest read, that read, the elements that the next larger read adds, that
 * read, and so on. The last stage has the elements that no read returned. A lookup of one element only has to take
 * effect before or after that element appears.
 */
import { NEVER } from '../../search/problem.ts';
import type { GrowingCalls } from './growing-calls.ts';
import { Stages } from './stages.ts';

/** Has the history before position `end` no linearization? Operations that complete later count as open. */
export function isSetImpossible(
  { initial, valueCount, insertions, lookups, reads }: GrowingCalls,
  end: number,
): boolean {
  /** Element → the moments between which it appears. It never appears if `before` is `NEVER` and nothing found it. */
  const after = new Int32Array(valueCount).fill(NEVER);
  const before = new Int32Array(valueCount).fill(NEVER);
  for (const element of initial) after[element] = before[element] = -1;
  for (const { value, invoked, completed } of insertions) {
    if (invoked < (after[value] as number) && invoked < end) after[value] = invoked;
    if (completed < (before[value] as number) && completed < end) before[value] = completed;
  }
  // Two passes, because `before` must not depend on the order of the lookups.
  for (const { value, isThere, completed } of lookups) {
    if (!isThere || completed >= end) continue;
    if ((after[value] as number) > completed) return true;
    if (completed < (before[value] as number)) before[value] = completed;
  }
  for (const { value, isThere, invoked, completed } of lookups) {
    if (isThere || completed >= end) continue;
    if ((before[value] as number) < invoked) return true;
    if ((after[value] as number) < invoked) after[value] = invoked;
  }

  const seen = reads.filter(({ completed }) => completed < end).sort((a, b) => a.values.length - b.values.length);
  const stages = new Stages(2 * seen.length + 2);
  const isPlaced = new Uint8Array(valueCount);
  let placed = 0;
  let stage = 0;
  for (const { values, invoked, completed } of seen) {
    if (values.length > placed) stage += 2;
    for (const element of values) {
      if (isPlaced[element] === 1) continue;
      if (after[element] === NEVER) return true;
      isPlaced[element] = 1;
      placed++;
      stages.add(stage - 1, after[element] as number, before[element] as number);
    }
    // An element of a smaller read is missing here.
    if (values.length !== placed) return true;
    stages.add(stage, invoked, completed);
  }
  for (let element = 0; element < valueCount; element++) {
    if (isPlaced[element] === 0 && before[element] !== NEVER)
      stages.add(stage + 1, after[element] as number, before[element] as number);
  }
  return stages.hasConflict();
}
