/**
 * Reads settings from flags, the environment and the configuration file. Flags win over the environment, the
 * environment over the file.
 */

import { defined } from '../../core/util/defined.ts';
import { countsForExploration, explorationPlan } from './load-settings.ts';
import { environmentNameOf, flagOf, settingVariablesIn } from './setting-names.ts';
import { type SettingKey, type SettingValues, settingKeys, settings } from './settings.ts';
import { suggest } from './suggest.ts';
import { UsageError } from './usage-error.ts';

/** Where settings come from. Flags win over the environment, and that over the file. */
export interface ConfigSources {
  /** Values by the name of the flag, without dashes. The value is an array if the flag was given several times. */
  readonly flags: Readonly<Record<string, unknown>>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly file?: { readonly path: string; readonly config: Readonly<Record<string, unknown>> };
}

export interface ReadSettings {
  readonly values: SettingValues;
  /** Where each value came from, as error messages show it. */
  readonly origins: ReadonlyMap<SettingKey, string>;
}

/**
 * Checks the values of all sources, even overridden ones: a mistake in the file is reported although a flag replaces
 * the value.
 */
export function readSettings(sources: ConfigSources): ReadSettings {
  refuseUnknownEnvironment(sources.environment);
  if (sources.file !== undefined) refuseUnknownKeys(sources.file.path, sources.file.config);
  const values: Partial<Record<SettingKey, unknown>> = {};
  const origins = new Map<SettingKey, string>();
  for (const key of settingKeys) {
    for (const { origin, input } of candidates(key, sources)) {
      const value = parse(key, input, origin);
      if (origins.has(key)) continue;
      origins.set(key, origin);
      values[key] = value;
    }
  }
  if (!asksForExploration(values as SettingValues)) return { values: values as SettingValues, origins };
  const own = new Map([...origins].filter(([key, origin]) => countsForExploration(key, origin)));
  return { values: Object.fromEntries([...own.keys()].map((key) => [key, values[key]])), origins: own };
}

export const asksForExploration = ({ nemesis }: SettingValues): boolean =>
  nemesis?.length === 1 && nemesis[0] === explorationPlan;

function candidates(
  key: SettingKey,
  { flags, environment, file }: ConfigSources,
): readonly { readonly origin: string; readonly input: unknown }[] {
  const variable = environmentNameOf(key);
  // CI systems set a variable to an empty string when they mean "not set".
  const fromEnvironment = environment[variable] === '' ? undefined : environment[variable];
  return [
    { origin: `--${flagOf(key)}`, input: flags[flagOf(key)] },
    { origin: variable, input: fromEnvironment },
    { origin: `${file?.path ?? ''}: ${key}`, input: file?.config[key] },
  ].filter(({ input }) => input !== undefined);
}

function parse(key: SettingKey, input: unknown, origin: string): unknown {
  const { schema, expected, kind } = settings[key];
  const result = schema.safeParse(input);
  if (result.success) return result.data;
  if (Array.isArray(input) && kind !== 'list' && origin.startsWith('--')) {
    throw new UsageError({
      code: 'given-twice',
      happened: `${origin} was given ${input.length} times (${input.join(', ')})`,
      expected: 'one value',
      advice: `keep one of them`,
    });
  }
  throw new UsageError({ code: 'invalid-value', happened: `${origin} is ${show(input)}`, expected });
}

function show(input: unknown): string {
  if (typeof input === 'number') return String(input);
  return JSON.stringify(input) ?? String(input);
}

function refuseUnknownEnvironment(environment: ConfigSources['environment']): void {
  const known = settingKeys.map(environmentNameOf);
  const unknown = settingVariablesIn(environment).find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const suggestion = suggest(unknown, known);
  throw new UsageError({
    code: 'unknown-environment-variable',
    happened: `the environment variable ${unknown} is not a setting`,
    expected: 'SEAMPROOF_ and the name of a flag, for example SEAMPROOF_TIME for --time',
    advice: suggestion ?? `unset ${unknown}`,
  });
}

export function refuseUnknownKeys(path: string, config: Readonly<Record<string, unknown>>): void {
  const unknown = Object.keys(config).find((key) => !Object.hasOwn(settings, key));
  if (unknown === undefined) return;
  const suggestion = suggest(unknown, settingKeys);
  throw new UsageError({
    code: 'unknown-setting',
    happened: `${path}: "${unknown}" is not a setting`,
    expected: `one of ${settingKeys.join(', ')}`,
    ...defined({ advice: suggestion }),
  });
}
