/**
 * Lower and upper bounds on a counter find the reads that nothing can explain. It never finds a linearization. Only a
 * search can, and if many additions have an unknown outcome, a search would try all sums of them.
 */
import type { Call, CountingAction } from '../../../models/index.ts';
import { invocationPositions, type Partition, type PartitionedHistory } from '../../prepare/partitions.ts';
import { NEVER } from '../../search/problem.ts';

/**
 * The position of the first completion of such a read, or -1. The read returned
 * - a total that no choice of the additions before it can reach, or
 * - less than an earlier read, although nothing was subtracted; or more, although nothing was added.
 */
export function wrongTotal(
  history: PartitionedHistory,
  partition: Partition,
  initial: number,
  actionOf: (call: Call) => CountingAction | undefined,
): number {
  const { count, calls, events, completedAt } = partition;
  const invokedAt = invocationPositions(partition);
  const actions = Array.from({ length: count }, (_, call) => actionOf(history.callOf(calls[call] as number)));
  const added = actions.map((action) => (action?.kind === 'add' ? action.amount : 0));
  // Larger sums are rounded, so they depend on the order of the additions.
  if (!Number.isSafeInteger(initial) || !added.every(Number.isSafeInteger)) return -1;
  if (!Number.isSafeInteger(added.reduce((sum, amount) => sum + Math.abs(amount), Math.abs(initial)))) return -1;
  const grows = added.every((amount) => amount >= 0);
  const shrinks = added.every((amount) => amount <= 0);
  /**
   * Before the current event: the least and the greatest total that additions can have reached if they took effect as
   * late as possible.
   */
  let least = initial;
  let greatest = initial;
  /** The same if each addition that was invoked may have taken effect. */
  let leastInvoked = initial;
  let greatestInvoked = initial;
  /** The least and the greatest total that a completed read returned. */
  let lowest = Number.POSITIVE_INFINITY;
  let highest = Number.NEGATIVE_INFINITY;
  /** Call → what was certain at its invocation. */
  const certain: { least: number; greatest: number; lowest: number; highest: number }[] = [];
  for (let position = 0; position < events.length; position++) {
    const call = (events[position] as number) >> 1;
    const action = actions[call];
    const isInvocation = invokedAt[call] === position;
    if (action?.kind === 'add') {
      const { amount } = action;
      if (isInvocation) {
        leastInvoked += Math.min(amount, 0);
        greatestInvoked += Math.max(amount, 0);
      } else {
        least += Math.max(amount, 0);
        greatest += Math.min(amount, 0);
      }
      continue;
    }
    if (action === undefined || completedAt[call] === NEVER) continue;
    if (isInvocation) {
      certain[call] = { least, greatest, lowest, highest };
      continue;
    }
    const { total } = action;
    const before = certain[call];
    if (before === undefined) continue;
    // Additions that completed before the read count in full. All others that were invoked may count or not.
    if (total < leastInvoked + before.least - initial || total > greatestInvoked + before.greatest - initial)
      return position;
    if ((grows && total < before.highest) || (shrinks && total > before.lowest)) return position;
    lowest = Math.min(lowest, total);
    highest = Math.max(highest, total);
  }
  return -1;
}
