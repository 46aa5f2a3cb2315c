/** Chooses what is explored. */

import { digestOf, withoutPart } from '../../checkers/effects/index.ts';
import { defined } from '../../core/util/defined.ts';
import { UsageError } from '../config/index.ts';
import type { ExploreOptions, ExploreSettings } from '../plan/index.ts';
import { readRulings } from '../rulings/index.ts';
import {
  learnFromCommands,
  type PreparedRun,
  prepare,
  type Registry,
  scriptedWorkloadOf,
  watchFirstContact,
  withDefinitions,
} from '../runs/index.ts';
import { findTarget, refuseUnfenced, type Target } from '../system/index.ts';
import { allJourneys } from '../workloads/index.ts';
import { codeSource } from './code.ts';
import { commandSource, commandsIn, whatNames } from './command/index.ts';
import { scriptSource } from './script.ts';
import type { JourneySource } from './source.ts';

/** Throws a `UsageError` before anything starts. */
export async function prepareSource(
  settings: ExploreSettings,
  packaged: Registry,
): Promise<{ prepared: PreparedRun; source: JourneySource }> {
  const { config, options } = settings;
  const whole = await sourceOf(settings, packaged);
  // Under a name that no definition can have.
  const workload = { ...whole.workload, name: '(explore)', journeys: [] };
  const registry = { ...packaged, workloads: [...packaged.workloads, workload] };
  const prepared = await prepare({ ...config, workload: workload.name }, registry);
  learnFromCommands(prepared.secrets, prepared.target, options.command);
  const chosen = chosenFrom(whole.journeys, options);
  const own = whole.areTests ? testsOfShard(chosen, whole.ruled ?? [], options) : undefined;
  const source = { ...whole, journeys: own ?? chosen, isOfShard: own !== undefined };
  return {
    source,
    prepared: {
      ...prepared,
      awaitsSilent: true,
      workload: whole.workload,
      config: { ...prepared.config, workload: whole.workload.name },
    },
  };
}

async function sourceOf({ config, options }: ExploreSettings, packaged: Registry): Promise<JourneySource> {
  const registry = await withDefinitions(packaged, config);
  const target = await findTarget(config.target, registry);
  if (options.command !== undefined) return sourceOfCommand(options.command, options, target, config);
  await refuseUnfenced(target, config);
  const workload = registry.workloads.find(({ name }) => name === allJourneys);
  if (workload?.journeys !== undefined) return codeSource(workload, workload.journeys);
  const scripted = scriptedWorkloadOf(target, registry);
  if (scripted?.scripts !== undefined) return scriptSource(scripted, scripted.scripts, target);
  throw new UsageError({
    code: 'unsupported-workload',
    happened: 'the target has no journey to explore',
    expected:
      'a journey that its file exports (docs/guides/journeys.md), a shop (docs/guides/orders.md), or a command: harness explore -- ./place-order.sh',
  });
}

export async function sourceOfCommand(
  argv: readonly string[],
  options: Pick<ExploreOptions, 'only' | 'acceptFile' | 'test' | 'readBack' | 'lane'>,
  target: Target,
  config: ExploreSettings['config'],
): Promise<JourneySource> {
  const { project } = target;
  const exposure = await refuseUnfenced(target, config, argv);
  // While the tests are listed, nothing of the run listens yet, and neither does anything at port 1.
  const unfenced = exposure?.variablesFor(new Map(exposure.published.map(({ port }) => [port, 1])));
  const commands = await commandsIn(argv, {
    ...options,
    listing: { folders: project?.application?.folders ?? [process.cwd()], unfenced },
  });
  const readBack = options.readBack?.split(' ') ?? [];
  const suite = commands[0]?.suite;
  const all = suite?.mayBeWhole ? [...commands, { name: suite.name, argv }] : commands;
  const journeys = commands.map(({ name }) => name);
  const { isIgnored } = readRulings(options.acceptFile);
  const checkContact = watchFirstContact(commands.length, (name) => isIgnored(`only-stores-of-${name}`));
  return {
    ...commandSource(all, readBack, checkContact, options.lane),
    ...defined({ suite }),
    journeys,
    areTests: commands.length > 1,
    ruled: journeys.filter((name) => whatNames([name], { only: [], acceptFile: options.acceptFile }) !== undefined),
  };
}

/** With fewer, the shards would be too unequal, so they share the trials and not the tests. */
const testsOfShardLeast = 2;

/**
 * By a digest of its name, so that no test is lost if the shards list them in different orders. Each shard has the
 * `ruled` ones too, or a known finding would come under another name there.
 */
export function testsOfShard(
  tests: readonly string[],
  ruled: readonly string[],
  { shard, only }: Pick<ExploreOptions, 'shard' | 'only'>,
): readonly string[] | undefined {
  // A shard whose tests lack what `--only` names couldn't tell that from a mistake in the flag.
  if (shard === undefined || only.length > 0) return undefined;
  const shares = Map.groupBy(tests, (name) => 1 + (Number.parseInt(digestOf(name), 16) % shard.of));
  const isEven = shares.size === shard.of && [...shares.values()].every(({ length }) => length >= testsOfShardLeast);
  return isEven ? tests.filter((name) => ruled.includes(name) || shares.get(shard.index)?.includes(name)) : undefined;
}

/** If every `--only` begins with a journey, the others need not even be learned. */
function chosenFrom(journeys: readonly string[], { only }: ExploreOptions): readonly string[] {
  const named = only.map((pattern) => /^([\w-]+):(?: |$)/.exec(withoutPart(pattern))?.[1]);
  const unknown = named.find((name) => name !== undefined && !journeys.includes(name));
  if (unknown !== undefined)
    throw new UsageError({
      code: 'unknown-name',
      happened: `there is no journey ${unknown}`,
      expected: `one of these: ${journeys.join(', ')}`,
    });
  return named.length === 0 || named.includes(undefined) ? journeys : journeys.filter((name) => named.includes(name));
}
