/**
 * Runs the same schedule several times. Failures that depend on the order of events occur only in some runs; this
 * measures how often.
 */

import { defined } from '../../../../core/util/defined.ts';
import { exitCodes, worstExitCode } from '../../../config/index.ts';
import type { CountedRun, CountedRunWithReport } from './counted-run.ts';

export interface RepeatOptions {
  readonly times: number;
  /** Continue after a failure. */
  readonly keepGoing: boolean;
  readonly run: () => Promise<CountedRunWithReport>;
  /** Once it is aborted, no other run begins, and the interrupted run is not counted. */
  readonly signal: AbortSignal;
  readonly onRun: (result: CountedRunWithReport, number: number) => void | Promise<void>;
}

export interface Repetition {
  readonly runs: readonly CountedRun[];
  /** How many runs had an exit code other than 0. */
  readonly failures: number;
  /** The worst exit code of all runs. */
  readonly exitCode: number;
}

export async function repeatRun({ times, keepGoing, run, signal, onRun }: RepeatOptions): Promise<Repetition> {
  const runs: CountedRun[] = [];
  const codes: number[] = [];
  while (runs.length < times && !signal.aborted) {
    // The report is not kept: the evidence of a hundred runs would fill the memory.
    const { report, ...result } = await run();
    // The verdict of an interrupted run doesn't count. But if it could not clean up, the user must know.
    if (!signal.aborted || result.exitCode === exitCodes.leftovers.code) codes.push(result.exitCode);
    if (signal.aborted) break;
    runs.push(result);
    await onRun({ ...result, ...defined({ report }) }, runs.length);
    if (result.exitCode !== exitCodes.valid.code && !keepGoing) break;
  }
  const failures = runs.filter(({ exitCode }) => exitCode !== exitCodes.valid.code).length;
  return { runs, failures, exitCode: worstExitCode(codes) };
}
