/** `harness report` of the shards of an exploration. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Exploration } from '../../../core/evidence/exploration.ts';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import { merged } from '../../explore/merge.ts';
import { leftOutByName, withPartsOfNames } from '../../explore/selection.ts';
import { type ExploreSettings, openJournal, readJournal } from '../../run/explore/journal.ts';
import { publish } from '../../run/explore/publish.ts';
import { commandFor } from '../../run/explore/repeat.ts';
import { createRunDirectory } from '../../run/stored/run-directory.ts';
import { readRun } from '../../run/stored/saved-run.ts';
import { type RunClock, startRunClock } from '../../run/time.ts';
import type { RegistryContext } from '../command.ts';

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
