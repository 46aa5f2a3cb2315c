/** The answers of `harness check` to histories whose explanation could mislead. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { answerTo } from '../../harness/cli/check/test-support/answer.ts';
import { temporaryDirectory } from '../test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

const call = (f: string, input: unknown, output: unknown, type = 'ok') => [
  { process: 0, type: 'invoke', f, value: input },
  { process: 0, type, f, value: output },
];

async function check(flags: string, ...entries: readonly (object | readonly object[])[]) {
  const lines = entries.flat().map((entry) => `${JSON.stringify(entry)}\n`);
  writeFileSync(path.join(directory.path, 'history.jsonl'), lines.join(''));
  return answerTo(directory.path, `history.jsonl ${flags}`);
}

it('names the process of the file, also after an unknown outcome', async () => {
  const { stdout } = await check('', call('write', 1, 1, 'info'), call('write', 2, 2, 'fail'), call('read', null, 2));
  expect(stdout).toContain('Aborted read: read() → 2 by process 0');
});

it('lists no possible values if they depend on an unknown initial state', async () => {
  const open = await check('--initial any', call('cas', [4, 5], false), call('read', null, 4));
  expect([open.code, open.stdout]).toEqual([1, expect.not.stringContaining('possible.')]);
  const known = await check('--initial any', call('write', 3, 3), call('read', null, 4));
  expect(known.stdout).toContain('only 3 was possible');
});

it.each([
  ['register', 'x'.repeat(100_000), '--initial any'],
  ['set', Array.from({ length: 20 }, (_, at) => `${at} ${'x'.repeat(5_000)}`), '--initial '],
])('shortens a long initial state of a %s in its advice', async (model, value, advice) => {
  const { code, stdout, stderr } = await check(
    `--model ${model}`,
    call('read', null, value),
    call('read', null, value),
  );
  expect([code, stderr]).toEqual([1, expect.stringContaining(advice)]);
  expect(stdout.length + stderr.length).toBeLessThan(10_000);
});

it('takes a compare-and-set that was answered with "fail" as refused', async () => {
  expect(await check('', call('write', 1, 1), call('cas', [5, 2], 'fail'), call('read', null, 1))).toMatchObject({
    code: 0,
  });
  expect(
    await check('', call('write', 1, 1), call('cas', [1, 'fail'], 'fail'), call('read', null, 'fail')),
  ).toMatchObject({ code: 0 });
});

it('says why two orders count if whole operations all have the same time', async () => {
  const whole = (index: number, f: string, value: number) => ({ index, client: index, f, value, call: 0, return: 0 });
  const { code, stdout } = await check('', whole(0, 'write', 1), whole(1, 'write', 2), whole(2, 'read', 1));
  expect([code, stdout]).toEqual([2, expect.stringContaining('all times are equal')]);
});

it('chooses the initial state that explains most by time, not by line', async () => {
  const timed = (process: number, from: number, events: readonly object[]) =>
    events.map((one, at) => ({ ...one, process, time: from + at }));
  const { stderr } = await check(
    '--initial any',
    timed(0, 10, call('read', null, 1)),
    timed(1, 0, call('read', null, 2)),
  );
  expect(stderr).toContain('begins with 2');
});

it.each([
  [0, [{ value: null, result: 'miss' }], []],
  [1, [], [{ value: null, result: 'miss' }]],
])('takes words beside the values of reads for remarks: exit code %i', async (code, before, after) => {
  const read = (end: object) => call('read', null, null).map((event, at) => (at === 0 ? event : { ...event, ...end }));
  const entries = [...before.map(read), call('write', 1, 1), read({ value: 1, result: 'hit' }), ...after.map(read)];
  expect(await check('', ...entries)).toMatchObject({ code });
});
