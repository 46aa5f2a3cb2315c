/**
 * Resolves the configuration of a run from arguments, environment and configuration file. Also lists the flags of all
 * settings.
 */

import { randomInt } from 'node:crypto';
import path from 'node:path';
import { defined } from '../../core/util/defined.ts';
import { readUserFile } from '../../core/util/user-file.ts';
import {
  type ConfigSources,
  definitionFilesIn,
  flagOf,
  type ReadSettings,
  type ResolvedConfig,
  type ResolveOptions,
  readSettings,
  resolveConfig,
  settingGroups,
  settingKeys,
  settings,
  type TargetEntry,
  targetFileIn,
  usualValuesOf,
} from '../config/index.ts';
import {
  defaultTimeMsFor,
  defaultWorkloadOf,
  mayHavePlan,
  type Registry,
  readSchedule,
  scheduleSettings,
  withDefinitions,
} from '../runs/index.ts';
import { findTarget, type Target } from '../system/index.ts';
import { describeTarget, loadCatalogue } from './catalogue.ts';
import { withChosenDriver } from './choose-driver.ts';
import type { Arguments, Flag, RegistryContext } from './command.ts';
import { loadConfigFile } from './load-config-file.ts';

/** A flag for each setting, and `--config` for the file that may contain them. */
export const settingFlags: readonly Flag[] = [
  ...settingGroups.flatMap((group) =>
    settingKeys.filter((key) => settings[key].group === group).map((key) => ({ ...settings[key], name: flagOf(key) })),
  ),
  {
    name: 'config',
    group: 'General',
    kind: 'value',
    placeholder: 'path',
    description: 'Configuration file',
    defaultText: 'harness.config.ts, if it exists',
  },
];

export async function configOf(
  args: Arguments,
  context: RegistryContext,
  customers?: ResolveOptions['customers'],
): Promise<ResolvedConfig> {
  const sources = await sourcesOf(args, context);
  const { registry, use } = await knownTo(sources, context);
  const own = await targetFileOf(sources, { ...context, registry });
  const resolved = resolveConfig({
    ...sources,
    targetFile: own?.entry,
    use,
    customers,
    catalogue: await loadCatalogue(registry, context.known.catalogue.bugs),
    drawSeed: () => randomInt(2 ** 32),
    readText: (file) => readUserFile(path.resolve(context.workingDirectory, file), 'startup'),
    readSchedule: (file) => scheduleSettings(readSchedule(file, registry)),
  });
  const { values } = readSettings(sources);
  const { driver, network, basePort, time, schedule } = values;
  const named = Object.keys(values).filter((key) => key in usualValuesOf(resolved));
  const hasDefaultTime = (time ?? schedule) === undefined;
  const config: ResolvedConfig = {
    ...resolved,
    ...(named.length > 0 && { named }),
    ...(hasDefaultTime && own !== undefined && { timeMs: defaultTimeMsFor(own.target, resolved, registry) }),
    ...(hasDefaultTime && mayHavePlan(resolved, registry) && { isTimeOpen: true }),
  };
  const isOpen = driver === undefined && basePort === undefined && network !== 'own';
  return own !== undefined && isOpen ? withChosenDriver(config, own.target, context) : config;
}

/** Everything that a configuration can name, including what the user's own files define. */
export async function registryFor(args: Arguments, context: RegistryContext): Promise<Registry> {
  return (await knownTo(await sourcesOf(args, context), context)).registry;
}

/** What flags, environment and file say, without defaults. */
export async function settingsIn(args: Arguments, context: RegistryContext): Promise<ReadSettings['values']> {
  return readSettings(await sourcesOf(args, context)).values;
}

async function sourcesOf(args: Arguments, context: RegistryContext): Promise<ConfigSources> {
  return { flags: args, environment: context.environment, ...(await configFileOf(args['config'], context)) };
}

async function knownTo(
  sources: ConfigSources,
  { workingDirectory, registry }: RegistryContext,
): Promise<{ readonly registry: Registry; readonly use: readonly string[] | undefined }> {
  const use = definitionFilesIn(sources)?.map((file) => path.resolve(workingDirectory, file));
  const given = targetFileIn(sources);
  const target = given === undefined ? undefined : path.resolve(workingDirectory, given);
  return { registry: await withDefinitions(registry, { target, ...defined({ use }) }), use };
}

/**
 * Loads the target's file together with the settings, so that a mistake in either is reported before the run starts.
 */
async function targetFileOf(
  sources: ConfigSources,
  { workingDirectory, registry }: RegistryContext,
): Promise<{ readonly target: Target; readonly entry: TargetEntry } | undefined> {
  const given = targetFileIn(sources);
  if (given === undefined) return undefined;
  const name = path.resolve(workingDirectory, given);
  const target = await findTarget(name, registry, given);
  return { target, entry: { ...describeTarget(target), name, workload: defaultWorkloadOf(target, registry) } };
}

async function configFileOf(flag: unknown, context: RegistryContext): Promise<Pick<ConfigSources, 'file'>> {
  const requestedPath = typeof flag === 'string' ? flag : context.environment['SEAMPROOF_CONFIG'];
  const file = await loadConfigFile(context.workingDirectory, requestedPath === '' ? undefined : requestedPath);
  return file === undefined ? {} : { file };
}
