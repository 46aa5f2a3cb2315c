/** Judges an exploration and stores it as a run, so that all reporters, `harness report` and `serve` know it. */

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { endings } from '../../../../checkers/endings/index.ts';
import { composeVerdict } from '../../../../checkers/index.ts';
import type { Exploration } from '../../../../core/evidence/exploration.ts';
import { noEvidence } from '../../../../core/evidence/run.ts';
import { exitCodeForVerdict, exitCodes, worstExitCode } from '../../../config/index.ts';
import type { RunIo } from '../../io.ts';
import { checkLimits } from '../../judge/index.ts';
import { type RunResult, writeReports } from '../../judge/report.ts';
import { countOperations, type Identity, identify } from '../../judge/summary.ts';
import { runFiles } from '../../stored/files.ts';

export async function publish(
  run: Identity,
  exploration: Exploration,
  io: RunIo,
  leftovers: readonly string[] = [],
): Promise<RunResult> {
  const { config, directory } = run;
  const evidence = { ...noEvidence, workload: config.workload, exploration };
  const verdict = await composeVerdict(evidence, [endings], checkLimits);
  const exitCode = worstExitCode([
    exitCodeForVerdict(verdict.verdict, config),
    ...leftovers.map(() => exitCodes.leftovers.code),
  ]);
  const summary = {
    ...identify(run),
    stats: countOperations([], 0, 0),
    thresholds: [],
    remarks: exploration.notices,
    exitCode,
  };
  writeFileSync(path.join(directory, runFiles.history), '');
  return writeReports(run, { verdict, evidence, run: summary }, io, leftovers);
}
