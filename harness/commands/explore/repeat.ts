/** Writes the command and the test that repeat an exploration, or one trial of it. */

import {
  commandOf,
  defaults,
  inCode,
  ofLoad,
  partsOf,
  quoted,
  type ResolvedConfig,
  regressionTest,
} from '../../config/index.ts';
import type { ExploreOptions } from '../../plan/index.ts';
import { usualAcceptFile } from '../../rulings/index.ts';
import { withRelativePaths } from '../../runs/index.ts';

function settingsOf(config: ResolvedConfig, { hasNoTargetFile }: ExploreOptions): ReturnType<typeof partsOf> {
  const without: readonly string[] = [...ofLoad, 'seed', 'lanes', ...(hasNoTargetFile ? ['target'] : [])];
  return partsOf(withRelativePaths(config), []).filter(([key]) => !without.includes(key));
}

/**
 * The options that shape each trial, under their names in `explore()`, unless they have their defaults. That is all
 * which don't choose trials, so a new option is repeated without a change here.
 */
function shapingOptionsOf(options: ExploreOptions): Readonly<Record<string, string | boolean | readonly string[]>> {
  const {
    command,
    hasNoTargetFile,
    budgetMs,
    only,
    skip,
    shard,
    lane,
    claims,
    since,
    changed,
    recheck,
    ages,
    findsLines,
    acceptFile,
    ...others
  } = options;
  return {
    ...(acceptFile !== usualAcceptFile && { acceptFile }),
    ...(!ages && { ageing: false }),
    ...(findsLines === false && { lines: false }),
    ...Object.fromEntries(Object.entries(others).filter(([, value]) => value !== undefined && value !== false)),
  };
}

export function commandFor(config: ResolvedConfig, options: ExploreOptions, trial?: string): string {
  const { command, only, skip, budgetMs, shard, recheck, changed } = options;
  if (recheck !== undefined && trial === undefined) return `npx harness explore --recheck ${recheck.ids.join(',')}`;
  const ofWhole = {
    ...{ only, skip, changed, failFast: config.failFast || undefined, allowUnknown: config.allowUnknown || undefined },
    ...{ budget: budgetMs && `${budgetMs / 1000}s`, shard: shard && `${shard.index}/${shard.of}`, lanes: config.lanes },
  };
  const flags = Object.entries({ ...shapingOptionsOf(options), ...(trial === undefined ? ofWhole : { only: trial }) });
  const words = command === undefined ? [] : ['--', ...command];
  return [commandOf('explore', [...settingsOf(config, options), ...flags]), ...words.map(quoted)].join(' ');
}

export function testFor(config: ResolvedConfig, options: ExploreOptions, journey: string, only: string): string {
  const { command, hasNoTargetFile } = options;
  const { target = defaults.target, ...settings } = Object.fromEntries(settingsOf(config, options));
  const own = { ...settings, ...shapingOptionsOf(options), only };
  if (hasNoTargetFile) return regressionTest(only, 'explore', { command, ...own });
  return `seamproof(${inCode(target)}).explore(${inCode(command ?? journey)}, ${inCode(own)});`;
}
