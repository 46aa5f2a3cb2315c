/** `harness check --checker`: any checker of runs, on a history that another program recorded. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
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

type Call = readonly [process: number, f: string, argument: unknown, result: unknown, from: number, to: number];

async function checkCalls(flags: string, ...calls: readonly Call[]) {
  const events = calls.flatMap(([process, f, argument, result, from, to]) => [
    { process, type: 'invoke', f, value: argument, time: from },
    { process, type: 'ok', f, value: result, time: to },
  ]);
  const lines = events.sort((a, b) => a.time - b.time).map((event) => `${JSON.stringify(event)}\n`);
  writeFileSync(path.join(directory.path, 'calls.jsonl'), lines.join(''));
  return runHarness(directory.path, `check calls.jsonl --checker ${flags}`);
}

const long = 'x '.repeat(50_000);

it.each<[string, string, number, ...Call[]]>([
  ['a client sees its own addition at equal times', 'counter', 1, [0, 'add', 1, 1, 1, 2], [0, 'read', null, 0, 2, 3]],
  ['another client may miss it', 'counter', 0, [0, 'add', 1, 1, 1, 2], [1, 'read', null, 0, 2, 3]],
  [
    'each of two busy clients sees its own',
    'counter',
    1,
    [0, 'add', 1, 1, 1, 2],
    [0, 'read', null, 1, 2, 3],
    [1, 'add', 1, 1, 1, 2],
    [1, 'read', null, 0, 2, 3],
  ],
  [
    'they may miss the other',
    'counter',
    0,
    [0, 'add', 1, 1, 1, 2],
    [0, 'read', null, 1, 2, 3],
    [1, 'add', 1, 1, 1, 2],
    [1, 'read', null, 1, 2, 3],
  ],
  ['a drain shows a loss', 'queue', 1, [0, 'enqueue', 5, 5, 1, 2], [0, 'enqueue', 6, 6, 3, 4], [1, 'drain', null, [5], 5, 6]],
  ['a drain shows that all is there', 'queue', 0, [0, 'enqueue', 5, 5, 1, 2], [1, 'drain', null, [5], 5, 6]],
  ['"empty" is no value', 'queue', 0, [0, 'enqueue', 5, 5, 1, 2], [0, 'dequeue', null, 5, 3, 4], [0, 'dequeue', null, 'empty', 5, 6]],
  ['pairs name keys', 'set', 0, [0, 'add', ['x', 1], ['x', 1], 1, 2], [1, 'read', ['x', null], ['x', [1]], 3, 4]],
  ['a value that is no pair is refused', 'set --partition tuple', 64, [0, 'add', 1, 1, 1, 2]],
  ['false has two meanings', 'set', 2, [0, 'add', 1, 1, 1, 2], [0, 'add', 2, false, 3, 4], [1, 'read', null, [1], 5, 6]],
  ['a loss counts under both', 'set', 1, [0, 'add', 1, 1, 1, 2], [0, 'add', 2, false, 3, 4], [1, 'read', null, [], 5, 6]],
  ['a missing set has lost all', 'set', 1, [0, 'add', 1, 1, 1, 2], [1, 'read', null, [1], 3, 4], [1, 'read', null, null, 5, 6]],
  ['a missing counter is 0', 'counter', 1, [0, 'add', 1, 1, 1, 2], [1, 'read', null, 1, 3, 4], [1, 'read', null, null, 5, 6]],
  ['null may say nothing', 'set --nil-reads any', 0, [0, 'add', 1, 1, 1, 2], [1, 'read', null, [1], 3, 4], [1, 'read', null, null, 5, 6]],
  ['a counter is no set', 'set', 2, [0, 'add', 1, 1, 1, 2], [1, 'read', null, 1, 3, 4], [1, 'read', null, null, 5, 6]],
  ['a long value is shortened', 'set', 1, [0, 'add', long, long, 1, 2], [1, 'read', null, [], 5, 6]],
  ['a flag of models is refused', 'counter --initial 10', 64, [0, 'add', 1, 1, 1, 2], [0, 'read', null, 11, 3, 4]],
])('reads a file as a model does: %s', async (_, flags, code, ...calls) => {
  const { stdout, stderr, ...ran } = await checkCalls(flags, ...calls);
  expect(ran.code, stdout + stderr).toBe(code);
  expect(stdout.length).toBeLessThan(3_000);
  if (code !== 64) expect(stdout).toContain('jsonl, in the order of its times');
});

it('gives no verdict that depends on a guess about an outcome', async () => {
  const lines = [
    { process: 0, f: 'add', value: 1, call: 1, return: 2 },
    { process: 0, f: 'add', value: 2, result: 'connection reset', call: 3, return: 4 },
    { process: 1, f: 'read', value: [1], call: 5, return: 6 },
  ];
  writeFileSync(path.join(directory.path, 'guess.jsonl'), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  const { code, stdout } = await runHarness(directory.path, 'check guess.jsonl --checker set');
  expect([code, stdout]).toEqual([2, expect.stringContaining('on line 2 may or may not mean that the add succeeded')]);
});

it('names the line of a completion without an invocation', async () => {
  writeFileSync(path.join(directory.path, 'lone.jsonl'), '{"process":1,"type":"ok","f":"read","value":[1]}\n');
  const { code, stderr } = await runHarness(directory.path, 'check lone.jsonl --checker set');
  expect([code, stderr]).toEqual([64, expect.stringContaining('lone.jsonl, line 1: process 1 completes read')]);
});
