/** `harness test --resume`: the settings of a run that is continued, or of a further lane. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import type { Wishes } from '../../commands/test/index.ts';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import { mayHavePlan, readStoredConfig, runFiles, withDefinitions } from '../../runs/index.ts';
import { readJournal } from '../../trials/index.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { configOf } from '../config-of.ts';
import { outputFlags, refuseFlagsBut } from '../findings/flags.ts';
import { lanesWanted } from '../lanes/command.ts';
import { budgetMsIn } from '../system/options.ts';
import { rediscover } from '../system/rediscover.ts';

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
  if (existsSync(path.join(directory, runFiles.trials))) {
    const { config, options } = await readJournal(directory, 'resumed');
    const { lane, claims = '' } = options;
    if (lane === undefined) throw refusal(`${given} is an exploration`, `harness explore --resume ${given}`);
    if (!existsSync(claims))
      throw refusal(`${given} is only one lane of a run`, `harness test --resume ${path.dirname(claims)}`);
    return { config, wishes: { lane, claims, beganAt: lane.beganAt } };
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
  if (
    !mayHavePlan(stored, { workloads, nemeses }) ||
    (!hasCustomers && !existsSync(path.join(directory, runFiles.attempts)))
  )
    throw refusal("a load can't be continued, only the trials of a command or of journeys", `harness replay ${given}`);
  const output = Object.fromEntries(outputFlags.map((flag) => [flag, args[flag]]));
  const { quiet, verbose, json, reporters } = await configOf(output, context);
  // A budget was for that run alone. The run of `since` has given only the order, and may be gone.
  const { budgetMs: _, since, ...lasting } = stored;
  const own = defined({ budgetMs: budgetMsIn(args), lanes: lanesWanted(args) });
  const config = { ...lasting, ...own, quiet, verbose, json, reporters, repeat: 1 };
  return { config, wishes: { resumed: directory } };
}
