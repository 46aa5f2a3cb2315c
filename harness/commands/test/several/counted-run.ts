/** One run among several, reduced to the few results by which runs are counted and compared. */

import type { Verdict } from '../../../../core/history/index.ts';
import { InfrastructureError } from '../../../../core/util/infrastructure-error.ts';
import type { SchedulePlan } from '../../../../nemesis/index.ts';
import type { ReportInput } from '../../../../reports/index.ts';
import { exitCodes, type ResolvedConfig } from '../../../config/index.ts';
import type { Registry, RunIo } from '../../../runs/index.ts';
import { runTest } from '../run-test.ts';

export interface CountedRun {
  readonly exitCode: number;
  /** Absent when the target could not be deployed. */
  readonly verdict?: Verdict;
  /** One sentence. */
  readonly summary: string;
  /** Checkers that found a violation. */
  readonly violated: readonly string[];
  readonly durationMs: number;
  readonly runDirectory?: string;
}

/** With the full report, including the evidence. */
export interface CountedRunWithReport extends CountedRun {
  readonly report?: ReportInput;
}

/** Reporters that write to standard output. They would disturb the output of the command that counts the runs. */
const reportersToStdout: ReadonlySet<string> = new Set(['list', 'json']);

/**
 * Runs once without console output; reports go only to files. A failed deployment is a result too. Any other error is
 * thrown.
 */
export async function runCounted(
  config: ResolvedConfig,
  registry: Registry,
  io: RunIo,
  plan?: SchedulePlan,
): Promise<CountedRunWithReport> {
  const reporters = config.reporters.filter((name) => !reportersToStdout.has(name));
  const startedAtMs = performance.now();
  try {
    const { exitCode, runDirectory, report } = await runTest(
      { ...config, reporters, quiet: !config.verbose },
      registry,
      io,
      plan,
    );
    const { verdict, summary, checkers } = report.verdict;
    const violated = Object.entries(checkers).flatMap(([name, result]) => (result.verdict === 'invalid' ? [name] : []));
    return { exitCode, verdict, summary, violated, durationMs: report.run.durationMs, runDirectory, report };
  } catch (error) {
    if (!(error instanceof InfrastructureError)) throw error;
    const summary = [error.message, ...(error.advice === undefined ? [] : [error.advice])].join('; ');
    return {
      exitCode: exitCodes[error.failure].code,
      summary,
      violated: [],
      durationMs: performance.now() - startedAtMs,
    };
  }
}
