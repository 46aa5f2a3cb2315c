/**
 * Deadlines that are passed on with a request. The request carries the time left, because the clocks of two nodes can't
 * be compared. The receiver adds it to its own monotonic clock. The time on the network isn't counted, so the
 * receiver's deadline is a little too late. That does no harm, because the caller has its own timer.
 */
import type { Clock, Headers } from '../runtime/index.ts';

export const deadlineHeader = 'x-deadline-ms';

export interface Deadline {
  /** On this node's monotonic clock. */
  readonly atMs: number;
}

export function deadlineIn(ms: number, clock: Clock): Deadline {
  return { atMs: clock.monotonicMs() + ms };
}

/** Never negative. */
export function remainingMs(deadline: Deadline, clock: Clock): number {
  return Math.max(0, deadline.atMs - clock.monotonicMs());
}

/** Rounds down, so that the request never promises more time than is left. */
export function deadlineHeaderValue(msLeft: number): string {
  return String(Math.floor(Math.max(0, msLeft)));
}

/**
 * Returns the deadline that a request carries, at most `longestMs` from now. Without a readable deadline it is
 * `longestMs` from now.
 */
export function requestDeadline(headers: Headers, clock: Clock, longestMs: number): Deadline {
  const carried = headers[deadlineHeader];
  const ms = carried !== undefined && /^\d{1,15}$/.test(carried) ? Math.min(Number(carried), longestMs) : longestMs;
  return deadlineIn(ms, clock);
}
