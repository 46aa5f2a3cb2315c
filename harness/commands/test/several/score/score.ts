/**
 * The score shows how well the checkers work: how many seeded bugs they find, and how often they find a violation in a
 * pipeline without bugs. A bug counts as killed only when the checker that is named for it found a violation. Another
 * checker may have found one by luck.
 */

import type { Verdict } from '../../../../../core/history/index.ts';
import { defined } from '../../../../../core/util/defined.ts';
import { exitCodes, worstExitCode } from '../../../../config/index.ts';
import type { CountedRunWithReport } from '../counted-run.ts';
import { detectionTimes } from './detection.ts';
import type { ScoreRun } from './plan.ts';

/** One run of a score with its result. */
export interface ScoredRun {
  readonly bug?: string;
  readonly nemesis: string;
  readonly workload: string;
  readonly seed: number;
  /** Absent when the target could not be deployed. */
  readonly verdict?: Verdict;
  readonly summary: string;
  /** The checker that must catch the bug. */
  readonly caughtBy?: string;
  /** That checker's summary, if it could not judge. The run's own summary may be about another checker. */
  readonly whyUnknown?: string;
  /**
   * For each checker that found a violation: milliseconds of load until it could be noticed; `null` for the end of the
   * run.
   */
  readonly detectedMs: Readonly<Record<string, number | null>>;
  readonly outcome: 'killed' | 'survived' | 'not-run' | 'valid' | 'unknown' | 'false-alarm';
  readonly exitCode: number;
  readonly durationMs: number;
  readonly runDirectory?: string;
}

export function scoreRun({ bug, seed, flags }: ScoreRun, result: CountedRunWithReport): ScoredRun {
  const { verdict, summary, exitCode, durationMs, runDirectory, report } = result;
  const expected = bug && report?.verdict.checkers[bug.caughtBy];
  return {
    ...(bug === undefined ? {} : { bug: bug.name, caughtBy: bug.caughtBy }),
    ...(expected?.verdict === 'unknown' ? { whyUnknown: expected.summary } : {}),
    nemesis: String(flags['nemesis']),
    workload: String(flags['workload']),
    seed,
    ...defined({ verdict }),
    summary,
    detectedMs: report === undefined ? {} : detectionTimes(report),
    outcome: outcomeOf(bug?.caughtBy, result),
    exitCode,
    durationMs,
    ...defined({ runDirectory }),
  };
}

function outcomeOf(caughtBy: string | undefined, { verdict, violated }: CountedRunWithReport): ScoredRun['outcome'] {
  if (verdict === undefined) return 'not-run';
  if (caughtBy !== undefined) return violated.includes(caughtBy) ? 'killed' : 'survived';
  return verdict === 'invalid' ? 'false-alarm' : verdict;
}

export interface Score {
  readonly runs: readonly ScoredRun[];
  readonly killed: number;
  readonly survived: number;
  readonly falseAlarms: number;
  /** Runs of the reference pipeline that were valid. */
  readonly clean: number;
  /** Runs of the reference pipeline that were unknown. */
  readonly unknown: number;
  readonly exitCode: number;
}

export function totalScore(runs: readonly ScoredRun[]): Score {
  const count = (outcome: ScoredRun['outcome']): number => runs.filter((run) => run.outcome === outcome).length;
  const [survived, falseAlarms] = [count('survived'), count('false-alarm')];
  const verdict =
    runs.length === 0 ? exitCodes.unknown : survived + falseAlarms > 0 ? exitCodes.invalid : exitCodes.valid;
  // A run with a bug should be invalid, so that exit code doesn't count. A failed deployment or an incomplete clean-up
  // does.
  const broken = runs
    .map(({ exitCode }) => exitCode)
    .filter((code) => code === exitCodes.deploy.code || code === exitCodes.leftovers.code);
  return {
    runs,
    killed: count('killed'),
    survived,
    falseAlarms,
    clean: count('valid'),
    unknown: count('unknown'),
    exitCode: worstExitCode([verdict.code, ...broken]),
  };
}
