/** `harness check --checker`: any checker of runs, on a history that another program recorded. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { eventsOf, type TimedCall } from '../../harness/commands/check/test-support/check-text.ts';
import { runHarness, temporaryDirectory } from '../test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

/** A bank of two accounts, as Jepsen records it. The second read misses something of the second account. */
function write(name: string, missing: number): void {
  const calls = [
    [':transfer', '{:from 0, :to 1, :amount 5}', '{:from 0, :to 1, :amount 5}'],
    [':read', 'nil', '{0 95, 1 105}'],
    [':read', 'nil', `{0 95, 1 ${105 - missing}}`],
  ];
  const lines = calls.flatMap(([f, argument, result], at) => [
    `{:type :invoke, :f ${f}, :value ${argument}, :process 0, :time ${2 * at}, :index ${2 * at}}`,
    `{:type :ok, :f ${f}, :value ${result}, :process 0, :time ${2 * at + 1}, :index ${2 * at + 1}}`,
  ]);
  writeFileSync(path.join(directory.path, name), `${lines.join('\n')}\n`);
}

it('judges a recorded history, and says which checkers there are', async () => {
  write('right.edn', 0);
  write('wrong.edn', 1);
  expect(await runHarness(directory.path, 'check right.edn --checker bank')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('✓ VALID'),
  });
  const wrong = await runHarness(directory.path, 'check wrong.edn --checker bank --json');
  expect({ code: wrong.code, ...(JSON.parse(wrong.stdout) as object) }).toMatchObject({
    code: 1,
    checker: 'bank',
    verdict: 'invalid',
    summary: 'A read shows a total of 199, but other reads show 200.',
  });
  expect(await runHarness(directory.path, 'check right.edn --checker bnak')).toMatchObject({
    code: 64,
    stderr: expect.stringContaining('--checker bank'),
  });
  expect(await runHarness(directory.path, 'check right.edn --checker queue')).toMatchObject({
    code: 2,
    stdout: expect.stringContaining('UNKNOWN'),
  });
});

const jsonLines = (...calls: readonly TimedCall[]): string =>
  eventsOf(...calls)
    .map((event) => `${JSON.stringify({ ...event, key: 'a' })}\n`)
    .join('');

it('never calls a run valid that was cut off', async () => {
  mkdirSync(path.join(directory.path, 'cut'));
  writeFileSync(
    path.join(directory.path, 'cut', 'history.jsonl'),
    jsonLines([0, 'write', 1, 1, 1, 2], [1, 'read', null, 1, 3, 4]),
  );
  const { code, stdout } = await runHarness(directory.path, 'check cut --checker linearizable');
  expect([code, stdout]).toEqual([2, expect.stringContaining('the run was cut off')]);
});

it('never calls the transactions of a run valid that was cut off', async () => {
  mkdirSync(path.join(directory.path, 'transactions'));
  const append = [['append', 'x', 1]];
  const history = jsonLines([0, 'txn', append, append, 1, 2], [1, 'txn', [['r', 'x', null]], [['r', 'x', [1]]], 3, 4]);
  writeFileSync(path.join(directory.path, 'transactions', 'history.jsonl'), history);
  const { code, stdout } = await runHarness(directory.path, 'check transactions');
  expect([code, stdout]).toEqual([2, expect.stringContaining('the run was cut off')]);
});

it('says how it read the file, and shortens a long value', async () => {
  const long = 'x '.repeat(50_000);
  writeFileSync(
    path.join(directory.path, 'long.jsonl'),
    jsonLines([0, 'add', long, long, 1, 2], [1, 'read', null, [], 5, 6]),
  );
  const { code, stdout } = await runHarness(directory.path, 'check long.jsonl --checker set');
  expect([code, stdout]).toEqual([1, expect.stringContaining('jsonl, in the order of its times')]);
  expect(stdout.length).toBeLessThan(3_000);
});

it.each([
  ['--use mine.mjs', '--use has no effect: there is no --checker'],
  ['--checker linearizable --workers 2', '--workers has no effect'],
])('says that check %s has a flag without effect', async (flags, note) => {
  writeFileSync(path.join(directory.path, 'one.jsonl'), jsonLines([0, 'write', 1, 1, 1, 2]));
  expect((await runHarness(directory.path, `check one.jsonl ${flags}`)).stderr).toContain(`note: ${note}`);
});
