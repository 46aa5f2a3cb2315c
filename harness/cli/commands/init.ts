/** `harness init` writes the smallest target that runs, for the user's compose file or kind of system. */

import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { messageOf } from '../../../core/util/message-of.ts';
import { exitCodes, isTargetFile, quoted, suggest, UsageError } from '../../config/index.ts';
import { choose } from '../choose.ts';
import type { Arguments, LightCommand, LightContext } from '../command.ts';
import type { Draft } from '../init/draft.ts';
import { ignoreRuns } from '../init/gitignore.ts';
import { packageFile, tutorialFrom } from '../package-file.ts';
import { startFlags } from '../system/flags.ts';
import { firstCommand, wayIn } from '../way-in.ts';

const defaultFile = 'target.ts';

interface Kind {
  /** In `examples/`. */
  readonly template: string;
  readonly description: string;
  readonly edit: string;
  readonly workload: string;
}

const kinds: Readonly<Record<string, Kind>> = {
  http: {
    template: 'target.ts',
    description: 'a service or a store that speaks HTTP',
    edit: 'Edit it to say how a node of your system starts, and which requests read and write a value.',
    workload: 'registers',
  },
  postgresql: {
    template: 'templates/postgresql.ts',
    description: 'a PostgreSQL server',
    edit: 'Edit it to give the server your own settings.',
    workload: 'bank',
  },
  redis: {
    template: 'templates/redis.ts',
    description: 'a Redis server',
    edit: 'Edit it to give the server your own settings.',
    workload: 'set',
  },
  other: {
    template: 'templates/other.ts',
    description: 'anything else, with a client library of yours',
    edit: 'Edit it to say how a node of your system starts, and how your library reads and writes a value.',
    workload: 'registers',
  },
};
const [defaultKind] = Object.keys(kinds);

