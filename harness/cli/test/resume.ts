/** `--resume`: the settings of a run that is continued, or of a further lane. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import type { Wishes } from '../../commands/test/index.ts';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import type { LanePlace } from '../../plan/index.ts';
import { mayHavePlan, readStoredConfig, runFiles, withDefinitions } from '../../runs/index.ts';
import { journalIn } from '../../trials/index.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { outputOf, refuseFlagsBut } from '../findings/flags.ts';
import { lanesWanted } from '../lanes/command.ts';
import { budgetMsIn } from '../system/options.ts';
import { rediscover } from '../system/rediscover.ts';

interface Lane {
  readonly lane: LanePlace;
  readonly claims: string;
}

const refusal = (happened: string, advice: string): UsageError =>
  new UsageError({ code: 'conflicting-settings', happened, advice });

export async function resumedIn(
  args: Arguments,
  context: RegistryContext,
): Promise<{ readonly config: ResolvedConfig; readonly wishes: Wishes }> {
  const { workingDirectory, registry } = context;
  refuseFlagsBut(['budget'], args, '--resume uses the settings of its run');
  const given = path.resolve(workingDirectory, String(args['resume']));
  // `runs/latest` is about to lead elsewhere.
  const directory = existsSync(given) ? realpathSync(given) : given;
  // A lane's own run lies two folders below.
  const ofLane = ['.', '../..'].map((up) => path.join(directory, up, runFiles.lane)).find((file) => existsSync(file));
  if (ofLane !== undefined) {
    const { lane, claims } = JSON.parse(readFileSync(ofLane, 'utf8')) as Lane;
    if (!existsSync(claims) || path.dirname(ofLane) !== directory)
      throw refusal(`${given} is only one lane of a run`, `--resume ${path.dirname(claims)}`);
    return { config: await readStoredConfig(directory, () => ({})), wishes: { lane, claims, beganAt: lane.beganAt } };
  }
  const stored = await readStoredConfig(directory, (one, run) =>
    rediscover(one, run, workingDirectory, one.config.runsDirectory),
  );
  if (stored.changed !== undefined)
    throw refusal(
      "a run with --changed can't be resumed, since its trials may be of older code",
      'run it again, with a larger --budget if that was used up',
    );
  const { workloads, nemeses } = await withDefinitions(registry, stored);
  const hasCustomers = stored.command ?? workloads.find(({ name }) => name === stored.workload)?.journeys;
  if (!mayHavePlan(stored, { workloads, nemeses }) || (!hasCustomers && journalIn(directory) === undefined))
    throw refusal("a load can't be continued, only the trials of a command or of journeys", `harness replay ${given}`);
  // The run of `since` has given only the order, and may be gone.
  const { budgetMs, since, ...lasting } = stored;
  // A budget was for that run alone. But an exploration has further trials for it, whose findings must come again.
  const own = defined({ budgetMs: budgetMsIn(args) ?? (stored.isExploration && budgetMs), lanes: lanesWanted(args) });
  const config = { ...lasting, ...own, ...(await outputOf(args, context)), repeat: 1 };
  return { config, wishes: { resumed: directory } };
}
