/**
 * Finds the times in which the load stood still, because every client waited for a response. A fault is not tested in
 * such a time.
 */
import { NEMESIS, type Operation } from '../../../core/history/index.ts';

/** The longest time, in nanoseconds, for which each of `clients` clients was in the middle of an operation. */
export function longestStandstillNs(
  history: readonly Pick<Operation, 'process' | 'type' | 'time'>[],
  clients: number,
): number {
  let waiting = 0;
  let since = 0;
  let longest = 0;
  for (const { process, type, time } of history) {
    if (process === NEMESIS) continue;
    if (type === 'invoke') {
      if (++waiting === clients) since = time;
    } else if (waiting-- === clients) {
      longest = Math.max(longest, time - since);
    }
  }
  return longest;
}
