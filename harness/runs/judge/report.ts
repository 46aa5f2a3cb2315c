/** Saves a finished run and writes its reports. */

import path from 'node:path';
import type { RunEvidence } from '../../../core/evidence/index.ts';
import { judgedIn } from '../../../core/evidence/run.ts';
import { defined } from '../../../core/util/defined.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { type ReporterEntry, type ReportInput, reportAborted, runReporters } from '../../../reports/index.ts';
import type { RunIo } from '../io.ts';
import type { Run } from '../run.ts';
import { maskedResults, secretsOf } from '../secrets.ts';
import { maskOutput } from '../stored/output.ts';
import { saveRun } from '../stored/saved-run.ts';
import { keepOriginals } from '../stored/unmasked.ts';
import type { Judgement } from './index.ts';
import { type Identity, identify, summarize } from './summary.ts';

export interface RunResult {
  readonly exitCode: number;
  readonly runDirectory: string;
  readonly report: ReportInput;
}

export async function report(
  finished: Run,
  evidence: RunEvidence,
  judgement: Judgement,
  io: RunIo,
): Promise<RunResult> {
  // A lowered rate is stored as if it had been given, so that every way of repeating the run uses it.
  const run = {
    ...finished,
    config: { ...finished.config, ...defined({ rate: finished.seen.fitted?.ratePerSecond }) },
  };
  const input: ReportInput = { verdict: judgement.verdict, evidence, run: summarize(run, judgement) };
  run.observer.stop();
  return writeReports(run, input, io, run.seen.leftovers);
}

export async function writeReports(
  run: Identity,
  results: ReportInput,
  io: RunIo,
  leftovers: readonly string[],
): Promise<RunResult> {
  const { config, registry, directory: runDirectory, secrets = secretsOf(config) } = run;
  const input = maskedResults(results, secrets);
  await maskOutput(runDirectory, secrets);
  await saveRun({ config, report: input }, secrets);
  const { colour, stdout, stderr } = io;
  const summary: ReporterEntry = {
    name: 'summary',
    description: 'a line for lists of runs, which every run has',
    load: async () =>
      (await import('../../../reports/runs/index.ts')).createSummaryReporter(await registry.loadRules()),
  };
  const findings: ReporterEntry = {
    name: 'findings',
    description: 'the findings as Markdown, which every run that compares effects has',
    load: async () => (await import('../../../reports/exploration/findings-file.ts')).findingsReporter,
  };
  const own = judgedIn(input.evidence) ? [summary, findings] : [summary];
  await runReporters([...own, ...registry.reporters], [...own.map(({ name }) => name), ...config.reporters], input, {
    runDirectory,
    colour,
    stdout,
    stderr,
    verbose: config.verbose,
    reporters: config.reporters,
    runsDirectory: path.resolve(config.runsDirectory),
  });
  // Only now, because reports quote logs. An exploration has its quotes stored, and no checker is asked about it again.
  if (input.evidence.exploration === undefined) keepOriginals(runDirectory, secrets);
  for (const leftover of leftovers) stderr(`not cleaned up: ${leftover}; try \`harness recover\`\n`);
  return { exitCode: input.run.exitCode, runDirectory, report: input };
}

/** Tells CI systems why a run has no verdict. The command prints the error itself. */
export async function reportError(
  run: Identity & Pick<Run, 'observer'>,
  thrown: unknown,
  { colour, stdout, stderr, restartsAfter }: RunIo,
): Promise<void> {
  const { config, registry, directory: runDirectory, observer, secrets = secretsOf(config) } = run;
  const advice = thrown instanceof InfrastructureError && thrown.advice !== undefined ? `\nTry: ${thrown.advice}` : '';
  observer.stop();
  const aborted = secrets.shown({ ...identify(run), error: `${messageOf(thrown)}${advice}` });
  // The error that ended the run must not be replaced, and it may be that of a full disk.
  await maskOutput(runDirectory, secrets).catch(() => undefined);
  if (await restartsAfter?.(thrown)) return;
  await reportAborted(registry.reporters, config.reporters, aborted, { runDirectory, colour, stdout, stderr });
}
