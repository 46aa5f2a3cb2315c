/** A clock that can be set to a wrong time or speed. It reads the machine's clock and never changes it. */
import type { Clock } from '../port.ts';

export interface ClockFault {
  /** When the fault begins, the wall clock jumps to the correct time plus this offset. */
  readonly offsetMs: number;
  /** Speed of the wall clock from then on; 1 is correct, and with 0 the clock stands still. */
  readonly wallRate: number;
  /**
   * Speed of the monotonic clock. This clock never jumps, so when the fault ends it does not return to the correct
   * time.
   */
  readonly monotonicRate: number;
}

export const correctClock: ClockFault = { offsetMs: 0, wallRate: 1, monotonicRate: 1 };

export interface SkewedClock extends Clock {
  /** The current speed of the monotonic clock. */
  monotonicRate(): number;
  /** Replaces the previous fault. */
  setFault(fault: ClockFault): void;
}

export function createSkewedClock(actual: Clock): SkewedClock {
  let fault = correctClock;
  /**
   * The times of the actual clock when the fault was last changed; `shownMs` is the time that this clock showed then.
   */
  let wallAtChangeMs = 0;
  let monotonicAtChange = { actualMs: 0, shownMs: 0 };
  const monotonicMs = (): number =>
    monotonicAtChange.shownMs + (actual.monotonicMs() - monotonicAtChange.actualMs) * fault.monotonicRate;
  return {
    monotonicMs,
    wallMs: () => {
      const actualMs = actual.wallMs();
      return Math.floor(wallAtChangeMs + fault.offsetMs + (actualMs - wallAtChangeMs) * fault.wallRate);
    },
    monotonicRate: () => fault.monotonicRate,
    setFault: (next) => {
      monotonicAtChange = { actualMs: actual.monotonicMs(), shownMs: monotonicMs() };
      wallAtChangeMs = actual.wallMs();
      fault = next;
    },
  };
}
