/**
 * What `docker compose` takes from the shell in which it is called: the variables `COMPOSE_…`, and the `.env` of the
 * working directory, which need not be the folder of the compose file.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { type EnvFileOptions, readVariables } from './env-file.ts';
import { explained } from './explained.ts';
import type { Values } from './variables.ts';

export interface Shell {
  readonly directory: string;
  /** Those beyond the environment of the harness. */
  readonly variables: Readonly<Record<string, string>>;
}

const listIn = (text: string | undefined, separator: string): readonly string[] =>
  (text ?? '')
    .split(separator)
    .map((item) => item.trim())
    .filter((item) => item !== '');

export const profilesIn = (values: Values): readonly string[] => listIn(values['COMPOSE_PROFILES'], ',');

/** With absolute paths in `COMPOSE_ENV_FILES`, so that they name the same files from any directory. */
export function shellIn(directory: string, variables: Shell['variables'] = {}): Shell {
  const named = listIn({ ...process.env, ...variables }['COMPOSE_ENV_FILES'], ',');
  const files = named.map((name) => path.resolve(directory, name));
  const missing = files.find((file) => !existsSync(file));
  if (missing !== undefined) throw new Error(`COMPOSE_ENV_FILES names ${missing}, which doesn't exist`);
  return { directory, variables: { ...variables, ...(files.length > 0 && { COMPOSE_ENV_FILES: files.join(',') }) } };
}

const read = (file: string, options: EnvFileOptions): Values => explained([file], () => readVariables(file, options));

/**
 * The environment wins over all files. Of `COMPOSE_ENV_FILES` the last file wins. Without that variable, the `.env` of
 * the working directory wins over that of the project's folder.
 */
export function valuesIn({ directory, variables }: Shell, projectDirectory = directory): Values {
  const outer: Values = { ...process.env, ...variables };
  const named = listIn(outer['COMPOSE_ENV_FILES'], ',');
  if (named.length > 0)
    return { ...named.reduce<Values>((earlier, file) => read(file, { outer, earlier }), {}), ...outer };
  if (/^(?:1|t|true)$/i.test(outer['COMPOSE_DISABLE_ENV_FILE'] ?? '')) return outer;
  return [...new Set([directory, projectDirectory])].reduce(
    (known, folder) => ({ ...read(path.join(folder, '.env'), { outer: known }), ...known }),
    outer,
  );
}

/** Those that `COMPOSE_FILE` names, as it names them. */
export function filesChosenBy(shell: Shell): readonly string[] {
  const { COMPOSE_FILE: list, COMPOSE_PATH_SEPARATOR: separator } = valuesIn(shell);
  return listIn(list, separator || path.delimiter);
}

export const filesChosenIn = (directory: string, variables?: Shell['variables']): readonly string[] =>
  filesChosenBy(shellIn(directory, variables));
