/** Runs one of the commands, or prints the help, the version or completions. */
import { exitCodes } from '../config/index.ts';
import type { CommandContext, CommandDescription, Example } from './command.ts';
import { commandLoaders } from './commands.ts';
import { loadKnown } from './known.ts';

/** The shell's completion script runs `harness` with this flag, followed by the words typed so far. */
const completionRequest = '--get-yargs-completions';

const examples: readonly Example[] = [
  {
    line: "harness test --start 'npm run dev' -- sh order.sh",
    explanation: 'say how your application starts, if no compose file or Procfile does',
  },
  { line: 'harness explore -- npx playwright test', explanation: 'try every failure at every request of these tests' },
  { line: 'harness init', explanation: 'write target.ts, for journeys and checks of your own' },
  {
    line: 'harness test --nemesis pause-leader --time 300',
    explanation: 'pause the leader of the reference pipeline again and again, for five minutes',
  },
  {
    line: 'harness test --bug fence-one-replica-skips --nemesis pause-leader',
    explanation: 'turn on a seeded bug, and see a checker find it',
  },
  {
    line: 'harness list nemeses',
    explanation: 'show all kinds of faults, their options, and how their effect is proven',
  },
];

export interface DispatchContext
  extends Pick<CommandContext, 'io' | 'environment' | 'workingDirectory' | 'runAgain' | 'onDiscovery'> {
  /** Called with the command before it runs. */
  readonly onCommand: (command: CommandDescription) => void;
}

/** Resolves with the exit code. Rejects if the command fails. */
export async function dispatch(
  line: readonly string[],
  { onCommand, runAgain, ...context }: DispatchContext,
): Promise<number> {
  const { io } = context;
  // What follows is another program's, also its --help.
  const words = line.includes('--') ? line.slice(0, line.indexOf('--')) : line;
  const [first = ''] = words;
  const isHelp = words.some((word) => word === '--help' || word === '-h') || first === 'help';
  if (!isHelp && (first === '--version' || first === '-v')) {
    const { packageVersion } = await import('../config/package-version.ts');
    io.stdout(`${packageVersion()}\n`);
    return exitCodes.valid.code;
  }
  const known = await loadKnown();
  const { commands } = known;
  if (first === completionRequest) {
    const { complete } = await import('./completion.ts');
    const suggestions = complete(line.slice(1), known);
    io.stdout(suggestions.map((suggestion) => `${suggestion}\n`).join(''));
    return exitCodes.valid.code;
  }
  if (isHelp) {
    io.stdout(await helpFor(words, commands, io.colour));
    return exitCodes.valid.code;
  }
  const { parsePlainArguments } = await import('./plain-arguments.ts');
  const plain = parsePlainArguments(line, commands);
  const { command: chosen, args } = plain ?? (await (await import('./parser.ts')).parseArguments(line, commands));
  onCommand(chosen);
  const command = await commandLoaders[chosen.name]?.();
  if (command === undefined) throw new Error(`no command is called ${chosen.name}`);
  const loadRegistry = async () => (await import('../registry.ts')).registry;
  const light = { ...context, known, loadRegistry };
  if ('isLight' in command) return await command.run(args, light);
  return await command.run(args, {
    ...light,
    runAgain,
    registry: await loadRegistry(),
    loadCatalogue: () => Promise.resolve(known.catalogue),
  });
}

async function helpFor(
  words: readonly string[],
  commands: readonly CommandDescription[],
  colour: boolean,
): Promise<string> {
  const { describeBriefly, describeCommand, describeProgram } = await import('./help.ts');
  const isBrief = words.includes('-h') && !words.includes('--help');
  // `harness -h` is about the command with which a newcomer begins.
  const command =
    commands.find(({ name }) => words.includes(name)) ?? commands.find(({ name }) => isBrief && name === 'test');
  if (command === undefined) return describeProgram(commands, examples, colour);
  return isBrief ? describeBriefly(command, colour) : describeCommand(command, colour);
}
