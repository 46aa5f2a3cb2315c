/** Shows a person what a run is doing: its phase, its operations as they complete, its faults. */

import { NEMESIS, type Operation } from '../../core/history/index.ts';
import { defined } from '../../core/util/defined.ts';
import type { ObserverSettings, RunIo, RunObserver } from '../runs/index.ts';
import { createProgress } from './progress.ts';

/**
 * The phases in which clients send operations. The second run of `--control` has the same ones, under a longer name.
 */
const loadPhases = /(?:^| )(?:warm-up|clean-before|faults|clean-after)$/;

export function createObserver(
  io: Pick<RunIo, 'stderr' | 'isTty' | 'colour'>,
  { quiet, verbose, timeMs, isTimeOpen, isExploration }: ObserverSettings,
  nowNs: () => number,
): RunObserver {
  let counts = { ok: 0, fail: 0, info: 0 };
  let operations: readonly Operation[] = [];
  let counted = 0;
  let activeFaults: ReadonlySet<string> = new Set();
  let loadBeganMs: number | undefined;
  let violations: number | undefined;
  let describePhase: (() => readonly string[]) | undefined;
  const progress = createProgress(io, {
    quiet,
    verbose,
    sample: () => {
      for (; counted < operations.length; counted += 1) {
        const operation = operations[counted];
        if (operation !== undefined && operation.process !== NEMESIS && operation.type !== 'invoke')
          counts[operation.type] += 1;
      }
      const elapsedMs = nowNs() / 1e6;
      const load =
        loadBeganMs === undefined || isTimeOpen || (describePhase !== undefined && elapsedMs - loadBeganMs > timeMs)
          ? undefined
          : { elapsedMs: Math.min(timeMs, elapsedMs - loadBeganMs), totalMs: timeMs };
      return {
        elapsedMs,
        ...counts,
        activeFaults: [...activeFaults],
        ...defined({ load, violations, parts: describePhase?.() ?? (isExploration && []) }),
      };
    },
  });
  return {
    phase: (name, own) => {
      describePhase = own;
      loadBeganMs = loadPhases.test(name) ? (loadBeganMs ?? nowNs() / 1e6) : undefined;
      progress.phase(name);
    },
    note: progress.note,
    watch: (sources) => {
      operations = sources.operations;
      activeFaults = sources.activeFaults;
      counts = { ok: 0, fail: 0, info: 0 };
      counted = 0;
    },
    violationsSoFar: (count) => {
      violations = count;
    },
    stop: progress.stop,
  };
}
