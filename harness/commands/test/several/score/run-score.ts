/** Carries out the runs of a score, one after the other. */
import { exitCodes, worstExitCode } from '../../../../config/index.ts';
import type { CountedRunWithReport } from '../counted-run.ts';
import type { ScoreRun } from './plan.ts';
import { type Score, type ScoredRun, scoreRun, totalScore } from './score.ts';

export interface RunScoreOptions {
  readonly plan: readonly ScoreRun[];
  readonly run: (planned: ScoreRun) => Promise<CountedRunWithReport>;
  /** Once it is aborted, no other run begins, and the interrupted run is not counted. */
  readonly signal: AbortSignal;
  readonly onBegin: (planned: ScoreRun, number: number) => void;
  readonly onScored: (scored: ScoredRun, result: CountedRunWithReport) => void | Promise<void>;
}

export async function runScore({ plan, run, signal, onBegin, onScored }: RunScoreOptions): Promise<Score> {
  const runs: ScoredRun[] = [];
  let leftBehind = false;
  for (const [index, planned] of plan.entries()) {
    if (signal.aborted) break;
    onBegin(planned, index + 1);
    const result = await run(planned);
    leftBehind ||= result.exitCode === exitCodes.leftovers.code;
    if (signal.aborted) break;
    const scored = scoreRun(planned, result);
    runs.push(scored);
    await onScored(scored, result);
  }
  const score = totalScore(runs);
  return leftBehind ? { ...score, exitCode: worstExitCode([score.exitCode, exitCodes.leftovers.code]) } : score;
}
