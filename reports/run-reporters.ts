/**
 * Runs the chosen reporters one after another, because two of them may write to standard output. If a reporter throws,
 * only its own report is missing: the others still run, and the verdict doesn't change.
 */
import type { AbortedRun, Reporter, ReporterEntry, ReportInput, ReportOutput } from './types.ts';

export interface ReporterFailure {
  readonly reporter: string;
  readonly message: string;
}

/** Prints each failure on standard error and returns them all. Never throws. */
export function runReporters(
  reporters: readonly ReporterEntry[],
  names: readonly string[],
  input: ReportInput,
  out: ReportOutput,
): Promise<readonly ReporterFailure[]> {
  return withEach(reporters, names, out, (reporter) => reporter.report(input, out));
}

/** Like `runReporters`, for a run without a verdict. */
export function reportAborted(
  reporters: readonly ReporterEntry[],
  names: readonly string[],
  run: AbortedRun,
  out: ReportOutput,
): Promise<readonly ReporterFailure[]> {
  return withEach(reporters, names, out, (reporter) => reporter.reportAborted?.(run, out));
}

async function withEach(
  reporters: readonly ReporterEntry[],
  names: readonly string[],
  out: ReportOutput,
  report: (reporter: Reporter) => Promise<void> | undefined,
): Promise<readonly ReporterFailure[]> {
  const failures: ReporterFailure[] = [];
  for (const name of names) {
    try {
      const entry = reporters.find((one) => one.name === name);
      if (entry === undefined)
        throw new Error(`there is no such reporter; choose from ${reporters.map((one) => one.name).join(', ')}`);
      await report(await entry.load());
    } catch (thrown) {
      const failure = { reporter: name, message: thrown instanceof Error ? thrown.message : String(thrown) };
      failures.push(failure);
      printFailure(failure, out);
    }
  }
  return failures;
}

function printFailure({ reporter, message }: ReporterFailure, out: ReportOutput): void {
  try {
    out.stderr(`The ${reporter} reporter failed: ${message}. The verdict and the other reports are not affected.\n`);
  } catch {
    // Standard error is closed. `runReporters` still returns the failure.
  }
}
