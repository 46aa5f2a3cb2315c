/** Reads and changes the command line as the user has typed it. */
import { quoted } from '../../config/index.ts';

export interface TypedCommand {
  /** Assignments before the command. */
  readonly variables: Readonly<Record<string, string>>;
  /** The words after `harness`, up to `--`. */
  readonly flags: readonly string[];
  readonly test: readonly string[];
}

/** `undefined`: it has no test command. */
export function typedCommandOf(
  words: readonly string[],
  variables: TypedCommand['variables'],
): TypedCommand | undefined {
  const end = words.indexOf('--');
  if (end === -1) return undefined;
  const flags = words
    .slice(0, end)
    .flatMap((word) => /^(--(?:start|prepare|without))=(.*)$/s.exec(word)?.slice(1) ?? word);
  return { variables, flags, test: words.slice(end + 1) };
}

export const wordsOf = ({ flags, test }: TypedCommand): readonly string[] => [...flags, '--', ...test];

const assignments = (variables: TypedCommand['variables']): readonly string[] =>
  Object.entries(variables).map(([name, value]) => `${name}=${quoted(value)}`);

export const lineOf = (command: TypedCommand): string =>
  [...assignments(command.variables), 'npx harness', ...wordsOf(command).map(quoted)].join(' ');

export const valuesOf = ({ flags }: TypedCommand, flag: string): readonly string[] =>
  flags.filter((_, at) => flags[at - 1] === flag);

export function withValues(command: TypedCommand, flag: string, values: readonly string[]): TypedCommand {
  const others = command.flags.filter((word, at, all) => word !== flag && all[at - 1] !== flag);
  return { ...command, flags: [...others, ...values.flatMap((value) => [flag, value])] };
}

/** Sets variables in a shell command, which may begin with the name of its process. */
export function withAssignments(text: string, variables: TypedCommand['variables']): string {
  let [, label = '', command = ''] = /^([\w-]+:\s*)?(.*)$/s.exec(text.trim()) ?? [];
  for (const assignment of assignments(variables)) {
    const earlier = new RegExp(`\\b${assignment.split('=')[0]}=[^\\s;]*`);
    if (earlier.test(command)) command = command.replace(earlier, () => assignment);
    // A plain assignment would hold only for the first of several commands.
    else command = /[;&|(\n]/.test(command) ? `export ${assignment}; ${command}` : `${assignment} ${command}`;
  }
  return label + command;
}
