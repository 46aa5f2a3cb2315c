/**
 * Decides which finished reservations are old enough to be removed, even if clocks are wrong. Removing one too early
 * can't be undone.
 */
import type { Clock } from '../../runtime/port.ts';

interface Reading {
  readonly monotonicMs: number;
  /** The wall clock minus the monotonic clock. */
  readonly aheadMs: number;
}

/** How many readings of the clocks are kept for one retention time. */
const readingsMax = 100;

/**
 * Returns a function that takes the caller's wall-clock time, and returns the time before which reservations may be
 * removed. That is `retentionMs` ago, by the clock that is further behind: the caller's or this node's. A clock that
 * jumps ahead counts only after it has been ahead for `retentionMs`. Nothing is removed in the first `retentionMs`
 * after a start.
 */
export function createRetention(clock: Clock, retentionMs: number): (callerWallMs: number) => number {
  let readings: readonly Reading[] = [];
  return (callerWallMs) => {
    const monotonicMs = clock.monotonicMs();
    const now = { monotonicMs, aheadMs: clock.wallMs() - monotonicMs };
    if (monotonicMs - (readings.at(-1)?.monotonicMs ?? Number.NEGATIVE_INFINITY) >= retentionMs / readingsMax)
      readings = [...readings, now];
    const firstNeeded = readings.findLastIndex((reading) => monotonicMs - reading.monotonicMs >= retentionMs);
    if (firstNeeded === -1) return 0;
    readings = readings.slice(firstNeeded);
    const wallMs = monotonicMs + Math.min(now.aheadMs, ...readings.map(({ aheadMs }) => aheadMs));
    return Math.max(0, Math.floor(Math.min(wallMs, callerWallMs) - retentionMs));
  };
}
