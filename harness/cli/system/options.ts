/** Reads the flags of `flags.ts`, and the command after `--`. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import {
  type Discovery,
  defaults,
  durationSyntax,
  flagOf,
  parseDurationMs,
  type ResolvedConfig,
  UsageError,
} from '../../config/index.ts';
import { usualAcceptFile } from '../../rulings/index.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { configOf, settingsIn } from '../config-of.ts';
import { startOptionsIn } from '../find-application.ts';
import { code } from '../init/target-text.ts';
import { lanesWanted } from '../lanes/command.ts';
import { shardOf } from '../shard.ts';
import { writeTarget } from './write-target.ts';

export const listOf = (given: unknown): string[] => [given ?? []].flat().map(String);
export const wrong = (flag: string, given: unknown, expected: string): UsageError =>
  new UsageError({ code: 'invalid-value', happened: `--${flag} is ${JSON.stringify(given)}`, expected });

/** The configuration of a run, which may have a command. */
export async function testConfigOf(args: Arguments, context: RegistryContext): Promise<ResolvedConfig> {
  const journey = {
    ...journeyOptionsIn(args),
    ...planOptionsIn(args, context),
    ...(args['lines'] === false && { findsLines: false as const }),
    ...(args['ageing'] === false && { ages: false as const }),
    ...(args['allow-writes'] === true && { allowWrites: true as const }),
    ...(args['kill-stores'] === true && { killStores: true as const }),
    ...(args['crash-points'] === true && { crashPoints: true as const }),
    ...defined({ reset: args['reset']?.toString() }),
  };
  const { target, discovery } = await discoverSystem(args, context);
  return configOf({ ...args, ...defined({ target }) }, context, { ...journey, ...defined({ discovery }) });
}

export function budgetMsIn({ budget }: Arguments): number | undefined {
  const budgetMs = budget === undefined ? undefined : parseDurationMs(String(budget));
  if (budget !== undefined && budgetMs === undefined) throw wrong('budget', budget, durationSyntax);
  return budgetMs;
}

/** The run that `--since` names. `runs/latest` is about to lead elsewhere. */
function sinceIn(args: Arguments, { workingDirectory }: RegistryContext): string | undefined {
  const earlier = args['since'] === undefined ? undefined : path.resolve(workingDirectory, String(args['since']));
  return earlier !== undefined && existsSync(earlier) ? realpathSync(earlier) : earlier;
}

function planOptionsIn(
  args: Arguments,
  context: RegistryContext,
): Pick<ResolvedConfig, 'budgetMs' | 'only' | 'skip' | 'lanes' | 'shard' | 'changed' | 'since'> {
  const changed = args['changed']?.toString();
  if (changed === '') throw wrong('changed', '', 'a revision of git, such as origin/main');
  const [only, skip] = ['only', 'skip'].map((flag) => {
    const texts = listOf(args[flag]);
    if (texts.some((text) => text.trim() === ''))
      throw wrong(flag, '', "a part of a fault's name, such as 'INSERT orders'");
    return texts.length === 0 ? undefined : texts;
  });
  return defined({
    budgetMs: budgetMsIn(args),
    only,
    skip,
    lanes: lanesWanted(args),
    shard: shardOf(args['shard']),
    changed,
    since: sinceIn(args, context),
  });
}

function journeyOptionsIn(args: Arguments): {
  command?: string[];
  test?: string[];
  acceptFile?: string;
  invariants?: string;
  readBack?: string;
  compareLibraries?: true;
} {
  const command = args['command'] === undefined ? undefined : listOf(args['command']);
  if (command !== undefined && !command[0]?.trim())
    throw new UsageError({
      code: 'invalid-arguments',
      happened: 'no command follows --',
      advice: 'add the command of one customer, as in -- ./place-order.sh',
    });
  const test = args['test'] === undefined ? undefined : listOf(args['test']);
  if (test !== undefined && command === undefined)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--test is for a command as the journey',
      advice: 'to choose among the journeys of a target: --workload checkout',
    });
  const acceptFile = String(args['accept-file'] ?? usualAcceptFile);
  if (acceptFile !== usualAcceptFile && !existsSync(acceptFile))
    throw wrong('accept-file', acceptFile, 'a file that exists');
  const invariants = args['invariants']?.toString();
  if (invariants !== undefined && !existsSync(invariants)) throw wrong('invariants', invariants, 'a file that exists');
  const readBack = listOf(args['read-back']).join(' ') || undefined;
  if (readBack?.split(' ').some((one) => !one.startsWith('/')))
    throw wrong('read-back', readBack, "a path in single quotes, such as '/orders?key=$SEAMPROOF_ID'");
  if (readBack !== undefined && command === undefined)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--read-back is for a command as the journey',
      advice: "in a journey, write: await t.readBack('/orders')",
    });
  return {
    ...defined({ command, test, invariants, readBack }),
    ...(acceptFile !== usualAcceptFile && { acceptFile }),
    ...(args['compare-libraries'] === true && { compareLibraries: true }),
  };
}

/** For a command without a target file, generates one from the working directory. Otherwise the result is empty. */
async function discoverSystem(
  args: Arguments,
  context: RegistryContext,
): Promise<{ target?: string; discovery?: Discovery }> {
  const { target, attach, runsDirectory = defaults.runsDirectory } = await settingsIn(args, context);
  const hasNoTargetFile = args['command'] !== undefined && target === undefined;
  const ofCompose = composeOptionsIn(args, hasNoTargetFile);
  const ofStart = startOptionsIn(args);
  if (!hasNoTargetFile && Object.keys(ofStart).length > 0)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: `--${flagOf(Object.keys(ofStart)[0] ?? '')} is for a command without a target file`,
      advice: `add your test, as in -- npx playwright test; or in a target, write: ...application('.', ${code(ofStart)})`,
    });
  const stripeWebhook = args['stripe-webhook'] === undefined ? undefined : String(args['stripe-webhook']);
  if (!hasNoTargetFile && stripeWebhook !== undefined)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--stripe-webhook is for a command without a target file',
      advice: "in a target, write: stripeStandIn({ webhooks: { role: 'api', path: '/webhooks/stripe' } })",
    });
  if (!hasNoTargetFile) return {};
  context.onDiscovery?.();
  const options = { ...ofCompose, ...ofStart };
  return {
    target: writeTarget(context.workingDirectory, runsDirectory, options, listOf(args['command']), {
      stripeWebhook,
      isAttached: attach !== undefined,
    }),
    discovery: { ...options, ...defined({ stripeWebhook }) },
  };
}

function composeOptionsIn(args: Arguments, hasNoTargetFile: boolean): { without?: string[]; mountAsIs?: string[] } {
  const without = listOf(args['without']).flatMap((names) => names.split(','));
  const mountAsIs = listOf(args['mount-as-is']);
  // An empty path would stand for the whole project.
  if (mountAsIs.includes('')) throw wrong('mount-as-is', '', 'the source of a bind mount, such as ./models');
  const options = { ...(without.length > 0 && { without }), ...(mountAsIs.length > 0 && { mountAsIs }) };
  if (hasNoTargetFile || Object.keys(options).length === 0) return options;
  throw new UsageError({
    code: 'conflicting-settings',
    happened: `--${without.length > 0 ? 'without' : 'mount-as-is'} is for a command without a target file`,
    advice: `in the target, write: compose(file, ${code(options)})`,
  });
}
