/**
 * Exponential back-off with full jitter: the wait is random, between 0 and a bound that doubles with every retry. So
 * clients that failed together don't retry together (Brooker, "Exponential Backoff And Jitter", AWS Architecture Blog,
 * 2015).
 */
import type { Random } from '../runtime/index.ts';

export interface BackoffOptions {
  readonly baseMs: number;
  readonly capMs: number;
}

/** Returns how long to wait before retry number `retry` (the first is 1), in milliseconds. */
export type Backoff = (retry: number) => number;

export function fullJitter({ baseMs, capMs }: BackoffOptions, random: Random): Backoff {
  return (retry) => random.uniform() * Math.min(capMs, baseMs * 2 ** (retry - 1));
}
