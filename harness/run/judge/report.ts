/** Saves a finished run and writes its reports. */
import path from 'node:path';
import type { RunEvidence } from '../../../core/evidence/index.ts';
import { type ReporterEntry, type ReportInput, runReporters } from '../../../reports/index.ts';
import type { RunIo } from '../io.ts';
import type { Run } from '../run.ts';
import { saveRun } from '../stored/saved-run.ts';
import type { Judgement } from './index.ts';
import { summarize } from './summary.ts';

export interface RunResult {
  readonly exitCode: number;
  readonly runDirectory: string;
  readonly report: ReportInput;
}

export async function report(run: Run, evidence: RunEvidence, judgement: Judgement, io: RunIo): Promise<RunResult> {
  const { config, registry, directory: runDirectory, observer, seen } = run;
  const input: ReportInput = { verdict: judgement.verdict, evidence, run: summarize(run, judgement) };
  await saveRun({ config, report: input });
  observer.stop();
  const { colour, stdout, stderr } = io;
  const summary: ReporterEntry = {
    name: 'summary',
    description: 'a line for lists of runs, which every run has',
    load: async () =>
      (await import('../../../reports/runs/index.ts')).createSummaryReporter(await registry.loadRules()),
  };
  await runReporters([summary, ...registry.reporters], [summary.name, ...config.reporters], input, {
    runDirectory,
    colour,
    stdout,
    stderr,
    verbose: config.verbose,
    reporters: config.reporters,
    runsDirectory: path.resolve(config.runsDirectory),
  });
  for (const leftover of seen.leftovers) stderr(`not cleaned up: ${leftover}; try \`harness recover\`\n`);
  return { exitCode: judgement.exitCode, runDirectory, report: input };
}
