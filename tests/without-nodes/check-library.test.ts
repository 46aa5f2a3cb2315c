/**
 * `checkFile` of the built package, and `--map`. Only here do the user's functions and the check run in different
 * threads.
 */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import type * as Library from '../../harness/api/exports/checkers.ts';
import { eventsOf } from '../../harness/commands/check/test-support/check-text.ts';
import { runHarness, temporaryDirectory } from '../test-support/whole-run.ts';

const built = pathToFileURL(path.resolve(import.meta.dirname, '../../dist/harness/api/exports/checkers.js')).href;
const { checkFile } = (await import(built)) as typeof Library;

const directory = temporaryDirectory();
afterAll(() => directory.remove());

function write(name: string, text: string): string {
  const file = path.join(directory.path, name);
  writeFileSync(file, text);
  return file;
}

const lostAdd = (): string =>
  write('set.json', JSON.stringify(eventsOf([0, 'add', 1, 1, 1, 2], [1, 'read', null, [], 3, 4])));

it('checks with a model and with a checker, and refuses what is no history', async () => {
  const { verdict, notes, result } = await checkFile(lostAdd(), { model: 'set' });
  expect([verdict, notes, result.firstImpossible?.description]).toEqual(['invalid', [], 'read() → []']);
  expect((await checkFile(lostAdd(), { checker: 'set' })).verdict).toBe('invalid');
  await expect(checkFile(lostAdd(), { isolation: 'serializable' })).rejects.toMatchObject({
    problem: { code: 'history-unreadable' },
  });
});

it('runs a map and a checker that use variables of the caller', async () => {
  const question = 'Was anything read?';
  const evidence = [
    { kind: 'violation' as const, summary: 'Nothing.', operations: [], data: { unclonable: () => question } },
  ];
  let mapped = 0;
  const { result } = await checkFile(lostAdd(), {
    map: (event: Library.MappedEvent) => ({ ...event, index: mapped++ }),
    checker: {
      name: 'set',
      question,
      check: ({ history }: { history: readonly unknown[] }) => ({
        verdict: 'invalid' as const,
        question,
        summary: `${history.length} of ${mapped}`,
        examined: {},
        evidence,
      }),
    },
  });
  expect(result).toMatchObject({ verdict: 'invalid', summary: '4 of 4' });
});

it('rejects with the error of a checker', async () => {
  const error = new Error('broken');
  await expect(
    checkFile(lostAdd(), { checker: { name: 'own', question: '?', check: () => Promise.reject(error) } }),
  ).rejects.toBe(error);
});

it('ends at the time limit if a checker never does', async () => {
  const checker = { name: 'own', question: '?', check: () => new Promise<never>(() => undefined) };
  expect((await checkFile(lostAdd(), { checker, timeMs: 1 })).result).toMatchObject({
    verdict: 'unknown',
    question: '?',
  });
});

const goodMap = `export default (row: Record<string, string>) =>
  ({ process: row.who, type: 'ok', f: row.did, input: row.arg, output: row.got, call: Number(row.t0), return: Number(row.t1) });`;

it.each([
  [goodMap, 1, 'INVALID'],
  [goodMap.replace('row.got', 'row.gto'), 64, 'calls.csv, line 2: got output: undefined from the map'],
  ['export const map = () => null;', 64, 'is no function'],
  ['export default (', 64, 'could not be loaded'],
])('harness check --map %#', async (source, expected, said) => {
  write('calls.csv', 'who,did,arg,got,t0,t1\na,write,1,1,1,2\nb,read,,2,3,4\n');
  write('map.ts', source);
  const { code, stdout, stderr } = await runHarness(directory.path, 'check calls.csv --map map.ts');
  expect([code, stdout + stderr]).toEqual([expected, expect.stringContaining(said)]);
});
