/**
 * The time of a run: its clock, the windows that checkers compare, and the periods in which the harness itself was
 * stalled.
 */
import { setTimeout as timer } from 'node:timers/promises';
import type { RunWindow } from '../../core/evidence/index.ts';

export interface RunClock {
  readonly startedAtIso: string;
  /** Nanoseconds since the run began, monotonic. */
  now(): number;
  /** Rejects when the signal aborts. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

export function startRunClock(): RunClock {
  const origin = process.hrtime.bigint();
  return {
    startedAtIso: new Date().toISOString(),
    now: () => Number(process.hrtime.bigint() - origin),
    sleep: (ms, signal) => timer(Math.max(0, ms), undefined, signal === undefined ? {} : { signal }),
  };
}

export interface Windows {
  /** Ends the current window, if there is one, and begins this one. */
  enter(name: RunWindow['name']): void;
  end(): void;
  readonly all: readonly RunWindow[];
}

export function createWindows(now: () => number): Windows {
  const all: RunWindow[] = [];
  let open: { readonly name: RunWindow['name']; readonly from: number } | undefined;
  const end = (): void => {
    if (open !== undefined) all.push({ ...open, to: now() });
    open = undefined;
  };
  return {
    enter(name) {
      end();
      open = { name, from: now() };
    },
    end,
    all,
  };
}

/**
 * Measures how long the harness itself was stalled: the terminal stopped it, or the machine swapped or had no CPU time
 * for it. The proxies are part of the harness, so requests between nodes wait too. The target must not be blamed for
 * lack of progress in that time.
 */
export interface Stalls {
  /** How long this process has been stalled since the beginning, in nanoseconds. */
  totalNs(): number;
  stop(): void;
}

const beatMs = 100;
/** Shorter gaps are normal on a busy machine. */
const stallMs = 1000;

export function watchStalls(now: () => number): Stalls {
  let lastBeatAt = now();
  let total = 0;
  const beat = (): void => {
    const at = now();
    const gapNs = at - lastBeatAt - beatMs * 1e6;
    if (gapNs >= stallMs * 1e6) total += gapNs;
    lastBeatAt = at;
  };
  const interval = setInterval(beat, beatMs);
  interval.unref();
  return {
    totalNs() {
      // After a stall, this call can come before the next tick of the interval.
      beat();
      return total;
    },
    stop: () => clearInterval(interval),
  };
}
