/**
 * What the command prints, kept in `saved/`: a change of a name, of an order or of a schedule shows up as a change of a
 * file. Where it is meant, write the files again:
 *
 *     npx vitest run --project without-nodes saved-output --update
 */

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { registry } from '../../harness/registry.ts';
import { planRun } from '../test-support/rehearsal.ts';

const main = path.resolve(import.meta.dirname, '../../dist/harness/cli/main.js');
const execute = promisify(execFile);

let directory = '';
beforeAll(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'seamproof-saved-'));
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

/** What it prints in an empty directory, where nothing configures it. */
async function print(line: string): Promise<string> {
  const env = { PATH: process.env['PATH'], NO_COLOR: '1' };
  return (await execute(process.execPath, [main, ...line.split(' ')], { cwd: directory, env })).stdout;
}

/** Each line with what it prints. JSON is spread over lines, so that a difference can be read. */
async function transcript(lines: readonly string[], run = print): Promise<string> {
  const parts: string[] = [];
  for (const line of lines) {
    const printed = await run(line);
    parts.push(
      `$ harness ${line}\n${line.endsWith('--json') ? `${JSON.stringify(JSON.parse(printed), null, 2)}\n` : printed}`,
    );
  }
  return parts.join('\n');
}

const kinds = ['nemeses', 'workloads', 'checkers', 'bugs', 'targets', 'drivers', 'reporters', 'protocols'];

it('lists the same names and options in the same order', async () => {
  await expect(await transcript(kinds.map((kind) => `list ${kind} --json`))).toMatchFileSnapshot('saved/lists.txt');
});

it('gives the same help, for itself and for each of its commands', async () => {
  const [, commands = ''] = /^Commands\n(.*?)\n\n/ms.exec(await print('--help')) ?? [];
  const names = Array.from(commands.matchAll(/^ {2}([a-z]+)/gm), ([, name]) => name);
  expect(names).toContain('test');
  await expect(await transcript(['--help', ...names.map((name) => `${name} --help`)])).toMatchFileSnapshot(
    'saved/help.txt',
  );
});

/** The reference pipeline has only one version, its nodes share a network, and they can't leave. */
const impossible = ['upgrade', 'packet-loss', 'membership'];

it('plans the same faults from the same seed', async () => {
  const names = registry.nemeses.flatMap(({ name, isOnlyPlanned }) =>
    isOnlyPlanned || impossible.includes(name) ? [] : name,
  );
  const lines = names.map((name) => `test --nemesis ${name} --seed 42 --dry-run --json`);
  // In this process, since a new one for each takes half a minute in all.
  const plan = (line: string) => planRun(line.split(' ').slice(1), directory);
  expect(lines).not.toEqual([]);
  await expect(await transcript(lines, plan)).toMatchFileSnapshot('saved/schedules.txt');
});
