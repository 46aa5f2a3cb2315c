import { describe, expect, it } from 'vitest';
import { parseHistory } from '../../../../core/formats/index.ts';
import { readCheckOptions } from '../../../cli/check/options.ts';
import { judgeHistory } from '../model.ts';

type Step = readonly [f: string, input: unknown, output?: unknown];

/** Operations of one client, one after another. */
async function check(steps: readonly Step[], args: Record<string, string> = {}) {
  const lines = steps.flatMap(([f, input, output = null]) => [
    { process: 0, type: 'invoke', f, value: input },
    { process: 0, type: 'ok', f, value: output },
  ]);
  const reading = parseHistory(lines.map((line) => JSON.stringify(line)).join('\n'));
  const { events, result } = await judgeHistory(
    { reading, partition: 'key', isRun: false },
    readCheckOptions(args).settings,
  );
  return { verdict: result.verdict, notes: events.notes };
}

const read = (output: unknown): Step => ['read', null, output];

describe('the value is found in reads that returned', () => {
  it.each<[string, (value: number | null) => unknown]>([
    ['an object with one member', (value) => ({ count: value })],
    ['an object with a value and more', (value) => ({ version: 17, value })],
    ['a list of rows', (value) => (value === null ? [] : [value])],
  ])('%s', async (_, wrap) => {
    const steps: Step[] = [
      read(wrap(null)),
      ['write', 3, { version: 1 }],
      read(wrap(3)),
      ['cas', [3, 4]],
      read(wrap(4)),
    ];
    expect((await check(steps)).verdict).toBe('valid');
    expect((await check(steps)).notes).toHaveLength(1);
    expect((await check([...steps, read(wrap(3))])).verdict).toBe('invalid');
  });

  it.each(['nil', '', 'NULL', 'None'])('%j for no value', async (word) => {
    expect(await check([read(word), ['write', 'a'], read('a')])).toMatchObject({
      verdict: 'valid',
      notes: [expect.any(String)],
    });
    expect((await check([['write', 'a'], read(word)])).verdict).toBe('invalid');
  });
});

describe('a read stays as it is', () => {
  it('if an operation wrote a value of the same form', async () => {
    expect(await check([['write', [3]], read([3])])).toEqual({ verdict: 'valid', notes: [] });
    expect(await check([['write', null, [3]], read([3])])).toEqual({ verdict: 'valid', notes: [] });
    expect((await check([['write', [3]], ['write', 3], read([3])])).verdict).toBe('invalid');
    expect((await check([['write', ''], ['write', null], read('')])).verdict).toBe('invalid');
  });

  it('if only some reads have the form', async () => {
    expect((await check([['write', 3], read(3), read([3])])).verdict).toBe('invalid');
  });

  it('if the register began with such a value', async () => {
    expect((await check([read([3])], { initial: '[3]' })).verdict).toBe('valid');
  });
});

it.each<[string, Step, string, unknown, unknown]>([
  ['key-value', ['put', 'a', {}], 'get', 'a', 'b'],
  ['key-value-store', ['append', 'a'], 'get', 'a', 'b'],
  ['counter', ['add', 2], 'read', 2, 3],
  ['fifo-queue', ['enqueue', 2], 'dequeue', 2, 3],
  ['stack', ['push', 2], 'pop', 2, 3],
])('the value is found in the responses of a %s', async (model, change, f, right, wrong) => {
  expect(await check([change, [f, null, { value: right }]], { model })).toMatchObject({
    verdict: 'valid',
    notes: [expect.any(String)],
  });
  expect((await check([change, [f, null, { value: wrong }]], { model })).verdict).toBe('invalid');
});
