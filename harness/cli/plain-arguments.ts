/**
 * Parses a plain command line, such as `check history.jsonl --json`, without yargs, which takes longer to load than a
 * short check takes. Anything that yargs could read in another way, and every mistake, is left to yargs.
 */
import { parseArgs } from 'node:util';
import type { Arguments, CommandDescription } from './command.ts';
import { commonFlags } from './help.ts';

const plainFlag = /^--[a-z-]+(?:=[^"']+)?$/;
/** yargs takes `true` after a switch as its value, and reads quotes and dashes in its own way. */
const plainWord = /^(?!true$|false$)[^-"'][^"']*$/;
const isPlain = (word: string): boolean => plainFlag.test(word) || plainWord.test(word);

/** `undefined`: the line isn't plain. The arguments are those that `parseArguments` returns. */
export function parsePlainArguments(
  [name = '', ...words]: readonly string[],
  commands: readonly CommandDescription[],
): { readonly command: CommandDescription; readonly args: Arguments } | undefined {
  const command = commands.find((one) => one.name === name);
  if (command === undefined || !words.every(isPlain)) return undefined;
  const flags = [...command.flags, ...commonFlags].map(
    ({ name: flag, kind }) => [flag, { type: kind === 'switch' ? 'boolean' : 'string', multiple: true }] as const,
  );
  try {
    const { values, positionals } = parseArgs({
      args: [...words],
      options: Object.fromEntries(flags),
      allowPositionals: true,
    });
    const given = Object.entries(values).map(([flag, all]) => [flag, all as readonly unknown[]] as const);
    const named = namedPositionals(command.positionals, positionals);
    if (named === undefined || given.some(([, all]) => all.length > 1)) return undefined;
    return {
      command,
      args: {
        _: [name],
        ...Object.fromEntries(given.map(([flag, [value]]) => [flag, value])),
        $0: 'harness',
        ...named,
      },
    };
  } catch {
    return undefined;
  }
}

/** `signature`: one positional, as yargs writes it. */
function namedPositionals(signature: string, words: readonly string[]): Arguments | undefined {
  const [, bracket, name = '', several] = /^([<[])([a-z-]+)(\.\.)?[>\]]$/.exec(signature) ?? [];
  if (words.length === 0) return bracket === '<' ? undefined : {};
  if (several !== undefined) return { [name]: words };
  return name === '' || words.length > 1 ? undefined : { [name]: words[0] };
}
