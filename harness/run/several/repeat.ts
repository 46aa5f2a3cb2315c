/**
 * Runs the same schedule several times. Failures that depend on the order of events occur only in some runs; this
 * measures how often.
 */

import { defined } from '../../../core/util/defined.ts';
import { exitCodes, worstExitCode } from '../../config/index.ts';
import type { Trial, TrialWithReport } from './trial.ts';

export interface RepeatOptions {
  readonly times: number;
  /** Continue after a failure. */
  readonly keepGoing: boolean;
  readonly run: () => Promise<TrialWithReport>;
  /** Once it is aborted, no other run begins, and the interrupted run is not counted. */
  readonly signal: AbortSignal;
  readonly onTrial: (trial: TrialWithReport, number: number) => void | Promise<void>;
}

export interface Repetition {
  readonly trials: readonly Trial[];
  /** How many runs had an exit code other than 0. */
  readonly failures: number;
  /** The worst exit code of all runs. */
  readonly exitCode: number;
}

export async function repeatRun({ times, keepGoing, run, signal, onTrial }: RepeatOptions): Promise<Repetition> {
  const trials: Trial[] = [];
  const codes: number[] = [];
  while (trials.length < times && !signal.aborted) {
    // The report is not kept: the evidence of a hundred runs would fill the memory.
    const { report, ...trial } = await run();
    // The verdict of an interrupted run doesn't count. But if it could not clean up, the user must know.
    if (!signal.aborted || trial.exitCode === exitCodes.leftovers.code) codes.push(trial.exitCode);
    if (signal.aborted) break;
    trials.push(trial);
    await onTrial({ ...trial, ...defined({ report }) }, trials.length);
    if (trial.exitCode !== exitCodes.valid.code && !keepGoing) break;
  }
  const failures = trials.filter(({ exitCode }) => exitCode !== exitCodes.valid.code).length;
  return { trials, failures, exitCode: worstExitCode(codes) };
}
