/**
 * Writes a finished run to its directory, beside the files that were written during the run, and reads all of them
 * back. `harness report` needs only these files to report a run again.
 */

import { existsSync } from 'node:fs';
import { readFile, realpath, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { z } from 'zod';
import type {
  FaultRecord,
  LogRecord,
  RunControl,
  RunEvidence,
  RunOutline,
  SignalSample,
  TrafficRecord,
} from '../../../core/evidence/index.ts';
import { type RunVerdict, readHistory, readJsonLines } from '../../../core/history/index.ts';
import type { Secrets } from '../../../core/secrets/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { SchedulePlan } from '../../../nemesis/index.ts';
import type { ReportInput, RunSummary } from '../../../reports/index.ts';
import { isTargetFile, type ResolvedConfig, resolvedConfigSchema, UsageError } from '../../config/index.ts';
import { compose, type Target } from '../../system/index.ts';
import { readSignals } from '../gather/signals.ts';
import { readTraffic } from '../gather/traffic.ts';
import { versioned } from '../migrations/format.ts';
import { firstSettingsIn, migrationOf, readEffects, readExploration, settingsIn } from '../migrations/index.ts';
import { withDefinitions } from '../own-definitions.ts';
import type { Registry } from '../registry.ts';
import { maskedResults, secretsOf } from '../secrets.ts';
import { findLargeFile, isLongRun, runFiles } from './files.ts';
import { locatedConfig, type StoredConfig, storedConfig } from './project-paths.ts';
import { readSchedule } from './schedule-file.ts';
import { maskedSettings, readOriginals, realSettings } from './unmasked.ts';

export interface FinishedRun {
  readonly config: ResolvedConfig;
  readonly report: ReportInput;
}

type EvidenceHeader = Omit<RunEvidence, 'history' | 'traffic' | 'signals' | 'logs' | 'faults'> & {
  readonly controlBug?: string;
};

/** The part of `run.json` that is validated. The rest is trusted, because `saveRun` wrote it. */
const runHeader = z.object({
  config: resolvedConfigSchema,
  workingDirectory: z.string(),
  summary: z.looseObject({ stats: z.looseObject({}) }),
  evidence: z.looseObject({}),
});

/** Writes the files that need the results of the whole run. `report` is masked already, by `secrets`. */
export async function saveRun({ config, report }: FinishedRun, secrets = secretsOf(config)): Promise<void> {
  const { verdict, run, evidence } = report;
  const { windows, nodes, replicas, attached, target, workload, initial, nemeses, recovery, cpu, revision } = evidence;
  const ifAny = defined({ attached, target, initial, recovery, cpu, revision, controlBug: evidence.control?.bug });
  const header: EvidenceHeader = { windows, nodes, replicas, workload, nemeses, ...ifAny };
  const file = (name: string) => path.join(run.runDirectory, name);
  await writeFile(file(runFiles.faults), asJson(evidence.faults));
  await writeFile(file(runFiles.verdict), asJson(verdict));
  // Indentation would double the size of a large final state.
  if (evidence.ledger !== undefined)
    await writeFile(file(runFiles.ledger), asJson(evidence.ledger, isLongRun(config) ? 0 : 2));
  for (const part of ['journeys', 'linkLoad', 'coverage', 'parts'] as const)
    if (evidence[part] !== undefined) await writeFile(file(runFiles[part]), asJson(evidence[part], 0));
  for (const part of ['effects', 'exploration'] as const)
    if (evidence[part] !== undefined) await writeFile(file(runFiles[part]), asJson(versioned(evidence[part]), 0));
  await writeFile(file(runFiles.events), evidence.logs.map((record) => `${JSON.stringify(record)}\n`).join(''));
  const settings = maskedSettings(run.runDirectory, storedConfig(config, run.runDirectory), secrets);
  // Must be written last: this file marks the run as finished.
  await writeFile(file(runFiles.run), asJson(versioned({ ...settings, summary: run, evidence: header })));
}

function asJson(value: unknown, indent = 2): string {
  return `${JSON.stringify(value, undefined, indent)}\n`;
}

/**
 * Reads a finished run, also through a link such as `runs/latest`. Throws a `UsageError` when there is none, or one of
 * an unknown format. Its secrets stay masked, except for those in the traffic that `secrets` can reveal.
 */
export async function readRun(
  given: string,
  registry: Pick<Registry, 'checkers' | 'conventions'>,
  secrets?: Secrets,
): Promise<FinishedRun> {
  const directory = await finishedRunDirectory(given);
  const file = (name: string) => path.join(directory, name);
  return unlessUnreadable(directory, async () => {
    const json = await readJson(file(runFiles.run));
    const migration = migrationOf(json, directory);
    const { summary, evidence, ...stored } = runHeader.parse(migration.settings(json, directory));
    const config = locatedConfig(stored, directory);
    const { controlBug: bug, ...header } = evidence as unknown as EvidenceHeader;
    const complete = (record: TrafficRecord): TrafficRecord => migration.request(record, registry.conventions);
    const recordsIn = async (folder: string, run: RunOutline, secrets?: Secrets): Promise<Omit<RunControl, 'bug'>> => {
      const traffic = findLargeFile(folder, runFiles.traffic);
      return {
        traffic: traffic === undefined ? [] : await readTraffic(traffic, registry, run, { complete, secrets }),
        faults: (await readJson(path.join(folder, runFiles.faults))) as readonly FaultRecord[],
      };
    };
    const control = bug && { bug, ...(await recordsIn(file(runFiles.control), { nodes: [] })) };
    const lines = async <T>(name: string) =>
      existsSync(file(name)) ? (await readJsonLines(file(name), (value) => value as T)).values : [];
    const optional = async (part: 'ledger' | 'journeys' | 'linkLoad' | 'coverage' | 'parts'): Promise<object> =>
      existsSync(file(runFiles[part])) ? { [part]: await readJson(file(runFiles[part])) } : {};
    return {
      config,
      report: {
        verdict: (await readJson(file(runFiles.verdict))) as RunVerdict,
        // The run may have been moved, so the directory in its summary may be wrong.
        run: { ...(summary as unknown as RunSummary), runDirectory: directory },
        evidence: migration.evidence({
          ...header,
          history: (await readHistory(file(runFiles.history))).operations,
          ...(await recordsIn(directory, header, secrets)),
          signals: await readStoredSignals(directory),
          logs: await lines<LogRecord>(runFiles.events),
          ...(await optional('ledger')),
          ...(await optional('journeys')),
          ...(await optional('linkLoad')),
          ...(await optional('coverage')),
          ...(await optional('parts')),
          ...defined({ effects: readEffects(directory), exploration: readExploration(directory) }),
          ...(control && { control }),
        }),
      },
    };
  });
}

/** Reports quote the logs of the nodes, which are not masked. */
export function forReports(run: FinishedRun): FinishedRun {
  return { ...run, report: maskedResults(run.report, secretsOfStored(run)) };
}

export function secretsOfStored({ config, report }: FinishedRun): Secrets {
  const { project } = (report.evidence.target ?? {}) as Pick<Partial<Target>, 'project'>;
  return secretsOf(config, servicesIn(project), readOriginals(report.run.runDirectory));
}

/** Without running the target's own code. Its files may have changed since the run, or be on another machine. */
function servicesIn(project: Target['project']): Partial<Target> {
  try {
    const { services } = compose(project?.files ?? [], defined({ profiles: project?.profiles }));
    return { ...defined({ project }), services: () => services({}) };
  } catch {
    return {};
  }
}

/** A finished run without its evidence: its settings, its planned faults and its results. */
export interface RunSetup {
  readonly directory: string;
  readonly config: ResolvedConfig;
  /** With what the run's own files define. */
  readonly registry: Registry;
  readonly plan: SchedulePlan;
  readonly verdict: RunVerdict;
  readonly faults: readonly FaultRecord[];
}

/** Returns the files that replace those which a stored run names. */
export type FilesInstead = (stored: StoredConfig, directory: string) => Partial<Pick<ResolvedConfig, 'target' | 'use'>>;

/** Throws like `readRun`, and if one of the files that the run names is missing. */
export async function readRunSetup(
  given: string,
  packaged: Registry,
  filesInstead: FilesInstead = () => ({}),
): Promise<RunSetup> {
  const directory = await finishedRunDirectory(given);
  const file = (name: string) => path.join(directory, name);
  if (existsSync(file(runFiles.exploration))) {
    const advice = 'the command that its report shows for each ending';
    throw new UsageError({
      code: 'run-unreadable',
      happened: `${given} is an exploration, which has no schedule`,
      advice,
    });
  }
  return unlessUnreadable(directory, async () => {
    const stored = realSettings(directory, runHeader.parse(settingsIn(await readJson(file(runFiles.run)), directory)));
    const instead = filesInstead(stored, directory);
    // They have chosen its faults, which its schedule now lists.
    const { shard, changed, since, recheck, ...whole } = stored.config;
    const config = locatedConfig({ ...stored, config: { ...whole, ...instead } }, directory);
    refuseMissingFiles(config, instead);
    const registry = await withDefinitions(packaged, config);
    return {
      directory,
      config,
      registry,
      plan: readSchedule(file(runFiles.schedule), registry).plan,
      verdict: (await readJson(file(runFiles.verdict))) as RunVerdict,
      faults: (await readJson(file(runFiles.faults))) as readonly FaultRecord[],
    };
  });
}

/** With its real secrets, to continue a run that may never have finished. Throws like `readRunSetup`. */
export async function readStoredConfig(directory: string, filesInstead: FilesInstead): Promise<ResolvedConfig> {
  return unlessUnreadable(directory, async () => {
    const settings = firstSettingsIn(directory) ?? (await finishedRunDirectory(directory));
    const stored = realSettings(directory, runHeader.pick({ config: true, workingDirectory: true }).parse(settings));
    const instead = filesInstead(stored, directory);
    const config = locatedConfig({ ...stored, config: { ...stored.config, ...instead } }, directory);
    refuseMissingFiles(config, instead);
    return config;
  });
}

/** A mistake in a file that was given instead is reported when it is loaded. */
function refuseMissingFiles({ target, use = [] }: ResolvedConfig, instead: Partial<ResolvedConfig>): void {
  const files = { target: isTargetFile(target) ? [target] : [], use };
  for (const flag of ['target', 'use'] as const) {
    const missing = flag in instead ? undefined : files[flag].find((file) => !existsSync(file));
    if (missing === undefined) continue;
    throw new UsageError({
      code: 'run-unreadable',
      happened: `the run was made with --${flag} ${path.basename(missing)}, but there is no ${missing}`,
      expected: 'a working directory that is the same place in the project as that of the run',
      advice: `harness replay with --${flag} and the path that the file has now`,
    });
  }
}

async function finishedRunDirectory(given: string): Promise<string> {
  const directory = existsSync(given) ? await realpath(given) : given;
  if (existsSync(path.join(directory, runFiles.run))) return directory;
  throw new UsageError({
    code: 'run-not-found',
    happened: `${directory} holds no finished run`,
    expected: `a directory with ${runFiles.run} and ${runFiles.verdict}, such as runs/latest`,
  });
}

async function unlessUnreadable<T>(directory: string, read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (cause) {
    if (cause instanceof UsageError) throw cause;
    const { code, path: file } = cause as NodeJS.ErrnoException;
    const reason =
      cause instanceof z.ZodError
        ? z.prettifyError(cause).split('\n')[0]
        : code === 'ENOENT' && file !== undefined
          ? `${path.relative(directory, file)} is missing`
          : messageOf(cause);
    throw new UsageError(
      {
        code: 'run-unreadable',
        happened: `the run in ${directory} cannot be read: ${reason ?? ''}`,
        expected: 'the files of a finished run',
      },
      { cause },
    );
  }
}

export async function readStoredSignals(directory: string): Promise<readonly SignalSample[]> {
  const file = findLargeFile(directory, runFiles.signals);
  return file === undefined ? [] : readSignals(file);
}

async function readJson(file: string): Promise<unknown> {
  return JSON.parse(await readFile(file, 'utf8')) as unknown;
}
