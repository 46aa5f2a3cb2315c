/** Makes a new run of the logs of stored explorations. */
import { maxOf } from '../../../core/util/extremes.ts';
import { nsOf } from '../../../core/util/nanoseconds.ts';
import { commandFor, publish } from '../../commands/explore/index.ts';
import type { ResolvedConfig } from '../../config/index.ts';
import { carryOverSettings, createRunDirectory, type FinishedRun, startRunClock } from '../../runs/index.ts';
import { explorationOf, type Journal, type Log, openJournal, readJournal } from '../../trials/index.ts';
import type { RegistryContext } from '../command.ts';

/** `gaps`: the shards that are missing or doubled, as clauses. Resolves with the exit code. */
export async function mergeExplorations(
  shards: readonly FinishedRun[],
  { changed, gaps }: { readonly changed: Partial<ResolvedConfig>; readonly gaps: readonly string[] },
  context: RegistryContext,
): Promise<number> {
  const journals = await Promise.all(shards.map(({ report }) => readJournal(report.run.runDirectory)));
  const first = journals[0] as Journal;
  const config = { ...first.config, ...changed };
  const options = { ...first.options, shard: undefined };
  const choice = { only: options.only, skip: options.skip };
  const log: Log = [...journals.flatMap((one) => one.log), { is: 'joined', atMs: 0, choice, gaps }];
  const durationMs = maxOf(shards.map(({ report }) => report.run.durationMs));
  const workload = shards[0]?.report.run.workload ?? config.workload;
  return publishAgain({ config, options, log }, { durationMs, workload }, context);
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
