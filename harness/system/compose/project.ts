/** Finds the files, profiles and variables that `docker compose up` would use, and reads the services from them. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ComposeProject } from '../../../core/contracts/project.ts';
import { readUserFile } from '../../../core/util/user-file.ts';
import type { OptionValues } from '../option-values.ts';
import { explained } from './explained.ts';
import { isMapping, merge, parseFile } from './merge.ts';
import { checkReferred, refersToOthers } from './referred-files.ts';
import { type ReadServices, servicesIn } from './services.ts';
import { filesChosenBy, profilesIn, type Shell, shellIn, valuesIn } from './shell-settings.ts';
import { defaultsIn, interpolate, mapTexts, type Values } from './variables.ts';

export type Location = string | URL;

export interface Project extends Pick<ComposeProject, 'files' | 'profiles' | 'invocation' | 'variablesOf'> {
  readonly directory: string;
  /**
   * Variables that have a default. They become options of the target, so that a run records the values that it was
   * given.
   */
  readonly defaults: ReadonlyMap<string, string>;
  /** `profiles`: in place of those that are switched on. */
  read(options: OptionValues, profiles?: readonly string[]): ReadServices;
}

/** `caller`: where the user would call `docker compose`. */
export function openProject(
  location: Location | readonly Location[],
  chosenProfiles?: readonly string[],
  caller: Shell = shellIn(process.cwd()),
): Project {
  const { files, shell } = choose(location, caller);
  const directory = path.dirname(files[0] ?? '');
  const profiles = chosenProfiles ?? profilesIn(valuesIn(shell, directory));
  // With `--file` or `--project-directory`, Compose would skip the `.env` of the working directory.
  const invocationWith = (active: readonly string[], variables: Shell['variables'] = {}): Shell => ({
    directory: shell.directory,
    variables: {
      ...shell.variables,
      ...variables,
      COMPOSE_FILE: files.join('\n'),
      COMPOSE_PATH_SEPARATOR: '\n',
      COMPOSE_PROFILES: active.join(','),
    },
  });
  const parsed = files.map((file) => explained([file], () => parseFile(readUserFile(file, 'yaml'))));
  const defaults = new Map<string, string>();
  mapTexts(parsed, (text) => {
    for (const [name, value] of defaultsIn(text)) if (!defaults.has(name)) defaults.set(name, value);
    return text;
  });
  const variablesOf: Project['variablesOf'] = (options) =>
    Object.fromEntries(
      Object.entries(options).flatMap(([name, value]) =>
        value === '' || !defaults.has(name) ? [] : [[name, String(value)]],
      ),
    );
  const readWith = (variables: Shell['variables'], active: readonly string[]): ReadServices => {
    const given = valuesIn({ ...shell, variables: { ...shell.variables, ...variables } }, directory);
    const values = { COMPOSE_PROJECT_NAME: nameOf(parsed, directory, given), ...given };
    const merged = (all: readonly unknown[]): unknown =>
      all.reduce<unknown>(
        (base, file) =>
          merge(
            base,
            mapTexts(file, (text) => interpolate(text, values)),
          ),
        undefined,
      );
    const own = merged(parsed);
    if (refersToOthers(own)) for (const file of parsed) checkReferred(file, directory, values);
    const whole = refersToOthers(own) ? merged([readByCompose(invocationWith(active, variables))]) : own;
    return servicesIn(whole, { directory, profiles: active, values });
  };
  const known = new Map<string, ReadServices>();
  return {
    files,
    profiles,
    invocation: invocationWith(profiles),
    directory,
    defaults,
    variablesOf,
    read(options, active = profiles) {
      const variables = variablesOf(options);
      const key = JSON.stringify([variables, active]);
      const services = known.get(key) ?? explained(files, () => readWith(variables, active));
      known.set(key, services);
      return services;
    },
  };
}

const pathOf = (location: Location): string =>
  typeof location === 'string' ? path.resolve(location) : fileURLToPath(location);

function nameOf(parsed: readonly unknown[], directory: string, values: Values): string {
  const name = parsed.map((file) => (isMapping(file) ? file['name'] : undefined)).findLast(Boolean);
  return (typeof name === 'string' ? interpolate(name, values) : path.basename(directory))
    .toLowerCase()
    .replace(/^[^a-z0-9]+|[^\w-]/g, '');
}

const usualName = /^(?:docker-)?compose\.ya?ml$/;
/** Compose takes the first that exists, whatever the main file is called. */
const overrides = ['compose', 'docker-compose'].flatMap((name) => [`${name}.override.yml`, `${name}.override.yaml`]);

/**
 * If `COMPOSE_FILE` names the file, all its files are read, from the directory in which it does so. Other files are
 * read as with `--file`, from their own folder.
 */
function choose(
  location: Location | readonly Location[],
  caller: Shell,
): { readonly files: readonly string[]; readonly shell: Shell } {
  const isOne = typeof location === 'string' || location instanceof URL;
  const given = isOne ? [pathOf(location)] : location.map(pathOf);
  const [first = ''] = given;
  const beside = { ...caller, directory: path.dirname(first) };
  for (const shell of [caller, beside]) {
    const listed = filesChosenBy(shell).map((name) => path.resolve(shell.directory, name));
    if (listed.includes(first)) return { files: isOne ? listed : given, shell };
  }
  return { files: isOne ? withOverride(first) : given, shell: beside };
}

function withOverride(file: string): readonly string[] {
  const directory = path.dirname(file);
  if (!usualName.test(path.basename(file))) return [file];
  const override = overrides.map((name) => path.join(directory, name)).find((candidate) => existsSync(candidate));
  return override === undefined ? [file] : [file, override];
}

const configWithinMs = 60_000;

/** Needs no engine. The result is a compose file again, in which each `$` is doubled. */
function readByCompose({ directory, variables }: Shell): unknown {
  const compose = (...words: readonly string[]) =>
    spawnSync('docker', ['compose', ...words], {
      cwd: directory,
      env: { ...process.env, ...variables },
      encoding: 'utf8',
      timeout: configWithinMs,
      maxBuffer: 64 * 1024 ** 2,
    });
  const { status, stdout, stderr, error } = compose('config', '--format', 'json');
  if (status === 0) return JSON.parse(stdout);
  if (compose('version').status === 0)
    throw new Error(`\`docker compose config\` failed: ${error?.message ?? stderr.trim()}`);
  throw new Error(
    '`include` and `extends` are read by `docker compose`, which is not installed; install it (it needs no engine for this), or run `docker compose config` elsewhere, and name the one file that it prints',
  );
}
