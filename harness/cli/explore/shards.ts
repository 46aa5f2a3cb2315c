/** `harness report` of the shards of an exploration. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { maxOf } from '../../../core/util/extremes.ts';
import { nsOf } from '../../../core/util/nanoseconds.ts';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import { commandFor, publish } from '../../explore/index.ts';
import { carryOverSettings, createRunDirectory, readRun, startRunClock } from '../../run/index.ts';
import { explorationOf, type Journal, type Log, openJournal, readJournal } from '../../scheduler/index.ts';
import type { RegistryContext } from '../command.ts';

export const isShard = async (run: string): Promise<boolean> => (await readJournal(run)).options.shard !== undefined;

/** The result is a new run. */
export async function mergeShards(
  given: readonly string[],
  output: Partial<ResolvedConfig>,
  context: RegistryContext,
): Promise<number> {
  // `runs/latest` is about to lead elsewhere.
  const runs = given.map((run) => (existsSync(run) ? realpathSync(run) : run));
  const journals = await Promise.all(runs.map((run) => readJournal(run)));
  const [first, ...others] = journals as [Journal, ...Journal[]];
  const stored = await Promise.all(runs.map(async (run) => (await readRun(run, context.registry)).report));
  if (others.some((other) => !isDeepStrictEqual(planOf(other), planOf(first))))
    throw noShards('they were planned differently', 'the same target, options and number of shards');
  // A shard that was made outside a repository has none.
  const commits = [...new Set(stored.flatMap(({ evidence }) => evidence.exploration?.commit ?? []))];
  if (commits.length > 1)
    throw noShards(
      `they are of the commits ${commits.map((one) => one.slice(0, 8)).join(' and ')}`,
      'shards of one commit',
    );
  const gaps = gapsIn(journals);
  // A job that was lost may have found something, so `--allow-unknown` doesn't cover it.
  const allowUnknown = gaps.length === 0 && journals.every((one) => one.config.allowUnknown);
  const config = { ...first.config, ...output, allowUnknown };
  const options = { ...first.options, shard: undefined };
  const choice = { only: options.only, skip: options.skip };
  const log: Log = [...journals.flatMap((one) => one.log), { is: 'joined', atMs: 0, choice, gaps }];
  const durationMs = maxOf(stored.map(({ run }) => run.durationMs));
  const workload = stored[0]?.run.workload ?? config.workload;
  return publishAgain({ config, options, log }, { durationMs, workload }, context);
}

/** The settings that decide which trials there are, and how they are judged. */
function planOf({ config, options }: Journal): unknown {
  const { target, targetOptions, bug, horizonMs } = config;
  const { command, only, skip, shard, changed, compareLibraries, crashPoints, killStores } = options;
  const switches = [compareLibraries, crashPoints, killStores].map(Boolean);
  return [path.basename(target), targetOptions, bug, horizonMs, command, only, skip, shard?.of, changed, switches];
}

const noShards = (why: string, expected: string): UsageError =>
  new UsageError({
    code: 'conflicting-settings',
    happened: `these runs are not shards of one exploration: ${why}`,
    expected,
  });

/** The trials alone don't show every gap: a shard may have only races, which are not required. */
function gapsIn(journals: readonly Journal[]): readonly string[] {
  const of = journals[0]?.options.shard?.of ?? 0;
  return Array.from({ length: of }, (_, at) => at + 1).flatMap((index) => {
    const { length } = journals.filter(({ options }) => options.shard?.index === index);
    return length === 1 ? [] : `there is ${length === 0 ? 'no' : 'more than one'} run of shard ${index}/${of}`;
  });
}

/** Stores a log as a new run that runs no trial. `earlier` has made them. Resolves with the exit code. */
export async function publishAgain(
  { config, options, log }: Journal,
  earlier: { readonly durationMs: number; readonly workload: string; readonly settingsFrom?: string },
  { io, registry }: RegistryContext,
): Promise<number> {
  const { durationMs, workload, settingsFrom } = earlier;
  const clock = { ...startRunClock(), now: () => nsOf(durationMs) };
  const directory = createRunDirectory(config.runsDirectory, config.name, clock.startedAtIso);
  openJournal(directory, { config, options })(log);
  if (settingsFrom !== undefined) carryOverSettings(settingsFrom, directory, { acceptFile: options.acceptFile });
  // The settings have only the default: an exploration names its workload after its journeys.
  const run = { clock, directory, config: { ...config, workload }, registry, again: commandFor(config, options) };
  return (await publish(run, explorationOf(log), io)).exitCode;
}
