/**
 * Judges a run whose harness was killed, from what it had recorded. Such a run never read the final state, and its
 * files ended at different moments. So only the history counts, which is complete up to its last line: a violation in
 * it stays one, whatever followed. The verdict is never `valid`.
 */

import { existsSync, realpathSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { z } from 'zod';
import { composeVerdict } from '../../../checkers/index.ts';
import type { FaultRecord, RunEvidence } from '../../../core/evidence/index.ts';
import { nodesByName } from '../../../core/evidence/nodes-by-name.ts';
import { noEvidence } from '../../../core/evidence/run.ts';
import { type Operation, readHistory } from '../../../core/history/index.ts';
import { defined } from '../../../core/util/defined.ts';
import {
  exitCodeForVerdict,
  packageVersion,
  replayCommand,
  resolvedConfigSchema,
  targetName,
} from '../../config/index.ts';
import { readNodeLogs } from '../gather/node-logs.ts';
import { versioned } from '../migrations/format.ts';
import { settingsIn } from '../migrations/index.ts';
import type { PreparedRun } from '../prepare/index.ts';
import type { Registry } from '../registry.ts';
import { courseChecker } from '../remarks.ts';
import { runFiles } from '../stored/files.ts';
import { plainTarget } from '../stored/plain-target.ts';
import { locatedConfig, storedConfig } from '../stored/project-paths.ts';
import { type FinishedRun, forReports, readStoredSignals } from '../stored/saved-run.ts';
import { maskedSettings } from '../stored/unmasked.ts';
import { checkLimits } from './index.ts';
import { countOperations } from './summary.ts';

const beginning = z.object({
  config: resolvedConfigSchema,
  workingDirectory: z.string(),
  startedAtIso: z.string(),
  argv: z.array(z.string()),
  target: z.looseObject({}),
});

export function writeBeginning(
  directory: string,
  { config, target, secrets }: PreparedRun,
  startedAtIso: string,
): void {
  const { file: _, ...described } = target;
  const begun = {
    ...maskedSettings(directory, storedConfig(config, directory), secrets),
    startedAtIso,
    ...secrets.shown({ argv: process.argv.slice(2), target: plainTarget(described) }),
  };
  writeFileSync(path.join(directory, runFiles.begun), `${JSON.stringify(versioned(begun), undefined, 2)}\n`);
}

/** Did a run with a history begin here that never finished? It may also be still going. */
export function isCutOff(directory: string): boolean {
  const has = (name: string): boolean => existsSync(path.join(directory, name));
  return has(runFiles.begun) && !has(runFiles.run) && !has(runFiles.trials);
}

export async function judgeCutOff(directory: string, registry: Registry): Promise<FinishedRun> {
  const file = (name: string): string => path.join(directory, name);
  const { target, startedAtIso, argv, ...stored } = beginning.parse(
    settingsIn(JSON.parse(await readFile(file(runFiles.begun), 'utf8')), directory),
  );
  const config = locatedConfig(stored, realpathSync(directory));
  const workload = registry.workloads.find(({ name }) => name === config.workload);
  const { operations } = await readHistory(file(runFiles.history));
  const signals = await readStoredSignals(directory);
  const nemeses = config.nemeses.map(({ name }) => name);
  const evidence: RunEvidence = {
    ...noEvidence,
    history: operations.map((operation) =>
      withoutCertainty(operation, workload?.functions[operation.f]?.pure === true),
    ),
    signals,
    ...(await readNodeLogs(directory, { parseLog: () => undefined })),
    faults: nemeses.filter((name) => name !== 'none').map(unrecorded),
    nodes: nodesByName({ replicas: [], signals, traffic: [] }),
    ...(config.attach === undefined ? {} : { attached: true }),
    target,
    workload: config.workload,
    nemeses,
  };
  const remark = {
    text: 'the run never finished: the harness was killed, or is still at work. Only what clients saw is judged',
    preventsValid: true,
  };
  const verdict = await composeVerdict(evidence, [courseChecker([remark]), ...registry.checkers], checkLimits);
  const durationNs = operations.at(-1)?.time ?? 0;
  return forReports({
    config,
    report: {
      verdict,
      evidence,
      run: {
        name: config.name,
        startedAtIso,
        durationMs: durationNs / 1e6,
        seed: config.seed,
        argv,
        replayCommand: replayCommand(stored.config, registry.nemeses),
        versions: {
          seamproof: packageVersion(),
          node: process.version,
          platform: `${process.platform} ${process.arch}`,
        },
        runDirectory: directory,
        nemeses,
        workload: config.workload,
        target: targetName(config.target),
        ...defined({ bug: config.bug }),
        stats: countOperations(operations, durationNs, 0),
        thresholds: [],
        remarks: [remark.text],
        exitCode: exitCodeForVerdict(verdict.verdict, { allowUnknown: config.allowUnknown }),
      },
    },
  });
}

/**
 * A fault may have delivered a request once more after its sender had been refused, and the record of that may be
 * missing. So a refusal doesn't say that nothing happened. That a compare-and-set met another value is a result.
 */
function withoutCertainty(operation: Operation, isPure: boolean): Operation {
  return operation.type === 'fail' && !isPure && operation.error?.code !== 'cas-mismatch'
    ? { ...operation, type: 'info' }
    : operation;
}

/** Nothing is known of what the faults did. */
function unrecorded(nemesis: string, position: number): FaultRecord {
  return { id: `${nemesis}-${position + 1}`, nemesis, targets: [], startedAt: 0, proofs: [], facts: {} };
}
