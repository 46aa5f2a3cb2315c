/** `harness report` of shards: are they of one plan, and are all there? The result is a new run. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { type ResolvedConfig, UsageError } from '../config/index.ts';
import { type FinishedRun, readRun } from '../runs/index.ts';
import { readJournal } from '../trials/index.ts';
import type { RegistryContext } from './command.ts';
import { mergeExplorations } from './explore/publish.ts';

interface Shard {
  readonly shard: ResolvedConfig['shard'];
  /** The settings that decide which trials there are, and how they are judged. */
  readonly plan: unknown;
  /** One that was made outside a repository has none. */
  readonly commit: string | undefined;
}

export const isShard = async ({ config, report: { evidence, run } }: FinishedRun): Promise<boolean> =>
  config.shard !== undefined ||
  (evidence.exploration?.shards !== undefined && (await readJournal(run.runDirectory)).options.shard !== undefined);

export async function mergeShards(
  given: readonly string[],
  output: Partial<ResolvedConfig>,
  context: RegistryContext,
): Promise<number> {
  const { registry, io } = context;
  // `runs/latest` is about to lead elsewhere.
  const directories = given.map((run) => (existsSync(run) ? realpathSync(run) : run));
  const runs = await Promise.all(directories.map((run) => readRun(run, registry)));
  const isOfTest = runs.some(({ config }) => config.shard !== undefined);
  const shards = await Promise.all(runs.map(isOfTest ? shardOfTest : shardOfExploration));
  const noShards = (why: string, expected: string): UsageError => {
    const happened = `these runs are not shards of one ${isOfTest ? 'plan' : 'exploration'}: ${why}`;
    return new UsageError({ code: 'conflicting-settings', happened, expected });
  };
  if (shards.some(({ plan }) => !isDeepStrictEqual(plan, shards[0]?.plan)))
    throw noShards('they were planned differently', 'the same target, options and number of shards');
  const commits = [...new Set(shards.flatMap(({ commit }) => commit ?? []))];
  if (commits.length > 1)
    throw noShards(
      `they are of the commits ${commits.map((one) => one.slice(0, 8)).join(' and ')}`,
      'shards of one commit',
    );
  const gaps = gapsIn(shards);
  // A job that was lost may have found something, so `--allow-unknown` doesn't cover it.
  const changed = { ...output, allowUnknown: gaps.length === 0 && runs.every(({ config }) => config.allowUnknown) };
  if (!isOfTest) return mergeExplorations(runs, { changed, gaps }, context);
  if (!runs.some(({ report }) => report.evidence.effects?.judged))
    throw noShards('none of them has made trials', 'runs with a plan of faults; their own reports say what went wrong');
  const inOrder = runs.toSorted((a, b) => (a.config.shard?.index ?? 0) - (b.config.shard?.index ?? 0));
  const parts = await import('../commands/test/parts/index.ts');
  return (await parts.mergeShards(inOrder, { changed, gaps }, registry, io)).exitCode;
}

async function shardOfTest({ config, report }: FinishedRun): Promise<Shard> {
  const { target, targetOptions, bug, horizonMs, command, workload, nemeses, only, skip, shard, changed, scale } =
    config;
  const ofSystem = [path.basename(target), targetOptions, bug, horizonMs, scale];
  const ofJudging = [config.checkers, config.ages, path.basename(config.acceptFile ?? '')];
  const plan = [ofSystem, ofJudging, command, workload, nemeses, only, skip, shard?.of, changed];
  return { shard, plan, commit: report.evidence.effects?.judged?.commit };
}

async function shardOfExploration({ report }: FinishedRun): Promise<Shard> {
  const { config, options } = await readJournal(report.run.runDirectory);
  const { target, targetOptions, bug, horizonMs } = config;
  const { command, only, skip, shard, changed, compareLibraries, crashPoints, killStores } = options;
  const switches = [compareLibraries, crashPoints, killStores].map(Boolean);
  const plan = [
    path.basename(target),
    targetOptions,
    bug,
    horizonMs,
    command,
    only,
    skip,
    shard?.of,
    changed,
    switches,
  ];
  return { shard, plan, commit: report.evidence.exploration?.commit };
}

/** The trials alone don't show every gap: a shard may have only races, which are not required. */
function gapsIn(shards: readonly Shard[]): readonly string[] {
  const of = shards[0]?.shard?.of ?? 0;
  return Array.from({ length: of }, (_, at) => at + 1).flatMap((index) => {
    const { length } = shards.filter(({ shard }) => shard?.index === index);
    return length === 1 ? [] : `there is ${length === 0 ? 'no' : 'more than one'} run of shard ${index}/${of}`;
  });
}
