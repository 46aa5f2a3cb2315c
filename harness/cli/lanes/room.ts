/** How many further copies of a system this machine can carry, judged by what it is doing. */
import { freemem } from 'node:os';
import { type CpuLimit, cpuLimits } from './cpu-limits.ts';

/** Trials mostly wait, and seldom at the same time, so it takes several to fill a core. */
const lanesOfCore = 4;
/** With as many again that only wait, as for a reaper. Those cost nothing but memory. */
export const lanesMaxOf = (cores: number): number => Math.min(32, 2 * lanesOfCore * cores);
/** Shorter trials aren't worth a word about lanes. */
export const workLeastMs = 30_000;
const usableShare = 0.8;
/** Beyond this, a further lane would mostly take its time from the others. */
const idleShareLeast = 0.15;
/** A lane wins only a part of the idle time. */
const returnLeast = 2;
/** A start mostly does one thing after the other, and waits in between. */
const coresOfStart = 0.6;
/**
 * The load is sampled again and again, and a lane is never taken back. So each lull would add one, as when a trial
 * waits for a horizon or another program pauses. Cores count as idle only if they also were on average over this time.
 */
const averagedMs = 60_000;
/** A lane's trials need about so much of what the first runs did, which had cold caches and no horizon. */
const shareOfFirstRuns = 0.55;
/** What a lane's own harness needs to start. */
const harnessCoreMs = 2000;

/** Cores count all that the machine has used, also for other programs. */
export interface Load {
  readonly cores: number;
  /** Recently, and during the first runs of the journeys. */
  readonly busyCores: number;
  readonly busyCoresOfOne: number;
  /** With the first, and with those that are starting. */
  readonly lanes: number;
  /** Those of them that have long been in one trial. */
  readonly stalled: number;
  readonly isLearning: boolean;
  /** For so long, learning will only watch. */
  readonly watchMs: number;
  /** How long the start would have taken on one core, and how long it may take. */
  readonly bootCoreMs: number;
  readonly readyWithinMs: number;
  /** While there was one lane. */
  readonly freeBytes: number;
  readonly usedBytes: number;
  /** Until a further lane runs its first trial. */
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
  const besideRuns = Math.min(lanes + idleCores / coresOfStart, lanes + cores, 2 * cores);
  // These must be ready before the runs go on. A slowed rehearsal would lower the rate of all storms.
  const besideWatch = startMs < load.watchMs ? lanes + (idleCores * load.watchMs) / (bootCoreMs + harnessCoreMs) : 0;
  // The lanes that wait for the baseline show no load yet.
  const whileLearning = Math.min(Math.max(besideRuns, besideWatch), cores / (shareOfFirstRuns * load.busyCoresOfOne));
  // A start costs CPU time, which the idle time that is left must pay back.
  const worthwhile = lanes + (idleCores * leftMs) / lanes / (returnLeast * load.startCoreMs);
  const filling = idleCores < idleShareLeast * cores ? lanes : Math.ceil((lanes * cores) / busyCores);
  const duringTrials = Math.min(filling, worthwhile, lanes + Math.ceil(idleCores), lanes + cores);
  const limits: readonly (readonly [number, string])[] = [
    [leftMs < workLeastMs ? 1 : leftMs / startMs, 'the trials are over before another would have started'],
    [1 + (usableShare * freeBytes) / usedBytes, 'there is not enough memory for another copy of the system'],
    // Starts may fill the machine, since they only get slower. But the kills of all lanes come at the same time.
    [(usableShare * cores * readyWithinMs) / bootCoreMs, 'two copies of the system would not be ready in time'],
    [Math.min(isLearning ? whileLearning : duringTrials, lanesOfCore * cores + load.stalled), 'the cores are busy'],
  ];
  const [fitting = 1, why = ''] = limits.toSorted(([a], [b]) => Math.floor(a) - Math.floor(b))[0] ?? [];
  return { lanes: Math.max(lanes, Math.floor(fitting)), why };
}

interface Moment {
  readonly at: number;
  readonly limits: readonly CpuLimit[];
  readonly freeBytes: number;
}

const measure = (): Moment => ({
  at: performance.now(),
  limits: cpuLimits(),
  freeBytes: Math.min(freemem(), process.availableMemory()),
});

const coresAt = ({ limits }: Moment): number => Math.min(...limits.map(({ cores }) => cores));

/** A core is idle only if every limit leaves it. */
function busyCoresIn(from: Moment, to: Moment): number {
  const ms = Math.max(1, to.at - from.at);
  const idle = to.limits.map(({ cores, busyMs }, at) => cores - (busyMs - (from.limits[at]?.busyMs ?? 0)) / ms);
  return coresAt(to) - Math.min(...idle);
}

/** Measures from the moment at which it is made, which is before the system starts. */
export class Room {
  readonly #now: () => Moment;
  readonly #before: Moment;
  #started: Moment;
  readonly #watched: Moment[] = [];

  constructor(now = measure) {
    this.#now = now;
    this.#before = this.#started = now();
  }

  markStarted(): void {
    this.#started = this.#now();
  }

  /** Begins a new sample of the load. The first call must come while there is one lane. */
  watch(): void {
    this.#watched.push(this.#now());
  }

  /**
   * `runsMs`: what a further lane does between its start and its first trial. `waiting`: so many have started, and wait
   * for the baseline. What their starts have cost doesn't last, so it is left out of the average.
   */
  loadOf(
    runsMs: number,
    waiting = 0,
  ): Omit<Load, 'lanes' | 'stalled' | 'isLearning' | 'watchMs' | 'leftMs' | 'readyWithinMs'> {
    const [now, before, started, alone = started] = [this.#now(), this.#before, this.#started, this.#watched[0]];
    const longAgo = this.#watched.findLast(({ at }) => now.at - at >= averagedMs) ?? started;
    const bootMs = started.at - before.at;
    const bootCoreMs = bootMs * busyCoresIn(before, started);
    const ofStarts =
      longAgo === started ? (waiting * (bootCoreMs + harnessCoreMs)) / Math.max(1, now.at - started.at) : 0;
    return {
      cores: coresAt(now),
      busyCores: Math.max(busyCoresIn(this.#watched.at(-1) ?? started, now), busyCoresIn(longAgo, now) - ofStarts),
      busyCoresOfOne: busyCoresIn(started, alone),
      bootCoreMs,
      freeBytes: alone.freeBytes,
      // A browser has ended by then, and a lane has a harness of its own.
      usedBytes: Math.max(before.freeBytes - alone.freeBytes, 256e6) + process.memoryUsage.rss() + 256e6,
      startMs: bootMs + runsMs,
      startCoreMs: bootCoreMs + runsMs * busyCoresIn(started, alone),
    };
  }
}
