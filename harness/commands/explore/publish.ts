/** Judges an exploration and stores it as a run, so that all reporters, `harness report` and `serve` know it. */

import { writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { endings } from '../../../checkers/endings/index.ts';
import { composeVerdict } from '../../../checkers/index.ts';
import type { Exploration } from '../../../core/evidence/exploration.ts';
import { noEvidence } from '../../../core/evidence/run.ts';
import { type ReportInput, runReporters } from '../../../reports/index.ts';
import { exitCodeForVerdict, exitCodes, worstExitCode } from '../../config/index.ts';
import { knownFileOf, readKnown, withoutKnown } from '../../rulings/index.ts';
import {
  checkLimits,
  countOperations,
  type Identity,
  identify,
  maskedResults,
  type RunIo,
  type RunResult,
  runFiles,
  secretsOf,
  versioned,
  writeReports,
} from '../../runs/index.ts';
import { verdictOfRecheck } from '../../trials/index.ts';

export async function publish(
  run: Identity,
  exploration: Exploration,
  io: RunIo,
  leftovers: readonly string[] = [],
): Promise<RunResult> {
  writeFileSync(path.join(run.directory, runFiles.history), '');
  const { trials, shards } = exploration;
  const isIdle = !trials.some(({ status }) => status === 'made') && shards?.made.length === shards?.of;
  if (isIdle && run.config.allowUnknown)
    io.stderr(
      'warning: no trial was run, so nothing was checked; the exit code is 0 only because of --allow-unknown\n',
    );
  return writeReports(run, await resultsOf(run, exploration, leftovers), io, leftovers);
}

/** For people and `--since`. The run doesn't count as finished. */
export async function publishSoFar(run: Identity, exploration: Exploration, io: RunIo): Promise<void> {
  const { config, registry, directory: runDirectory, secrets = secretsOf(config) } = run;
  const doubt = `it is under way, or was killed; then continue with: harness explore --resume ${runDirectory}`;
  const soFar = { ...exploration, doubts: [doubt, ...exploration.doubts], needs: [] };
  const input = maskedResults(await resultsOf(run, soFar, []), secrets);
  const stored = versioned({ ...input.evidence.exploration });
  await writeFile(path.join(runDirectory, runFiles.exploration), `${JSON.stringify(stored)}\n`);
  const pages = config.reporters.filter((name) => name === 'html' || name === 'markdown');
  const { colour, stdout, stderr } = io;
  await runReporters(registry.reporters, pages, input, { runDirectory, colour, stdout, stderr });
}

async function resultsOf(run: Identity, found: Exploration, leftovers: readonly string[]): Promise<ReportInput> {
  const { config } = run;
  const exploration = readKnown(knownFileOf(found.acceptFile)).mark(found);
  const evidence = { ...noEvidence, workload: config.workload, exploration };
  const verdict = await composeVerdict(evidence, [endings], checkLimits);
  const ofNew = await composeVerdict({ ...evidence, exploration: withoutKnown(exploration) }, [endings], checkLimits);
  const exitCode = worstExitCode([
    exitCodeForVerdict(verdictOfRecheck(exploration) ?? ofNew.verdict, config),
    ...leftovers.map(() => exitCodes.leftovers.code),
  ]);
  const summary = {
    ...identify(run),
    stats: countOperations([], 0, 0),
    thresholds: [],
    remarks: exploration.notices,
    exitCode,
  };
  return { verdict, evidence, run: summary };
}
