/** Makes a smaller partition, in which a search can find a conflict among a few calls. */
import type { Partition } from './partitions.ts';
import { NEVER } from './problem.ts';

export interface Remainder {
  readonly partition: Partition;
  /** Position in its events → position in the events of the whole partition. */
  readonly positions: Int32Array;
}

/** Leaves out the calls that were invoked at these positions. */
export function withoutCalls(whole: Partition, invocations: readonly number[]): Remainder {
  const leftOut = new Set(invocations.map((position) => (whole.events[position] as number) >> 1));
  const calls = whole.calls.filter((_, local) => !leftOut.has(local));
  const positions = whole.events.map((_, position) => position).filter((position) => !leftOut.has((whole.events[position] as number) >> 1));
  const numbers = new Map<number, number>();
  const completedAt = new Int32Array(calls.length).fill(NEVER);
  const events = positions.map((position, at) => {
    const event = whole.events[position] as number;
    if ((event & 1) === 0) numbers.set(event >> 1, numbers.size);
    const local = numbers.get(event >> 1) as number;
    if ((event & 1) === 1) completedAt[local] = at;
    return (local << 1) | (event & 1);
  });
  return { partition: { ...whole, count: calls.length, calls, events, completedAt }, positions };
}
