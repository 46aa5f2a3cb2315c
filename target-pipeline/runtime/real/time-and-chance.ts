/** The system's clocks and random numbers, and timers that never fire early. */
import { randomBytes } from 'node:crypto';
import type { Clock, Random, Timers } from '../port.ts';
import { createSleep } from '../sleep.ts';

/**
 * On Linux, `performance.now()` reads CLOCK_MONOTONIC, which continues while the process is stopped. So a leader that
 * was paused sees that its lease has expired.
 */
export const systemClock: Clock = { monotonicMs: () => performance.now(), wallMs: () => Date.now() };

/**
 * The longest delay that setTimeout accepts, a signed 32-bit number. A timer with a longer delay would fire at once.
 */
const timeoutMaxMs = 2 ** 31 - 1;

/**
 * Creates timers that never fire early. Node.js rounds times down to whole milliseconds, so its timeouts can fire
 * almost a millisecond early. Then a candidate could take a lease too early, and there would be two leaders. So a timer
 * that fires early is started again for the remaining time.
 *
 * `rate` is the speed of `clock` relative to the machine's clock, which Node.js uses for its timeouts.
 */
export function createTimers(clock: Clock, rate: () => number = () => 1): Timers {
  function after(ms: number, fn: () => void): () => void {
    if (Number.isNaN(ms)) throw new RangeError('after: expected a number of milliseconds, got NaN');
    const dueMs = clock.monotonicMs() + ms;
    let timer: NodeJS.Timeout;
    const arm = (): void => {
      const remainingMs = Math.ceil((dueMs - clock.monotonicMs()) / rate());
      timer = setTimeout(fire, Math.min(Math.max(remainingMs, 0), timeoutMaxMs));
    };
    const fire = (): void => {
      if (clock.monotonicMs() < dueMs) arm();
      else fn();
    };
    arm();
    return () => clearTimeout(timer);
  }

  return { after, sleep: createSleep(after) };
}

/** Ids have 80 random bits. Among a billion ids, the chance that two are equal is less than one in a million. */
export const realRandom: Random = { uniform: () => Math.random(), id: () => randomBytes(10).toString('hex') };
