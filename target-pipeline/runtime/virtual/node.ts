/**
 * One virtual node: the runtime for its services, and the functions with which a test pauses it, crashes it or changes
 * its clock.
 */
import type { Disk, Logger, Metrics, Random, Runtime, Timers } from '../port.ts';
import { createMetrics } from '../real/metrics.ts';
import { createSleep } from '../sleep.ts';
import { type UnsyncedTail, VirtualDisk } from './disk.ts';
import type { VirtualNetwork } from './network.ts';
import { neverSettles, VirtualProcess } from './process.ts';
import type { Timeline } from './timeline.ts';

export interface VirtualNode {
  readonly name: string;
  /** The runtime of the current process. After a crash it is replaced, so read this property again. */
  readonly runtime: Runtime;
  readonly disk: VirtualDisk;
  /** Stops the node until `resume`, as SIGSTOP does. Its monotonic clock continues. */
  pause(): void;
  resume(): void;
  /**
   * Kills the node's process. Its promises never settle, its listeners are closed, and its callers lose their
   * connections. To restart the node, start its services again with the new `runtime`.
   */
  crash(unsyncedTail?: UnsyncedTail): void;
  /** Moves the wall clock forwards by `ms`, or backwards if `ms` is negative. */
  stepWallClock(ms: number): void;
  /** Sets the speed of the node's clocks; 1 is the true speed. */
  setClockRate(rate: number): void;
}

interface NodeParts {
  readonly name: string;
  readonly timeline: Timeline;
  readonly network: VirtualNetwork;
  readonly logOf: (process: VirtualProcess) => Logger;
  readonly random: Random;
  readonly startWallMs: number;
}

export function createNode({ name, timeline, network, logOf, random, startWallMs }: NodeParts): VirtualNode {
  const process = new VirtualProcess(name, timeline);
  const disk = new VirtualDisk(process, random);
  network.attach(process, () => logOf(process));
  /** The node's clock showed `clockMs` at the true time `sinceMs`, and has run at `rate` since then. */
  let clock = { sinceMs: timeline.nowMs, clockMs: 0, rate: 1 };
  let wallOffsetMs = startWallMs + timeline.nowMs;
  const monotonicMs = (): number => clock.clockMs + (timeline.nowMs - clock.sinceMs) * clock.rate;

  const startRuntime = (): Runtime => {
    const crashCount = process.crashCount;
    const isAlive = (): boolean => process.crashCount === crashCount;
    const log = logOf(process);
    const mounted: Disk = disk.mount();
    const metrics: Metrics = createMetrics();
    return {
      clock: { monotonicMs, wallMs: () => Math.floor(wallOffsetMs + monotonicMs()) },
      timers: createTimers(process, isAlive, monotonicMs, () => clock.rate),
      random,
      transport: {
        listen: async (options) => (isAlive() ? network.listen(process, options) : neverSettles),
        request: (request) => (isAlive() ? network.request(process, request) : neverSettles),
        close: async () => undefined,
      },
      disk: mounted,
      log,
      metrics,
    };
  };

  let runtime = startRuntime();
  return {
    name,
    get runtime() {
      return runtime;
    },
    disk,
    pause: () => process.pause(),
    resume: () => process.resume(),
    crash: (unsyncedTail) => {
      process.crash();
      disk.crash(unsyncedTail);
      runtime = startRuntime();
    },
    stepWallClock: (ms) => {
      wallOffsetMs += ms;
    },
    setClockRate: (rate) => {
      clock = { sinceMs: timeline.nowMs, clockMs: monotonicMs(), rate };
    },
  };
}

/** Because of rounding, a timer may run just before it is due. It is then planned again with this delay. */
const roundingErrorMs = 0.001;

/** Creates timers that never run early by the node's own clock, even if its rate changes while they wait. */
function createTimers(
  process: VirtualProcess,
  isAlive: () => boolean,
  monotonicMs: () => number,
  rate: () => number,
): Timers {
  const after = (ms: number, fn: () => void): (() => void) => {
    if (Number.isNaN(ms)) throw new RangeError('after: expected a number of milliseconds, got NaN');
    if (!isAlive()) return () => undefined;
    const dueMs = monotonicMs() + ms;
    let cancel: () => void;
    const arm = (minDelayMs: number): void => {
      cancel = process.plan(Math.max((dueMs - monotonicMs()) / rate(), minDelayMs), () =>
        monotonicMs() < dueMs ? arm(roundingErrorMs) : fn(),
      );
    };
    arm(0);
    return () => cancel();
  };
  return { after, sleep: createSleep(after) };
}
