/** `harness init` writes the smallest target that runs, for the user's compose file or kind of system. */

import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { messageOf } from '../../../core/util/message-of.ts';
import { exitCodes, isTargetFile, suggest, UsageError } from '../../config/index.ts';
import { choose } from '../choose.ts';
import type { LightCommand, LightContext } from '../command.ts';
import type { Draft } from '../compose-draft.ts';
import { composeFiles } from '../compose-files.ts';
import { packageFile, tutorialFrom } from '../package-file.ts';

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
    edit: 'It needs the library: npm install pg',
    workload: 'bank',
  },
  redis: {
    template: 'templates/redis.ts',
    description: 'a Redis server',
    edit: 'It needs the library: npm install ioredis',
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
  summary: `Write a template for testing your own system (default file: ${defaultFile})`,
  flags: [
    {
      name: 'kind',
      group: 'System',
      kind: 'value',
      placeholder: 'kind',
      description: `What you test: ${Object.entries(kinds)
        .map(([name, { description }]) => `${name} (${description})`)
        .join(', ')}`,
      defaultText: `the compose file of this folder; without one, asks in a terminal, else ${defaultKind}`,
    },
  ],
  examples: [
    { line: 'harness init', explanation: 'beside a compose file: a target for its services, with a first journey' },
    {
      line: 'harness init shop.ts --kind http',
      explanation: 'then edit the file, and run: harness test --target ./shop.ts --workload registers',
    },
  ],
  isLight: true,
  run: async (args, { io, workingDirectory }) => {
    const file = typeof args['file'] === 'string' ? args['file'] : defaultFile;
    const destination = path.resolve(workingDirectory, file);
    requireNewTargetFile(file, destination);
    const kind = typeof args['kind'] === 'string' ? args['kind'] : undefined;
    const composeFile = composeFiles.map((name) => path.join(workingDirectory, name)).find(existsSync);
    const { text, edit, flags } =
      kind === undefined && composeFile !== undefined
        ? await draftOfCompose(composeFile, destination, io)
        : await draftOfKind(kind ?? (await askForKind(io)));
    // `wx` fails if the file exists by now, so that no work is overwritten.
    await writeFile(destination, text, { flag: 'wx' }).catch((cause: unknown) => {
      throw unwritable(`${file} cannot be written: ${messageOf(cause)}`);
    });
    io.stdout(
      [
        `Wrote ${file}. ${edit}${edit.endsWith('.') ? ' ' : '. '}Then run`,
        '',
        `  npx harness test --target ${path.isAbsolute(file) || file.startsWith('.') ? file : `./${file}`} ${flags} --time 10`,
        '',
        `New here? The tutorial goes from a compose file to a bug and its fix: ${tutorialFrom(workingDirectory)}`,
        '',
      ].join('\n'),
    );
    return exitCodes.valid.code;
  },
};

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

async function draftOfCompose(file: string, destination: string, io: LightContext['io']): Promise<Draft> {
  const { draftForCompose } = await import('../compose-draft.ts');
  return draftForCompose(await readFile(packageFile('examples/templates/compose.ts'), 'utf8'), file, destination, io);
}

async function draftOfKind(name: string): Promise<Draft> {
  const { template, edit, workload } = kindNamed(name);
  return { text: await readFile(packageFile(`examples/${template}`), 'utf8'), edit, flags: `--workload ${workload}` };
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
