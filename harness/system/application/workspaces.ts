/** Follows a command at the root of a monorepo into the packages that it starts. */
import path from 'node:path';
import { entriesOf, isOfTools } from '../../../drivers/volumes/entries.ts';
import { type Command, textOf, type Variables, withScripts } from './process.ts';

/** As far as `apps/shop/prisma/.env`. */
const depthMax = 3;

export function foldersIn(folder: string, depth = 0): readonly string[] {
  const inner = (depth === depthMax ? [] : entriesOf(folder)).filter(
    (entry) => entry.isDirectory() && !isOfTools(entry.name) && !/^(?:\.|runs$|vendor$)/.test(entry.name),
  );
  return [...inner.flatMap(({ name }) => foldersIn(path.join(folder, name), depth + 1)), folder];
}

function manifestIn(folder: string): { readonly name?: string; readonly scripts?: Variables } {
  try {
    return { ...JSON.parse(textOf(path.join(folder, 'package.json'))) };
  } catch {
    return {};
  }
}

const selector =
  /(?<![\w-])(?:-[wCF]|--(?:workspace|filter|scope|prefix|dir|directory|cwd)|workspace|cd|nx \w+)[ =]["']?([\w@./-]+)/g;
const runsAll =
  /\b(?:turbo|lerna|nx|workspaces)\b|\b(?:p?npm|bun)\b.* (?:-r|--recursive|--?ws|--parallel|--filter|-F)\b/;

/** Each has the text of those of its scripts that the command names. Only for reading, never for running. */
export function workspacesOf({ command, directory }: Command): readonly Command[] {
  const whole = `${command}\n${withScripts(command, directory)}`;
  // `web...` also selects the dependencies of `web`.
  const selected = [...whole.matchAll(selector)].map(([, word = '']) => word.replace(/\.{3}$/, ''));
  if (selected.length === 0 && !runsAll.test(whole)) return [];
  const words = new Set(whole.split(/[\s=;&|()"']+/));
  const packages = foldersIn(directory)
    .filter((folder) => folder !== directory)
    .map((folder) => {
      const { name = '', scripts } = manifestIn(folder);
      const called = Object.entries(scripts ?? {}).flatMap(([script, text]) => (words.has(script) ? text : []));
      const isSelected = selected.some(
        (word) => `/${name}`.endsWith(`/${word}`) || path.resolve(directory, word) === folder,
      );
      return { command: called.join('; '), directory: folder, isSelected };
    });
  const named = packages.filter(({ isSelected }) => isSelected);
  return named.length > 0 || !runsAll.test(whole) ? named : packages.filter((one) => one.command !== '');
}
