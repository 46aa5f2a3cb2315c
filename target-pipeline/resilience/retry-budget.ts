/**
 * A retry budget. It limits retries to a share of the first attempts, so that retries add a bounded load to a failing
 * service instead of multiplying its load. Such a budget can be a leaky bucket or a sliding window. This one is a
 * sliding window, because its limit holds at every moment s:
 *
 *     R(s−τ, s] ≤ β·F(s−τ, s] + m·τ
 *
 * F is the number of first attempts, R the number of retries, τ the length of the window and β the share. The floor m
 * lets a client with little traffic retry at all. (Finagle's RetryBudget allows 20 % over 10 s, and 10 a second.)
 */
import type { Clock } from '../runtime/index.ts';

export interface RetryBudgetOptions {
  /** β: allowed retries for each first attempt. */
  readonly share: number;
  /** m: retries a second that are always allowed, averaged over the window. */
  readonly floorPerSecond: number;
  /** τ: the length of the window. */
  readonly windowMs: number;
}

export interface RetryBudget {
  /**
   * Records a first attempt that was sent at `sentAtMs` on the monotonic clock. Call this only when the attempt may
   * have reached the network. Other attempts must not allow retries, because they put no load on the service.
   */
  recordFirstAttempt(sentAtMs: number): void;
  /** Takes one retry out of the budget, to be sent now. Returns false when the budget allows none. */
  tryRetry(): boolean;
  /** Returns how many retries could be sent now. */
  available(): number;
}

/** Added before rounding down, so that a floating-point error doesn't cost a retry: 0.2 · 5 must allow 1. */
const roundingSlack = 1e-9;

export function createRetryBudget({ share, floorPerSecond, windowMs }: RetryBudgetOptions, clock: Clock): RetryBudget {
  const firstAttempts = new SlidingCount(windowMs);
  const retries = new SlidingCount(windowMs);
  const floor = (floorPerSecond * windowMs) / 1_000;

  const available = (): number => {
    const nowMs = clock.monotonicMs();
    const allowed = Math.floor(share * firstAttempts.countAt(nowMs) + floor + roundingSlack);
    return Math.max(0, allowed - retries.countAt(nowMs));
  };
  return {
    recordFirstAttempt: (sentAtMs) => firstAttempts.add(sentAtMs),
    tryRetry: () => {
      if (available() === 0) return false;
      retries.add(clock.monotonicMs());
      return true;
    },
    available,
  };
}

/**
 * Counts the instants in the window (now − windowMs, now]. The instants arrive nearly in order, and are kept sorted.
 */
class SlidingCount {
  private readonly windowMs: number;
  private instantsMs: number[] = [];
  private oldest = 0;

  constructor(windowMs: number) {
    this.windowMs = windowMs;
  }

  add(instantMs: number): void {
    const { instantsMs } = this;
    let index = instantsMs.length;
    while (index > this.oldest && (instantsMs[index - 1] as number) > instantMs) index -= 1;
    instantsMs.splice(index, 0, instantMs);
  }

  countAt(nowMs: number): number {
    this.removeExpired(nowMs);
    return this.instantsMs.length - this.oldest;
  }

  private removeExpired(nowMs: number): void {
    const { instantsMs } = this;
    while (this.oldest < instantsMs.length && (instantsMs[this.oldest] as number) <= nowMs - this.windowMs)
      this.oldest += 1;
    if (this.oldest > 1_024 && this.oldest * 2 > instantsMs.length) {
      this.instantsMs = instantsMs.slice(this.oldest);
      this.oldest = 0;
    }
  }
}
