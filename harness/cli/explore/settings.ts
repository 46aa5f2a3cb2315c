/** Turns the arguments of `harness explore` into what an exploration is told. */

import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import { type ExploreOptions, type ExploreSettings, readRulings, usualAcceptFile } from '../../baseline/index.ts';
import { defaults, durationSyntax, flagOf, parseDurationMs, UsageError } from '../../config/index.ts';
import { explorationOf, heldIn, readJournal, whyOutdated } from '../../explore/index.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { configOf, settingsIn } from '../config-of.ts';
import { startOptionsIn } from '../find-application.ts';
import { code } from '../init/target-text.ts';
import { shardOf } from '../shard.ts';
import { writeTarget } from './write-target.ts';

const withResume = [
  '_',
  '$0',
  'resume',
  'budget',
  'lanes',
  'quiet',
  'verbose',
  'json',
  'reporter',
  'add-reporter',
  'repeat',
];

const listOf = (given: unknown): string[] => [given ?? []].flat().map(String);
const wrong = (flag: string, given: unknown, expected: string): UsageError =>
  new UsageError({ code: 'invalid-value', happened: `--${flag} is ${JSON.stringify(given)}`, expected });

export async function exploreSettingsOf(args: Arguments, context: RegistryContext): Promise<ExploreSettings> {
  const budgetMs = args['budget'] === undefined ? undefined : parseDurationMs(String(args['budget']));
  if (budgetMs === undefined && args['budget'] !== undefined) throw wrong('budget', args['budget'], durationSyntax);
  const settings = { ...args, name: args['name'] ?? 'explore', nemesis: 'none', control: false };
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
  const made = hasNoTargetFile && {
    target: writeTarget(
      context.workingDirectory,
      runsDirectory,
      { ...ofCompose, ...ofStart },
      listOf(args['command']),
      { stripeWebhook, isAttached: attach !== undefined },
    ),
  };
  const given = await configOf({ ...settings, ...made }, context);
  if (args['resume'] !== undefined) {
    const extra = Object.keys(args).find((flag) => args[flag] !== undefined && !withResume.includes(flag));
    if (extra !== undefined)
      throw new UsageError({
        code: 'conflicting-settings',
        happened: `--resume goes on with the settings of its run, so it takes no ${extra === 'command' ? extra : `--${extra}`}`,
      });
    const directory = path.resolve(context.workingDirectory, String(args['resume']));
    const { config, options, log } = await readJournal(directory, 'resumed');
    if (options.claims !== undefined && !existsSync(options.claims))
      throw new UsageError({
        code: 'conflicting-settings',
        happened: `${directory} is only one lane of an exploration`,
        advice: `harness explore --resume ${path.dirname(options.claims)}`,
      });
    if (options.changed !== undefined && options.lane === undefined)
      throw new UsageError({
        code: 'conflicting-settings',
        happened: "a run with --changed can't be resumed, since its trials may be of older code",
        advice: 'run it again, with a larger --budget if that was used up',
      });
    const done = whyOutdated(explorationOf(log), readRulings(options.acceptFile)).length > 0 ? [] : heldIn(log);
    const { quiet, verbose, json, reporters } = given;
    const output = options.lane === undefined ? { quiet, verbose, json, reporters } : {};
    // The earlier run has given only the order, and may be gone.
    const since = options.since !== undefined && existsSync(options.since) ? options.since : undefined;
    return { config: { ...config, ...output }, options: { ...options, since, ...defined({ budgetMs }) }, done };
  }
  const command = args['command'] === undefined ? undefined : listOf(args['command']);
  if (command?.length === 0)
    throw new UsageError({
      code: 'invalid-arguments',
      happened: 'no command follows --',
      advice: 'harness explore -- ./place-order.sh',
    });
  const readBack = listOf(args['read-back']).join(' ') || undefined;
  if (readBack?.split(' ').some((one) => !one.startsWith('/')))
    throw wrong('read-back', readBack, "a path in single quotes, such as '/orders?key=$SEAMPROOF_ID'");
  if (readBack !== undefined && command === undefined)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--read-back is for a command as the journey',
      advice: "in a journey, write: await t.readBack('/orders')",
    });
  const test = args['test'] === undefined ? undefined : listOf(args['test']);
  if (test !== undefined && command === undefined)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--test is for a command as the journey',
      advice: "to choose among the journeys of a target: --only 'checkout:'",
    });
  // `runs/latest` is about to lead elsewhere.
  const earlier =
    args['since'] === undefined ? undefined : path.resolve(context.workingDirectory, String(args['since']));
  const since = earlier !== undefined && existsSync(earlier) ? realpathSync(earlier) : earlier;
  const acceptFile = String(args['accept-file'] ?? usualAcceptFile);
  if (acceptFile !== usualAcceptFile && !existsSync(acceptFile))
    throw wrong('accept-file', acceptFile, 'a file that exists');
  const options: ExploreOptions = {
    ...defined({
      command,
      test,
      readBack,
      budgetMs,
      shard: shardOf(args['shard']),
      reset: args['reset']?.toString(),
      since,
      changed: args['changed']?.toString(),
    }),
    hasNoTargetFile,
    ...ofCompose,
    ...ofStart,
    ...defined({ stripeWebhook }),
    acceptFile,
    only: listOf(args['only']),
    skip: listOf(args['skip']),
    ages: args['ageing'] !== false,
    ...(args['lines'] === false && { findsLines: false }),
    crashPoints: args['crash-points'] === true,
    killStores: args['kill-stores'] === true,
    compareLibraries: args['compare-libraries'] === true,
    allowWrites: args['allow-writes'] === true,
  };
  return { config: given, options, done: [] };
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
