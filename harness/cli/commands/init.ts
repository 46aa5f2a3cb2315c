/** `harness init` writes the smallest target that runs, for the kind of system that the user has. */

import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline/promises';
import { fileURLToPath } from 'node:url';
import { tableText } from '../../../core/util/table.ts';
import { exitCodes, isTargetFile, suggest, UsageError } from '../../config/index.ts';
import type { LightCommand } from '../command.ts';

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
const defaultKind = 'http';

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
      defaultText: `asks in a terminal, else ${defaultKind}`,
    },
  ],
  examples: [
    {
      line: 'harness init shop.ts',
      explanation: 'then edit the file, and run: harness test --target ./shop.ts --workload registers',
    },
  ],
  isLight: true,
  run: async (args, { io, workingDirectory }) => {
    const file = typeof args['file'] === 'string' ? args['file'] : defaultFile;
    const { template, edit, workload } = kindNamed(
      typeof args['kind'] === 'string' ? args['kind'] : await askForKind(io.isTty),
    );
    await writeTemplate(workingDirectory, file, template);
    io.stdout(
      [
        `Wrote ${file}. ${edit}${edit.endsWith('.') ? ' ' : '. '}Then run`,
        '',
        `  npx harness test --target ${path.isAbsolute(file) || file.startsWith('.') ? file : `./${file}`} --workload ${workload} --time 10`,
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

/** Asks only a person: a script that waits for an answer would wait for ever. */
async function askForKind(isTty: boolean): Promise<string> {
  if (!isTty || !process.stdin.isTTY) return defaultKind;
  const names = Object.keys(kinds);
  const rows = Object.entries(kinds).map(([name, { description }], at) => [String(at + 1), name, description]);
  const choices = tableText(rows, { indent: '  ' });
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    const answer = (await terminal.question(`What do you want to test?\n${choices}Number or name [1]: `)).trim();
    return answer === '' ? defaultKind : (names[Number(answer) - 1] ?? answer);
  } finally {
    terminal.close();
  }
}

async function writeTemplate(workingDirectory: string, file: string, template: string): Promise<void> {
  if (!isTargetFile(path.basename(file))) {
    throw new UsageError({
      code: 'invalid-value',
      happened: `${file} is not the name of a TypeScript or JavaScript file`,
      expected: 'a name that ends in .ts, .js or .mjs',
    });
  }
  const text = await readFile(templateFile(template), 'utf8');
  try {
    // `wx` fails if the file exists, so that no work is overwritten.
    await writeFile(path.resolve(workingDirectory, file), text, { flag: 'wx' });
  } catch (cause) {
    const exists = cause instanceof Error && 'code' in cause && cause.code === 'EEXIST';
    const happened = exists
      ? `${file} already exists`
      : `${file} cannot be written: ${cause instanceof Error ? cause.message : String(cause)}`;
    throw new UsageError(
      {
        code: 'invalid-value',
        happened,
        expected: 'a new file, in a directory that exists',
        advice: 'harness init with another name',
      },
      { cause },
    );
  }
}

/** Finds the template in the package. It's one folder further up when this file runs from `dist/`. */
function templateFile(name: string): string {
  const here = path.dirname(fileURLToPath(import.meta.url));
  const found = ['../../..', '../../../..'].map((up) => path.resolve(here, up, 'examples', name)).find(existsSync);
  if (found === undefined) throw new Error(`examples/${name} is missing from the package (looked from ${here})`);
  return found;
}
