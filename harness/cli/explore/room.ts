/** How many copies of a system this machine can carry, judged by what the first has needed. */
import { availableParallelism, cpus, freemem } from 'node:os';

export const automaticLanesMax = 4;
/** A machine that is nearly full makes services time out without a fault. */
const usableShare = 0.8;

export interface Needs {
  readonly cores: number;
  /** All that the machine has used while the first lane started and learned, also for other programs. */
  readonly busyCores: number;
  readonly freeBytes: number;
  readonly usedBytes: number;
  readonly startMs: number;
  /** Of the trials, in one lane. */
  readonly expectedMs: number;
}

export function lanesThatFit({ cores, busyCores, freeBytes, usedBytes, startMs, expectedMs }: Needs): number {
  const byCores = (usableShare * cores) / busyCores;
  const byMemory = 1 + (usableShare * freeBytes) / Math.max(usedBytes, 256e6);
  // A lane must start and learn too, so short explorations are over before it would help.
  const byWork = expectedMs < 60_000 ? 1 : expectedMs / startMs;
  return Math.max(1, Math.floor(Math.min(byCores, byMemory, byWork, automaticLanesMax)));
}

const busyMs = (): number => cpus().reduce((sum, { times: { user, sys, irq } }) => sum + user + sys + irq, 0);
const freeBytesNow = (): number => Math.min(freemem(), process.availableMemory());

/** Begins to measure. */
export function measureMachine(): (expectedMs: number) => number {
  const [beganAt, busyBefore, freeBefore] = [performance.now(), busyMs(), freeBytesNow()];
  return (expectedMs) => {
    const [startMs, freeBytes] = [performance.now() - beganAt, freeBytesNow()];
    const busyCores = (busyMs() - busyBefore) / startMs;
    return lanesThatFit({
      cores: availableParallelism(),
      busyCores,
      freeBytes,
      usedBytes: freeBefore - freeBytes,
      startMs,
      expectedMs,
    });
  };
}
