/** The dotenv files of an application. Only its framework knows which of them it reads. */
import { accessSync, constants, existsSync } from 'node:fs';
import path from 'node:path';
import { entriesOf } from '../../../drivers/volumes/entries.ts';
import { parse, readDotenv, unambiguousIn } from './dotenv-file.ts';
import { type Command, foldersOf, textOf, type Variables, withScripts } from './process.ts';
import { foldersIn, workspacesOf } from './workspaces.ts';

/** Later ones usually win. */
const usual = ['', '.test', '.test.local', '.development', '.local', '.development.local'];

const isDotenv = (name: string): boolean =>
  /\.env(?:\.[\w.-]+)?$/.test(name) && !/\.(?:example|sample|template|dist|gpg|enc|age|sw[op])$/.test(name);

const readAfterBase = (file: string): Variables =>
  readDotenv(file, path.basename(file) === '.env' ? {} : readDotenv(path.join(path.dirname(file), '.env')));

export const dotenvsIn = (directory: string): readonly Variables[] =>
  usual
    .map((ending) => path.join(directory, `.env${ending}`))
    .filter(existsSync)
    .map(readAfterBase);

/** As in `node --env-file=.env.e2e` and `dotenv -e ../../.env`, also in the scripts of its workspaces. */
function filesNamedBy(command: Command): readonly string[] {
  return [command, ...workspacesOf(command)].flatMap((one) => {
    const words = withScripts(one.command, one.directory).split(/[\s=;&|()"']+/);
    return words
      .filter((word, at) => isDotenv(word) || /^(?:--env-file|dotenv_config_path)/i.test(words[at - 1] ?? ''))
      .concat(process.env['DOTENV_CONFIG_PATH'] ?? [])
      .flatMap((word) => foldersOf(one).map((folder) => path.resolve(folder, word)))
      .filter(existsSync);
  });
}

export const dotenvsNamedBy = (one: Command): readonly Variables[] => filesNamedBy(one).map(readAfterBase);

/** All that a command of the project in `directory` is likely to read. Later ones usually win. */
export function dotenvsOf(directory: string, one: Command): readonly Variables[] {
  const folders = new Set([directory, ...foldersOf(one), ...workspacesOf(one).map((inner) => inner.directory)]);
  return [...[...folders].flatMap(dotenvsIn), ...dotenvsNamedBy(one)];
}

/** Up to the root of the repository. `undefined`: it is in none. */
function foldersAbove(folder: string): readonly string[] | undefined {
  if (existsSync(path.join(folder, '.git'))) return [];
  const parent = path.dirname(folder);
  const further = parent === folder ? undefined : foldersAbove(parent);
  return further && [...further, parent];
}

function isReadable(file: string): boolean {
  try {
    accessSync(file, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

/** They say nothing about the plan, but `next start`, a package of a monorepo or a search upwards may read them. */
export function dotenvsAround(folder: string): readonly Variables[] {
  return [...(foldersAbove(folder) ?? []), ...foldersIn(folder)]
    .flatMap((one) => ['.production', '.production.local', ...usual].map((ending) => path.join(one, `.env${ending}`)))
    .filter(isReadable)
    .map(readAfterBase);
}

/** What a runner of Procfiles passes on. The environment wins. */
export function passedOn(directory: string): Variables {
  const all = Object.entries(readDotenv(path.join(directory, '.env')));
  return Object.fromEntries(all.filter(([name]) => process.env[name] === undefined));
}

const ofConnection =
  /(?:^|_|^PG)(?:UR[LI]|DSN|HOST|PORT|USER(?:NAME)?|PASS(?:WORD)?|KEY(?:_ID|_BASE)?|SECRET|TOKEN|DATABASE|DB(?:_NAME)?)$/;

/**
 * The addresses and logins of `.env`, which lead a command to the run's stores and stand-ins even if it loads no file.
 * A variable that is set hides the one that the application would load. So switches are left out, and so is any value
 * that it might read differently or from another file, unless the command itself asks for it, as `psql "$DB_URL"` does.
 */
export function connectionsFor(one: Command): Variables {
  const base = path.join(one.directory, '.env');
  const connections = Object.entries(passedOn(one.directory)).filter(
    ([name, value]) =>
      (ofConnection.test(name) || value.includes('://')) && !/^(?:true|false|yes|no|on|off|[01]?)$/i.test(value),
  );
  if (connections.length === 0) return {};
  const plain = unambiguousIn(base);
  const others = foldersIn(one.directory)
    .flatMap((folder) => entriesOf(folder).map(({ name }) => path.join(folder, name)))
    .filter(isDotenv)
    .concat(filesNamedBy(one))
    .filter((file) => file !== base)
    .map((file) => parse(textOf(file)));
  const likely = dotenvsOf(one.directory, one);
  const asked = new Set(one.command.match(/(?<=\$\{?)\w+/g));
  return Object.fromEntries(
    connections.filter(([name, value]) => {
      const agrees = (set: Variables): boolean => (set[name] ?? value) === value;
      return asked.has(name) ? likely.every(agrees) : plain.has(name) && others.every(agrees);
    }),
  );
}
