/** `harness check --checker`: any checker of runs, on a history that another program recorded. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { runHarness, temporaryDirectory } from '../support/whole-run.ts';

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

/** By the lines, the read comes after the write and misses it. */
function registerHistory(times: readonly number[], read: number | null): string {
  const events = [
    { process: 0, type: 'invoke', f: 'write', value: 1 },
    { process: 2, type: 'invoke', f: 'read', value: null },
    { process: 0, type: 'ok', f: 'write', value: 1 },
    { process: 1, type: 'invoke', f: 'read', value: null },
    { process: 2, type: 'ok', f: 'read', value: 1 },
    { process: 1, type: 'ok', f: 'read', value: read },
  ];
  return events.map((event, at) => `${JSON.stringify({ ...event, key: 'a', time: times[at] })}\n`).join('');
}

it.each([
  ['', 2, '--order recorded or --order times'],
  ['--order recorded', 1, 'INVALID'],
  ['--order times', 0, '✓ VALID'],
])('judges by both orders if times go backwards %s', async (flags, code, words) => {
  writeFileSync(path.join(directory.path, 'back.jsonl'), registerHistory([10, 11, 30, 20, 40, 50], null));
  const ran = await runHarness(directory.path, `check back.jsonl --checker linearizable ${flags}`);
  expect([ran.code, ran.stdout]).toEqual([code, expect.stringContaining(words)]);
});

it('never calls a run valid that was cut off', async () => {
  mkdirSync(path.join(directory.path, 'cut'));
  writeFileSync(path.join(directory.path, 'cut', 'history.jsonl'), registerHistory([1, 2, 3, 4, 5, 6], 1));
  const { code, stdout } = await runHarness(directory.path, 'check cut --checker linearizable');
  expect([code, stdout]).toEqual([2, expect.stringContaining('the run was cut off')]);
});
