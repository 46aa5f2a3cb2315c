/** Finds the files, profiles and variables that `docker compose up` would use, and reads the services from them. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ComposeProject } from '../../../core/contracts/project.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { OptionValues } from '../option-values.ts';
import { readVariables } from './env-file.ts';
import { isMapping, merge, parseFile } from './merge.ts';
import { type ReadServices, servicesIn } from './services.ts';
import { defaultsIn, interpolate, mapTexts, type Values } from './variables.ts';

export type Location = string | URL;

export interface Project extends Pick<ComposeProject, 'files' | 'profiles' | 'variablesOf'> {
  readonly directory: string;
  /**
   * Variables that have a default. They become options of the target, so that a run records the values that it was
   * given.
   */
  readonly defaults: ReadonlyMap<string, string>;
  read(options: OptionValues): ReadServices;
}

export function openProject(location: Location | readonly Location[], chosenProfiles?: readonly string[]): Project {
  const isOne = typeof location === 'string' || location instanceof URL;
  const files = isOne ? filesWith(pathOf(location)) : location.map(pathOf);
  const directory = path.dirname(files[0] ?? '');
  const profiles = chosenProfiles ?? listIn(valuesIn(directory)['COMPOSE_PROFILES'], ',');
  const parsed = files.map((file) => explained([file], () => parseFile(readFileSync(file, 'utf8'))));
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
  const readWith = (variables: Values): ReadServices => {
    const given = valuesIn(directory, variables);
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
    const whole = refersToOthers(own) ? merged([readByCompose(files, profiles, variables)]) : own;
    return servicesIn(whole, { directory, profiles, values });
  };
  const known = new Map<string, ReadServices>();
  return {
    files,
    profiles,
    directory,
    defaults,
    variablesOf,
    read(options) {
      const variables = variablesOf(options);
      const key = JSON.stringify(variables);
      const services = known.get(key) ?? explained(files, () => readWith(variables));
      known.set(key, services);
      return services;
    },
  };
}

const pathOf = (location: Location): string =>
  typeof location === 'string' ? path.resolve(location) : fileURLToPath(location);

const listIn = (text: string | undefined, separator: string): readonly string[] =>
  (text ?? '')
    .split(separator)
    .map((item) => item.trim())
    .filter((item) => item !== '');

function explained<Result>(files: readonly string[], work: () => Result): Result {
  try {
    return work();
  } catch (cause) {
    throw new Error(`compose: ${files.join(', ')}: ${messageOf(cause)}`, { cause });
  }
}

function valuesIn(directory: string, variables: Values = {}): Values {
  const file = path.join(directory, '.env');
  const outer = { ...process.env, ...variables };
  return { ...explained([file], () => readVariables(file, { outer })), ...outer };
}

function nameOf(parsed: readonly unknown[], directory: string, values: Values): string {
  const name = parsed.map((file) => (isMapping(file) ? file['name'] : undefined)).findLast(Boolean);
  return (typeof name === 'string' ? interpolate(name, values) : path.basename(directory))
    .toLowerCase()
    .replace(/^[^a-z0-9]+|[^\w-]/g, '');
}

const usualName = /^(?:docker-)?compose\.ya?ml$/;
/** Compose takes the first that exists, whatever the main file is called. */
const overrides = ['compose', 'docker-compose'].flatMap((name) => [`${name}.override.yml`, `${name}.override.yaml`]);

/** Those that `COMPOSE_FILE` names, in the environment or in the `.env` of this directory. */
export function filesChosenIn(directory: string): readonly string[] {
  const { COMPOSE_FILE: list, COMPOSE_PATH_SEPARATOR: separator } = valuesIn(directory);
  return listIn(list, separator || path.delimiter);
}

/** What `docker compose up` reads in the folder of this file. If that is not this file, only this file. */
function filesWith(file: string): readonly string[] {
  const directory = path.dirname(file);
  // A shell names the files from its working directory, which need not be their folder.
  for (const base of [directory, process.cwd()]) {
    const listed = filesChosenIn(base).map((name) => path.resolve(base, name));
    if (listed.includes(file)) return listed;
  }
  if (!usualName.test(path.basename(file))) return [file];
  const override = overrides.map((name) => path.join(directory, name)).find((candidate) => existsSync(candidate));
  return override === undefined ? [file] : [file, override];
}

function refersToOthers(file: unknown): boolean {
  if (!isMapping(file)) return false;
  const services = isMapping(file['services']) ? Object.values(file['services']) : [];
  return 'include' in file || services.some((service) => isMapping(service) && 'extends' in service);
}

const configWithinMs = 60_000;

/** Needs no engine. The result is a compose file again, in which each `$` is doubled. */
function readByCompose(files: readonly string[], profiles: readonly string[], variables: Values): unknown {
  const compose = (...words: readonly string[]) =>
    spawnSync('docker', ['compose', ...words], {
      cwd: path.dirname(files[0] ?? ''),
      env: { ...process.env, ...variables, COMPOSE_PROFILES: profiles.join(',') },
      encoding: 'utf8',
      timeout: configWithinMs,
      maxBuffer: 64 * 1024 ** 2,
    });
  const { status, stdout, stderr, error } = compose(
    ...files.flatMap((file) => ['--file', file]),
    ...['config', '--format', 'json'],
  );
  if (status === 0) return JSON.parse(stdout);
  if (compose('version').status === 0)
    throw new Error(`\`docker compose config\` failed: ${error?.message ?? stderr.trim()}`);
  throw new Error(
    '`include` and `extends` are read by `docker compose`, which is not installed; install it (it needs no engine for this), or run `docker compose config` elsewhere, and name the one file that it prints',
  );
}
