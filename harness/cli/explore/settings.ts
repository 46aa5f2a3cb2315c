/** Turns the arguments of `harness explore` into what an exploration is told. */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import { UsageError } from '../../config/index.ts';
import type { ExploreOptions, ExploreSettings } from '../../plan/index.ts';
import { readRulings, usualAcceptFile } from '../../rulings/index.ts';
import { readJournal, stillHeldIn } from '../../trials/index.ts';
import type { Arguments, RegistryContext } from '../command.ts';
import { configOf } from '../config-of.ts';
import { refuseFlagsBut } from '../findings/flags.ts';
import { lanesWanted } from '../lanes/command.ts';
import { shardOf } from '../shard.ts';
import { budgetMsIn, discoverSystem, journeyOptionsIn, listOf, sinceIn } from '../system/options.ts';

export async function exploreSettingsOf(args: Arguments, context: RegistryContext): Promise<ExploreSettings> {
  const budgetMs = budgetMsIn(args);
  const settings = { ...args, name: args['name'] ?? 'explore', nemesis: 'none', control: false };
  const journey = journeyOptionsIn(args, 'explore');
  const { target, discovery } = await discoverSystem(args, context);
  const given = await configOf({ ...settings, ...defined({ target }) }, context);
  if (args['resume'] !== undefined) {
    refuseFlagsBut(['budget'], args, '--resume uses the settings of its run');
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
    const done = stillHeldIn(log, readRulings(options.acceptFile), options.acceptFile);
    const { quiet, verbose, json, reporters } = given;
    const output = options.lane === undefined ? { quiet, verbose, json, reporters } : {};
    // The earlier run has given only the order, and may be gone.
    const since = options.since !== undefined && existsSync(options.since) ? options.since : undefined;
    return { config: { ...config, ...output }, options: { ...options, since, ...defined({ budgetMs }) }, done };
  }
  const options: ExploreOptions = {
    ...journey,
    ...defined({
      budgetMs,
      shard: shardOf(args['shard']),
      reset: args['reset']?.toString(),
      since: sinceIn(args, context),
      changed: args['changed']?.toString(),
    }),
    hasNoTargetFile: discovery !== undefined,
    ...discovery,
    acceptFile: journey.acceptFile ?? usualAcceptFile,
    only: listOf(args['only']),
    skip: listOf(args['skip']),
    ages: args['ageing'] !== false,
    ...(args['lines'] === false && { findsLines: false }),
    crashPoints: args['crash-points'] === true,
    killStores: args['kill-stores'] === true,
    allowWrites: args['allow-writes'] === true,
  };
  return { config: { ...given, ...defined({ lanes: lanesWanted(args) }) }, options, done: [] };
}
