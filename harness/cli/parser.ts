/**
 * Parses the command line with yargs, and rejects unknown commands and flags. Values stay text here, and
 * `harness/config` reads them, so that a flag, a variable and a file follow the same rules. Yargs would turn `007`
 * into 7.
 */
import yargs from 'yargs';
import { suggest, UsageError } from '../config/index.ts';
import type { Arguments, CommandDescription } from './command.ts';
import { noCommand } from './first-steps.ts';
import { commonFlags } from './help.ts';

export interface ParsedCommand {
  readonly command: CommandDescription;
  readonly args: Arguments;
}

/** Stands for `-` (standard input) while yargs reads the words, because yargs takes `-` for a flag without a name. */
const dash = '\u0000-';

/** The yargs message about unknown arguments. The parser sets the locale, so the message is always in English. */
const unknownArguments = /^Unknown arguments?: (.*)$/;

export function createParser(commands: readonly CommandDescription[], choose: (parsed: ParsedCommand) => void) {
  const parser = yargs()
    .scriptName('harness')
    .locale('en')
    .parserConfiguration({
      'camel-case-expansion': false,
      'dot-notation': false,
      'parse-numbers': false,
    })
    .help(false)
    // It lays its own help out all the same, and to wrap that takes a tenth of a second.
    .wrap(null)
    .version(false)
    .exitProcess(false)
    .showHelpOnFail(false)
    .strict()
    .demandCommand(1, 'no command was given');
  for (const command of commands) {
    const signature = command.positionals === '' ? command.name : `${command.name} ${command.positionals}`;
    parser.command(
      signature,
      command.summary,
      (builder) => {
        for (const { name, kind, description } of [...command.flags, ...commonFlags]) {
          builder.option(
            name,
            kind === 'switch'
              ? { type: 'boolean', describe: description }
              : { type: 'string', requiresArg: true, describe: description },
          );
        }
        return builder;
      },
      (args) => {
        choose({ command, args });
      },
    );
  }
  return parser;
}

/** Throws a `UsageError` if the arguments are wrong. */
export async function parseArguments(
  words: readonly string[],
  commands: readonly CommandDescription[],
): Promise<ParsedCommand> {
  if (words.length === 0) throw noCommand();
  const end = words.indexOf('--');
  if (end !== -1 && commands.some(({ name, takesCommand }) => takesCommand && name === words[0])) {
    const { command, args } = await parseArguments(words.slice(0, end), commands);
    return { command, args: { ...args, command: words.slice(end + 1) } };
  }
  refuseSwitchValues(words, commands);
  const chosen: ParsedCommand[] = [];
  const parser = createParser(commands, (parsed) => chosen.push(parsed));
  parser.fail((message: string | null, error: Error | undefined) => {
    if (error !== undefined && error.name !== 'YError') throw error;
    throw usageErrorOf(error?.message ?? message ?? 'the arguments could not be read', words, commands);
  });
  await parser.parseAsync(words.map((word) => (word === '-' ? dash : word)));
  const [parsed] = chosen;
  if (parsed === undefined) throw new Error('yargs neither ran a command nor reported an error');
  const [, unexpected] = parsed.args['_'] as readonly string[];
  if (unexpected !== undefined) throw unexpectedWord(unexpected, parsed.command);
  const args = Object.fromEntries(
    Object.entries(parsed.args).map(([name, value]) => [name, value === dash ? '-' : value]),
  );
  return { ...parsed, args };
}

/** Throws a `UsageError` for a switch with a value such as `--json=yes`, which yargs would read as `--json=false`. */
function refuseSwitchValues(words: readonly string[], commands: readonly CommandDescription[]): void {
  const switches = new Set(
    commands.flatMap(({ flags }) => flags.filter(({ kind }) => kind === 'switch').map(({ name }) => name)),
  );
  for (const word of words) {
    const [, name = '', value = ''] = /^--([a-z-]+)=(.*)$/s.exec(word) ?? [];
    if (!switches.has(name) || value === 'true' || value === 'false') continue;
    throw new UsageError({
      code: 'invalid-value',
      happened: `--${name} is ${JSON.stringify(value)}`,
      expected: 'true or false',
      advice: `--${name} or --no-${name}`,
    });
  }
}

function usageErrorOf(message: string, words: readonly string[], commands: readonly CommandDescription[]): UsageError {
  const command = commands.find(({ name }) => words.includes(name));
  const advice = command === undefined ? 'harness --help' : `harness ${command.name} --help`;
  const [, unknown] = unknownArguments.exec(message) ?? [];
  if (unknown === undefined)
    return new UsageError({ code: 'invalid-arguments', happened: plainMessage(message), advice });
  const [first = ''] = words;
  if (command === undefined && !first.startsWith('-')) return unknownCommand(first, commands);
  const [word = ''] = unknown.split(', ');
  // For yargs, unknown flags and unexpected words are both arguments. It's a flag if it was typed with a dash.
  if (words.some((typed) => typed.startsWith('-') && typed.replace(/^-+/, '').split('=')[0] === word))
    return unknownFlag(word, command, commands);
  return command === undefined ? unknownCommand(word, commands) : unexpectedWord(word, command);
}

/** Rewrites the other error messages of yargs in plainer words. */
function plainMessage(message: string): string {
  const [, flag] = /^Not enough arguments following: (.*)$/.exec(message) ?? [];
  if (flag !== undefined) return `--${flag} needs a value`;
  if (message.startsWith('Not enough non-option arguments')) return 'a required argument is missing';
  return message.replaceAll('\n', ' ');
}

function unknownFlag(
  flag: string,
  command: CommandDescription | undefined,
  commands: readonly CommandDescription[],
): UsageError {
  const known = command === undefined ? commands.flatMap(({ flags }) => flags) : command.flags;
  const suggestion = suggest(
    flag,
    [...known, ...commonFlags].map(({ name }) => name),
  );
  return new UsageError({
    code: 'unknown-flag',
    happened: command === undefined ? `there is no flag --${flag}` : `harness ${command.name} has no flag --${flag}`,
    advice:
      suggestion === undefined ? `harness${command === undefined ? '' : ` ${command.name}`} --help` : `--${suggestion}`,
  });
}

function unknownCommand(word: string, commands: readonly CommandDescription[]): UsageError {
  const names = commands.map(({ name }) => name);
  const suggestion = suggest(word, names);
  return new UsageError({
    code: 'unknown-command',
    happened: `there is no command "${word}"`,
    expected: `one of ${names.join(', ')}`,
    advice: suggestion === undefined ? 'harness --help' : `harness ${suggestion}`,
  });
}

function unexpectedWord(word: string, command: CommandDescription): UsageError {
  return new UsageError({
    code: 'invalid-arguments',
    happened: `harness ${command.name} does not take the argument "${word}"`,
    expected: `harness ${command.name}${command.positionals === '' ? '' : ` ${command.positionals}`} [flags]`,
    advice: `harness ${command.name} --help`,
  });
}
