/** `harness report` of shards: are they of one plan, and are all there? The result is a new run. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { judgedIn } from '../../core/evidence/run.ts';
import { type ResolvedConfig, UsageError } from '../config/index.ts';
import { type FinishedRun, readRun } from '../runs/index.ts';
import type { RegistryContext } from './command.ts';

interface Shard {
  readonly shard: ResolvedConfig['shard'];
  /** The settings that decide which trials there are, and how they are judged. */
  readonly plan: unknown;
  /** One that was made outside a repository has none. */
  readonly commit: string | undefined;
}

export async function mergeShards(
  given: readonly string[],
  output: Partial<ResolvedConfig>,
  context: RegistryContext,
): Promise<number> {
  const { registry, io } = context;
  // `runs/latest` is about to lead elsewhere.
  const directories = given.map((run) => (existsSync(run) ? realpathSync(run) : run));
  const runs = await Promise.all(directories.map((run) => readRun(run, registry)));
  const shards = runs.map(shardOf);
  const noShards = (why: string, expected: string): UsageError => {
    const happened = `these runs are not shards of one plan: ${why}`;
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
  if (!runs.some(({ report }) => judgedIn(report.evidence)))
    throw noShards('none of them has made trials', 'runs with a plan of faults; their own reports say what went wrong');
  const inOrder = runs.toSorted((a, b) => (a.config.shard?.index ?? 0) - (b.config.shard?.index ?? 0));
  const parts = await import('../commands/test/parts/index.ts');
  return (await parts.mergeShards(inOrder, { changed, gaps }, registry, io)).exitCode;
}

function shardOf({ config, report }: FinishedRun): Shard {
  const { target, targetOptions, bug, horizonMs, scale, shard, checkers, ages, acceptFile = '' } = config;
  const { command, workload, nemeses, isExploration, only, skip, changed, crashPoints, killStores } = config;
  const ofSystem = [path.basename(target), targetOptions, bug, horizonMs, scale];
  const ofJudging = [
    checkers,
    ages,
    path.basename(acceptFile),
    config.compareLibraries,
    path.basename(config.invariants ?? ''),
  ];
  const ofTrials = [command, workload, nemeses, isExploration, only, skip, shard?.of, changed, crashPoints, killStores];
  return { shard, plan: [ofSystem, ofJudging, ofTrials], commit: judgedIn(report.evidence)?.commit };
}

/** The trials alone don't show every gap: a shard may have only races, which are not required. */
function gapsIn(shards: readonly Shard[]): readonly string[] {
  const of = shards[0]?.shard?.of ?? 0;
  return Array.from({ length: of }, (_, at) => at + 1).flatMap((index) => {
    const { length } = shards.filter(({ shard }) => shard?.index === index);
    return length === 1 ? [] : `there is ${length === 0 ? 'no' : 'more than one'} run of shard ${index}/${of}`;
  });
}
