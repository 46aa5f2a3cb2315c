/** Chooses who the customers of a run are. */

import { digestOf, withoutPart } from '../../checkers/effects/index.ts';
import { defined } from '../../core/util/defined.ts';
import { UsageError } from '../config/index.ts';
import { type ExploreOptions, refuseImpossible } from '../plan/index.ts';
import { readRulings } from '../rulings/index.ts';
import { type PreparedRun, watchFirstContact } from '../runs/index.ts';
import { refuseUnfenced } from '../system/index.ts';
import { codeSource } from './code.ts';
import { commandSource, commandsIn, whatNames } from './command/index.ts';
import { scriptSource } from './script.ts';
import type { JourneySource } from './source.ts';

/** Throws a `UsageError` before anything starts. */
export async function sourceOf(prepared: PreparedRun, options: ExploreOptions): Promise<JourneySource> {
  const { config, target, workload } = prepared;
  const { scripts, journeys = [] } = workload;
  const ofWorkload = (): JourneySource => (scripts ? scriptSource(workload, scripts, target) : codeSource(journeys));
  const whole = config.command ? await sourceOfCommand(config.command, options, prepared) : ofWorkload();
  const chosen = chosenFrom(whole.journeys, options);
  const own = whole.areTests ? testsOfShard(chosen, whole.ruled ?? [], options) : undefined;
  refuseImpossible(options.only, own ?? chosen);
  return { ...whole, journeys: own ?? chosen, isOfShard: own !== undefined };
}

async function sourceOfCommand(
  argv: readonly string[],
  options: ExploreOptions,
  { target, config }: PreparedRun,
): Promise<JourneySource> {
  const { project } = target;
  const exposure = await refuseUnfenced(target, config, argv);
  // While the tests are listed, nothing of the run listens yet, and neither does anything at port 1.
  const unfenced = exposure?.variablesFor(new Map(exposure.published.map(({ port }) => [port, 1])));
  const commands = await commandsIn(argv, {
    ...options,
    test: config.test,
    listing: { folders: project?.application?.folders ?? [process.cwd()], unfenced },
  });
  const readBack = config.readBack?.split(' ') ?? [];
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
