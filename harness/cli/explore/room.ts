/** How many further copies of a system this machine can carry, judged by what it is doing. */
import { availableParallelism, cpus, freemem } from 'node:os';

/** Trials mostly wait, and seldom at the same time, so it takes several to fill a core. */
export const lanesMaxOf = (cores: number): number => Math.min(32, 4 * cores);
/** Shorter trials aren't worth a word about lanes. */
export const workLeastMs = 30_000;
const usableShare = 0.8;
/** Beyond this, a further lane would mostly take its time from the others. */
const idleShareLeast = 0.15;
/** A lane wins only a part of the idle time. */
const returnLeast = 2;
/** A lane that starts beside the runs of the baseline must not slow them down. */
const coresOfStart = 0.9;

/** Cores count all that the machine has used, also for other programs. */
export interface Load {
  readonly cores: number;
  /** Of late, and during the first runs of the journeys. */
  readonly busyCores: number;
  readonly busyCoresOfOne: number;
  /** With the first, and with those that are starting. */
  readonly lanes: number;
  readonly isLearning: boolean;
  /** How long the start would have taken on one core, and how long it may take. */
  readonly bootCoreMs: number;
  readonly readyWithinMs: number;
  /** While there was one lane. */
  readonly freeBytes: number;
  readonly usedBytes: number;
  /** Until a further lane makes its first trial. */
  readonly startMs: number;
  readonly startCoreMs: number;
  /** Of the trials, in one lane. */
  readonly leftMs: number;
}

/** `why` there aren't more, as a clause. */
export function lanesThatFit(load: Load): { readonly lanes: number; readonly why: string } {
  const { cores, busyCores, lanes, isLearning, bootCoreMs, readyWithinMs, freeBytes, usedBytes, startMs, leftMs } =
    load;
  const idleCores = Math.max(0, cores - busyCores);
  // The lanes that wait for the baseline show no load yet.
  const whileLearning = Math.min(lanes + idleCores / coresOfStart, 2 * cores, (1.5 * cores) / load.busyCoresOfOne);
  // A start costs CPU time, which the idle time that is left must pay back.
  const worthwhile = lanes + (idleCores * leftMs) / lanes / (returnLeast * load.startCoreMs);
  const filling = idleCores < idleShareLeast * cores ? lanes : Math.ceil((lanes * cores) / busyCores);
  const duringTrials = Math.min(filling, worthwhile);
  const limits: readonly (readonly [number, string])[] = [
    [leftMs < workLeastMs ? 1 : leftMs / startMs, 'the trials are over before another would have started'],
    [1 + (usableShare * freeBytes) / usedBytes, 'the memory has no room for another copy of the system'],
    // Starts may fill the machine, since they only get slower. But the kills of all lanes come at the same time.
    [(usableShare * cores * readyWithinMs) / bootCoreMs, 'two copies of the system would not be ready in time'],
    [Math.min(isLearning ? whileLearning : duringTrials, lanes + cores, lanesMaxOf(cores)), 'the cores are busy'],
  ];
  const [fitting = 1, why = ''] = limits.toSorted(([a], [b]) => Math.floor(a) - Math.floor(b))[0] ?? [];
  return { lanes: Math.max(lanes, Math.floor(fitting)), why };
}

interface Moment {
  readonly at: number;
  readonly busyMs: number;
  readonly freeBytes: number;
}

const now = (): Moment => ({
  at: performance.now(),
  busyMs: cpus().reduce((sum, { times: { user, nice, sys, irq } }) => sum + user + nice + sys + irq, 0),
  freeBytes: Math.min(freemem(), process.availableMemory()),
});

const busyCoresIn = (from: Moment, to: Moment): number => (to.busyMs - from.busyMs) / Math.max(1, to.at - from.at);

/** Measures from the moment at which it is made, which is before the system starts. */
export class Room {
  readonly #before = now();
  #started = this.#before;
  #alone: Moment | undefined;
  #watched = this.#before;

  markStarted(): void {
    this.#started = now();
  }

  /** Begins to watch the load anew. The first call must come while there is one lane. */
  watch(): void {
    this.#watched = now();
    this.#alone ??= this.#watched;
  }

  /** `runsMs`: what a further lane does between its start and its first trial. */
  loadOf(runsMs: number): Omit<Load, 'lanes' | 'isLearning' | 'leftMs' | 'readyWithinMs'> {
    const [before, started, alone = started] = [this.#before, this.#started, this.#alone];
    return {
      cores: availableParallelism(),
      busyCores: busyCoresIn(this.#watched, now()),
      busyCoresOfOne: busyCoresIn(started, alone),
      bootCoreMs: started.busyMs - before.busyMs,
      freeBytes: alone.freeBytes,
      // A browser has ended by then, and a lane has a harness of its own.
      usedBytes: Math.max(before.freeBytes - alone.freeBytes, 256e6) + process.memoryUsage.rss() + 256e6,
      startMs: started.at - before.at + runsMs,
      startCoreMs: started.busyMs - before.busyMs + runsMs * busyCoresIn(started, alone),
    };
  }
}
