/**
 * Writes the `--help` and the shorter `-h` of the program and of each command. Lines have at most 100 characters, to
 * fit into a usual terminal.
 */
import { brokenLines, painter } from '../../reports/index.ts';
import { describeExitCodes } from '../config/index.ts';
import type { CommandDescription, Example, Flag } from './command.ts';
import { wayIn } from './way-in.ts';

const width = 100;

/** Flags that every command has. */
export const commonFlags: readonly Flag[] = [
  { name: 'help', group: 'General', kind: 'switch', description: 'Show this help' },
  { name: 'version', group: 'General', kind: 'switch', description: 'Show the version' },
];

interface Row {
  readonly left: string;
  readonly right: string;
}

export function describeProgram(
  commands: readonly CommandDescription[],
  examples: readonly Example[],
  colour: boolean,
): string {
  return layout(colour, [
    ['', wayIn()],
    [
      '',
      [
        'Seamproof tests what a distributed system does when parts of it fail. It starts the system',
        '(the target), and then injects faults under load, or makes each request of a journey fail.',
      ],
    ],
    ['Usage', ['  harness <command> [flags]']],
    ['Commands', columns(commands.map((command) => ({ left: signatureOf(command), right: command.summary })))],
    ['Examples', describeExamples(examples)],
    ['Exit codes', describeExitCodes().split('\n')],
    ['', ['To see the flags of a command, run: harness <command> --help (-h shows only the main ones)']],
  ]);
}

export function describeCommand(command: CommandDescription, colour: boolean): string {
  const flags = [...command.flags, ...commonFlags];
  const groups = [...new Set(flags.map(({ group }) => group))];
  const leftWidth = Math.max(...flags.map((flag) => flagLabel(flag).length));
  return layout(colour, [
    ['', openingOf(command)],
    ['', [command.summary]],
    ['Usage', [`  harness ${usageOf(command)}`]],
    ['Examples', describeExamples(command.examples)],
    ...groups.map(
      (group) => [group, columns(flags.filter((flag) => flag.group === group).map(flagRow), leftWidth)] as const,
    ),
    ['Exit codes', describeExitCodes().split('\n')],
  ]);
}

/** What `-h` prints. */
export function describeBriefly(command: CommandDescription, colour: boolean): string {
  if (command.mainFlags === undefined) return describeCommand(command, colour);
  const flags = command.mainFlags.map((name) => {
    const flag = command.flags.find((one) => one.name === name);
    if (flag === undefined) throw new Error(`harness ${command.name} has no flag --${name}`);
    return flag;
  });
  return layout(colour, [
    ['', openingOf(command)],
    ['', [command.summary]],
    ['Usage', [`  harness ${usageOf(command)}`]],
    ['Main flags', columns(flags.map(flagRow))],
    ['', [`All flags and the exit codes: harness ${command.name} --help`, 'All commands: harness --help']],
  ]);
}

const openingOf = ({ name }: CommandDescription): readonly string[] =>
  name === 'test' || name === 'init' ? wayIn() : [];

export function usageOf(command: CommandDescription): string {
  return `${signatureOf(command)} [flags]${command.takesCommand ? ' [-- command]' : ''}`;
}

function signatureOf(command: CommandDescription): string {
  return command.positionals === '' ? command.name : `${command.name} ${command.positionals}`;
}

export function flagLabel(flag: Flag): string {
  return `--${flag.name}${flag.placeholder === undefined ? '' : ` <${flag.placeholder}>`}`;
}

function flagRow(flag: Flag): Row {
  return {
    left: flagLabel(flag),
    right: flag.defaultText === undefined ? flag.description : `${flag.description} (default: ${flag.defaultText})`,
  };
}

function describeExamples(examples: readonly Example[]): readonly string[] {
  return examples.flatMap(({ line, explanation }) => [`  ${line}`, `      ${explanation}`]);
}

function columns(
  rows: readonly Row[],
  leftWidth = Math.max(...rows.map(({ left }) => left.length)),
): readonly string[] {
  const indent = leftWidth + 4;
  return rows.flatMap(({ left, right }) => {
    const [first = '', ...rest] = brokenLines(right.split(' '), width - indent);
    return [`  ${left.padEnd(leftWidth)}  ${first}`, ...rest.map((line) => `${' '.repeat(indent)}${line}`)];
  });
}

function layout(colour: boolean, sections: readonly (readonly [title: string, lines: readonly string[]])[]): string {
  const paint = painter(colour);
  const texts = sections
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => [...(title === '' ? [] : [paint('strong', title)]), ...lines].join('\n'));
  return `${texts.join('\n\n')}\n`;
}
