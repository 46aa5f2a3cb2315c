/**
 * Runs the chosen reporters one after another, because two of them may write to standard output. If a reporter throws,
 * only its own report is missing: the others still run, and the verdict doesn't change.
 */
import type { ReporterEntry, ReportInput, ReportOutput } from './types.ts';

export interface ReporterFailure {
  readonly reporter: string;
  readonly message: string;
}

/** Prints each failure on standard error and returns them all. Never throws. */
export async function runReporters(
  reporters: readonly ReporterEntry[],
  names: readonly string[],
  input: ReportInput,
  out: ReportOutput,
): Promise<readonly ReporterFailure[]> {
  const failures: ReporterFailure[] = [];
  for (const name of names) {
    try {
      const entry = reporters.find((one) => one.name === name);
      if (entry === undefined)
        throw new Error(`there is no such reporter; choose from ${reporters.map((one) => one.name).join(', ')}`);
      const reporter = await entry.load();
      await reporter.report(input, out);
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
