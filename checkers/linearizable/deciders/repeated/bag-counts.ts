/**
 * A counting argument over the equal values in a bag. That shows most of the mistakes in a history, whatever removal
 * undid which insertion:
 * - a value was removed more often than it had been inserted;
 * - a removal found the bag empty, although at every moment of it more values had been inserted than removals could
 *   have taken.
 *
 * Queues and stacks are bags, too, so this proves their mistakes as well.
 */
import { NEVER } from '../../search/problem.ts';
import type { CollectionCalls } from './collection-calls.ts';

/** The position of a completion that contradicts the calls before it, or -1. */
export function miscount(calls: CollectionCalls): number {
  const overdrawn = firstOverdrawn(calls);
  const empty = firstWrongEmpty(calls);
  return overdrawn === -1 || empty === -1 ? Math.max(overdrawn, empty) : Math.min(overdrawn, empty);
}

function firstOverdrawn({ valueCount, insertions, removals }: CollectionCalls): number {
  const invoked: number[][] = Array.from({ length: valueCount }, () => []);
  for (const { value, invoked: position } of insertions) invoked[value]?.push(position);
  for (const positions of invoked) positions.sort((a, b) => a - b);
  const removed = new Int32Array(valueCount);
  for (const { value, completed } of removals.toSorted((a, b) => a.completed - b.completed)) {
    if (completed === NEVER) break;
    const at = removed[value] as number;
    if ((invoked[value]?.[at] ?? NEVER) > completed) return completed;
    removed[value] = at + 1;
  }
  return -1;
}

const INSERTED = 0;
const REMOVING = 1;
const UNKNOWN = 2;

function firstWrongEmpty({ valueCount, insertions, removals, empties, unknownRemovals }: CollectionCalls): number {
  if (empties.length === 0) return -1;
  const changes: (readonly [position: number, kind: number, value: number])[] = [
    ...insertions
      .filter(({ completed }) => completed !== NEVER)
      .map(({ completed, value }) => [completed, INSERTED, value] as const),
    ...removals.map(({ invoked, value }) => [invoked, REMOVING, value] as const),
    ...unknownRemovals.map((invoked) => [invoked, UNKNOWN, 0] as const),
  ];
  changes.sort(([a], [b]) => a - b);
  /** The positions after which the bag may be empty, and those after which it can't be, in turn. */
  const turns: number[] = [-1];
  /**
   * Value → how many are in the bag if every removal that was invoked has taken effect. Below 0: more removals than
   * insertions.
   */
  const left = new Int32Array(valueCount);
  let certain = 0;
  let unknown = 0;
  for (const [position, kind, value] of changes) {
    if (kind === UNKNOWN) unknown++;
    else {
      const before = left[value] as number;
      const after = kind === INSERTED ? before + 1 : before - 1;
      left[value] = after;
      certain += Math.max(after, 0) - Math.max(before, 0);
    }
    const mayBeEmpty = certain <= unknown;
    if (mayBeEmpty !== (turns.length % 2 === 1)) turns.push(position);
  }
  let first = NEVER;
  for (const { invoked, completed } of empties) {
    // The last turn before the call was invoked, by halving.
    let low = 0;
    for (let high = turns.length; high - low > 1;) {
      const middle = (low + high) >> 1;
      if ((turns[middle] as number) < invoked) low = middle;
      else high = middle;
    }
    const isPossible = low % 2 === 0 || (turns[low + 1] ?? NEVER) < completed;
    if (!isPossible) first = Math.min(first, completed);
  }
  return first === NEVER ? -1 : first;
}