export const initCommand: LightCommand = {
  name: 'init',
  positionals: '[file]',
  summary: `Write a target for your own system (default file: ${defaultFile})`,
  flags: [
    {
      name: 'kind',
      group: 'System',
      kind: 'value',
      placeholder: 'kind',
      description: `What you test: ${Object.entries(kinds)
        .map(([name, { description }]) => `${name} (${description})`)
        .join(', ')}`,
      defaultText: `the application of this folder; without one, asks in a terminal, else ${defaultKind}`,
    },
    ...startFlags.map((flag) => ({ ...flag, group: 'System' })),
  ],
  examples: [
    { line: 'harness init', explanation: 'beside a compose file: a target with its services, stand-ins and a journey' },
    {
      line: 'harness init shop.ts --kind http',
      explanation: 'then edit the file, and run: harness test --target ./shop.ts --workload registers',
    },
  ],
  isLight: true,
  run: async (args, context) => {
    const { io, workingDirectory } = context;
    const file = typeof args['file'] === 'string' ? args['file'] : defaultFile;
    const destination = path.resolve(workingDirectory, file);
    requireNewTargetFile(file, destination);
    const { text, found, steps, command, flags } = await draftOf(args, destination, context);
    // `wx` fails if the file exists by now, so that no work is overwritten.
    await writeFile(destination, text, { flag: 'wx' }).catch((cause: unknown) => {
      throw unwritable(`${file} cannot be written: ${messageOf(cause)}`);
    });
    const target = quoted(path.isAbsolute(file) || /^\.\.?\//.test(file) ? file : `./${file}`);
    const run = `Run:\n\n  ${['npx harness', command, '--target', target, ...flags].join(' ')}`;
    io.stdout(
      [
        ...opening(args, command === 'explore' ? flags : []),
        `Wrote ${file}.`,
        ...found,
        ...ignoreRuns(workingDirectory),
        '',
        ...[...steps, run].map((step, at) => `${at + 1}. ${step.replace(/\n(?=.)/g, '\n   ')}`),
        '',
        `New here? The tutorial goes from a small pipeline to its bugs and their fixes: ${tutorialFrom(workingDirectory)}`,
        '',
      ].join('\n'),
    );
    return exitCodes.valid.code;
  },
};

/** An application needs no target file, so that way comes first. Who names a `--kind` tests a store instead. */
function opening(args: Arguments, driverFlags: readonly string[]): readonly string[] {
  if (args['kind'] !== undefined) return [];
  const typed = startFlags.flatMap(({ name }) =>
    [args[name] ?? []].flat().flatMap((value) => [`--${name}`, quoted(String(value))]),
  );
  return [
    ...wayIn(`npx ${firstCommand([...driverFlags, ...typed])}`),
    '',
    'Neither needs a target file. That is for journeys and checks of your own.',
  ];
}

async function draftOf(args: Arguments, destination: string, context: LightContext): Promise<Draft> {
  const { io, workingDirectory } = context;
  if (typeof args['kind'] === 'string') {
    const other = startFlags.find(({ name }) => args[name] !== undefined);
    if (other === undefined) return draftOfKind(args['kind']);
    throw new UsageError({
      code: 'conflicting-settings',
      happened: `--kind writes a template, which takes no --${other.name}`,
      advice: 'leave out --kind',
    });
  }
  const { draftForApplication, draftForCompose } = await import('../init/draft.ts');
  const ofApplication = await draftForApplication(workingDirectory, destination, args).catch((error: unknown) => {
    // Unless a flag has asked for it, a Playwright configuration that can't be used must not stand in the way.
    if (!(error instanceof UsageError) || startFlags.some(({ name }) => args[name] !== undefined)) throw error;
    io.stderr(`note: ${error.message.split('\n')[0]}\n`);
    return undefined;
  });
  if (ofApplication !== undefined) return ofApplication;
  const { composeFileOf, startOptionsIn, adviceToStart } = await import('../find-application.ts');
  const [composeFile, { prepare }] = [composeFileOf(workingDirectory, {}), startOptionsIn(args)];
  if (composeFile !== undefined)
    return draftForCompose(path.resolve(workingDirectory, composeFile), destination, context, prepare);
  if (prepare !== undefined)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--prepare has no application',
      advice: adviceToStart,
    });
  return draftOfKind(await askForKind(io));
}

function kindNamed(name: string): Kind {
  const found = Object.hasOwn(kinds, name) ? kinds[name] : undefined;
  if (found !== undefined) return found;
  const suggestion = suggest(name, Object.keys(kinds));
  throw new UsageError({
    code: 'unknown-name',
    happened: `there is no kind of system ${JSON.stringify(name)}`,
    expected: `one of ${Object.keys(kinds).join(', ')}`,
    ...(suggestion === undefined ? {} : { advice: `--kind ${suggestion}` }),
  });
}

function askForKind(io: LightContext['io']): Promise<string> {
  return choose(
    'What do you want to test?',
    Object.entries(kinds).map(([name, { description }]) => [name, description]),
    io,
  );
}

async function draftOfKind(name: string): Promise<Draft> {
  const { template, edit, workload } = kindNamed(name);
  const text = await readFile(packageFile(`examples/${template}`), 'utf8');
  return { text, found: [], steps: [edit], command: 'test', flags: ['--workload', workload, '--time', '10'] };
}

function requireNewTargetFile(file: string, destination: string): void {
  if (!isTargetFile(path.basename(file))) {
    throw new UsageError({
      code: 'invalid-value',
      happened: `${file} is not the name of a TypeScript or JavaScript file`,
      expected: 'a name that ends in .ts, .js or .mjs',
    });
  }
  if (existsSync(destination)) throw unwritable(`${file} already exists`);
}

function unwritable(happened: string): UsageError {
  return new UsageError({
    code: 'invalid-value',
    happened,
    expected: 'a new file, in a directory that exists',
    advice: 'harness init with another name',
  });
}
