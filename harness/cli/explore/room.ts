/** How many copies of a system this machine can carry, judged by what the first has needed. */
import { availableParallelism, cpus, freemem } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

export const automaticLanesMax = 4;
/** A machine that is nearly full makes services time out without a fault. */
const usableShare = 0.8;
/** So long the first lane makes trials alone, to show what they need. */
const watchMs = 6000;

/** Cores count all that the machine has used, also for other programs. */
export interface Needs {
  readonly cores: number;
  /** During the first trials. */
  readonly busyCores: number;
  /** How long the start would have taken on one core, and how long it may take. */
  readonly bootCoreMs: number;
  readonly readyWithinMs: number;
  readonly freeBytes: number;
  readonly usedBytes: number;
  /** Until the first trial. */
  readonly startMs: number;
  /** Of the trials, in one lane. */
  readonly expectedMs: number;
}

export function lanesThatFit(needs: Needs): number {
  const { cores, busyCores, bootCoreMs, readyWithinMs, freeBytes, usedBytes, startMs, expectedMs } = needs;
  // The first trials may mostly wait for a horizon, and later ones not at all.
  const byTrials = Math.min(cores + 1, (usableShare * cores) / busyCores);
  // Starts may fill the machine, since they only get slower. But the kills of all lanes come at the same time.
  const byBoots = (usableShare * cores * readyWithinMs) / bootCoreMs;
  const byMemory = 1 + (usableShare * freeBytes) / Math.max(usedBytes, 256e6);
  // A lane must start and learn too, so short explorations are over before it would help.
  const byWork = expectedMs < 60_000 ? 1 : expectedMs / startMs;
  return Math.max(1, Math.floor(Math.min(byTrials, byBoots, byMemory, byWork, automaticLanesMax)));
}

const busyMs = (): number => cpus().reduce((sum, { times: { user, sys, irq } }) => sum + user + sys + irq, 0);
const freeBytesNow = (): number => Math.min(freemem(), process.availableMemory());

/** Measures from the moment at which it is made, which is before the system starts. */
export class Room {
  readonly #before = { at: performance.now(), busyMs: busyMs(), freeBytes: freeBytesNow() };
  readonly #readyWithinMs: number;
  #bootCoreMs = 0;

  constructor(readyWithinMs: number) {
    this.#readyWithinMs = readyWithinMs;
  }

  markStarted(): void {
    this.#bootCoreMs = busyMs() - this.#before.busyMs;
  }

  /** Must be called at the first trial. Resolves with 1 if the signal aborts. */
  async lanesFor(expectedMs: number, signal: AbortSignal): Promise<number> {
    const [plannedAt, busyBefore] = [performance.now(), busyMs()];
    await sleep(watchMs, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) return 1;
    const freeBytes = freeBytesNow();
    return lanesThatFit({
      cores: availableParallelism(),
      busyCores: (busyMs() - busyBefore) / (performance.now() - plannedAt),
      bootCoreMs: this.#bootCoreMs,
      readyWithinMs: this.#readyWithinMs,
      freeBytes,
      usedBytes: this.#before.freeBytes - freeBytes,
      startMs: plannedAt - this.#before.at,
      expectedMs,
    });
  }
}
