/**
 * `--lanes`: whole copies of the system side by side, each explored by a process of its own, and `harness report` of
 * shards.
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import type { Exploration } from '../../../core/evidence/exploration.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { exitCodes, type ResolvedConfig, UsageError, worstExitCode } from '../../config/index.ts';
import { merged } from '../../explore/merge.ts';
import { leftOutByName, withPartsOfNames } from '../../explore/selection.ts';
import { type ExploreSettings, openJournal, readJournal } from '../../run/explore/journal.ts';
import { publish } from '../../run/explore/publish.ts';
import { commandFor } from '../../run/explore/repeat.ts';
import { runFiles } from '../../run/stored/files.ts';
import { createRunDirectory } from '../../run/stored/run-directory.ts';
import { readRun } from '../../run/stored/saved-run.ts';
import { type RunClock, startRunClock } from '../../run/time.ts';
import type { RegistryContext } from '../command.ts';

/** Each lane resumes an exploration that has not begun. Resolves with the exit code. */
export async function exploreInLanes(
  settings: ExploreSettings,
  lanes: number,
  context: RegistryContext,
): Promise<number> {
  const { config, options } = settings;
  const { io, environment } = context;
  if ((options.command ?? config.attach ?? config.basePort) !== undefined)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: 'a command as the journey, --attach and --base-port allow only one lane',
      advice: '--shard, in several jobs',
    });
  const whole = beginRun(settings);
  io.announceRunDirectory(whole.directory);
  const found = new AbortController();
  const folders = Array.from({ length: lanes }, (_, at) => path.join(whole.directory, `lane-${at + 1}`));
  const codes = await Promise.all(
    folders.map(async (folder, at) => {
      mkdirSync(folder);
      const own = { ...config, runsDirectory: folder, reporters: ['junit'], json: false };
      openJournal(folder, { ...settings, config: own, options: { ...options, lane: { index: at + 1, of: lanes } } });
      const main = fileURLToPath(new URL('../main.js', import.meta.url));
      const child = spawn(process.execPath, [main, 'explore', '--resume', folder], {
        stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
        env: environment,
      });
      for (const signal of [io.signal, found.signal]) signal.addEventListener('abort', () => child.kill('SIGTERM'));
      if (child.stderr !== null)
        createInterface(child.stderr).on('line', (line) => line && io.stderr(`lane ${at + 1}: ${line}\n`));
      const [code] = (await once(child, 'close')) as [number | null];
      if (code === exitCodes.invalid.code && config.failFast) found.abort();
      return code ?? exitCodes.internal.code;
    }),
  );
  const runs = folders.map((folder) => path.join(folder, 'latest'));
  if (!runs.every((run) => existsSync(path.join(run, runFiles.run))))
    throw new InfrastructureError(
      'deploy',
      `a lane ended without a verdict; their exit codes: ${codes.join(', ')}`,
      'its lines above say why',
    );
  return worstExitCode([
    await finish(settings, whole, runs, context),
    ...codes.filter((code) => code === exitCodes.leftovers.code),
  ]);
}

/** The result is a new run. */
export async function mergeShards(
  given: readonly string[],
  output: Partial<ResolvedConfig>,
  context: RegistryContext,
): Promise<number> {
  // `runs/latest` is about to lead elsewhere.
  const runs = given.map((run) => (existsSync(run) ? realpathSync(run) : run));
  const [first, ...others] = (await Promise.all(runs.map((run) => readJournal(run)))) as [
    ExploreSettings,
    ...ExploreSettings[],
  ];
  const identity = ({
    config: { target, targetOptions, bug },
    options: { command, only, skip, shard },
  }: ExploreSettings): unknown => [path.basename(target), targetOptions, bug, command, only, skip, shard?.of];
  if (others.some((other) => !isDeepStrictEqual(identity(other), identity(first))))
    throw new UsageError({
      code: 'conflicting-settings',
      happened: 'these runs are no shards of one exploration',
      expected: 'the same target, options and number of shards',
    });
  const settings = {
    config: { ...first.config, ...output },
    options: { ...first.options, shard: undefined },
    done: [],
  };
  return finish(settings, beginRun(settings), runs, context);
}

export interface Whole {
  readonly clock: RunClock;
  readonly directory: string;
  readonly journal: ReturnType<typeof openJournal>;
}

export function beginRun(settings: ExploreSettings): Whole {
  const clock = startRunClock();
  const directory = createRunDirectory(settings.config.runsDirectory, settings.config.name, clock.startedAtIso);
  return { clock, directory, journal: openJournal(directory, settings) };
}

async function finish(
  { config, options }: ExploreSettings,
  whole: Whole,
  runs: readonly string[],
  { io, registry }: RegistryContext,
): Promise<number> {
  const parts = await Promise.all(runs.map(async (run) => (await readRun(run, registry)).report.evidence.exploration));
  const chosen = withPartsOfNames(options, parts[0]?.trials ?? []);
  const exploration = merged(parts as [Exploration], (trial) => leftOutByName(trial, chosen) === undefined);
  for (const run of runs) for (const trial of (await readJournal(run)).done) whole.journal(trial);
  return (await publish({ ...whole, config, registry, again: commandFor(config, options) }, exploration, io)).exitCode;
}
