import { describe, expect, it } from 'vitest';
import type { CheckOptions } from './options.ts';
import { checkText, eventsOf } from './test-support/check-text.ts';

const writeAndRead = (read: unknown): readonly object[] =>
  eventsOf([0, 'write', 3, 3, 1, 2], [1, 'read', null, read, 3, 4]);

describe('values that a literal check calls invalid', () => {
  it.each<[string, CheckOptions, readonly object[], string]>([
    ['a read of {"value":3}', { model: 'register' }, writeAndRead({ value: 3 }), '--map'],
    ['a read of [3]', { model: 'register' }, writeAndRead([3]), '--map'],
    [
      'a read of null during the first add',
      { model: 'counter' },
      eventsOf([0, 'add', 1, 1, 1, 4], [1, 'read', null, null, 2, 3], [1, 'read', null, 1, 5, 6]),
      'counts as a read of 0',
    ],
    [
      'a dequeue of "empty"',
      { model: 'fifo-queue' },
      eventsOf([0, 'dequeue', null, 'empty', 1, 2], [0, 'enqueue', 1, 1, 3, 4], [0, 'dequeue', null, 1, 5, 6]),
      '--map',
    ],
  ])('%s is valid, with a note', async (_, options, entries, note) => {
    expect(await checkText(entries, options)).toMatchObject({
      result: { verdict: 'valid' },
      notes: [expect.stringContaining(note)],
    });
  });

  it('stay invalid if the value in them is wrong', async () => {
    expect((await checkText(writeAndRead({ value: 4 }))).result.verdict).toBe('invalid');
  });
});

describe('--map is named', () => {
  const whole = (f: string, value: unknown, call: number, more = {}): object => ({
    client: 0,
    f,
    value,
    call,
    return: call + 1,
    ...more,
  });

  it('by a note about a guess, and by a verdict that depends on it', async () => {
    const { result } = await checkText([
      whole('write', 1, 1),
      whole('write', 2, 3, { result: 'connection reset' }),
      whole('read', 1, 5),
    ]);
    expect(result).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining('--map') });
    const { notes } = await checkText([whole('write', 1, 1), whole('read', undefined, 3, { ret: 1 })]);
    expect(notes).toEqual([expect.stringMatching(/"ret".*--map/)]);
  });

  it.each(['{"who":"a","did":"put"}\n', '[{"who":"a"}]', '[0,"put",1]\n', 'who,did\na,put\n'])(
    'by the refusal of %j',
    async (text) => {
      await expect(checkText(text)).rejects.toMatchObject({ problem: { advice: expect.stringContaining('--map') } });
    },
  );

  it('not for EDN, which a map cannot read', async () => {
    const problem = {
      code: 'history-unreadable',
      happened: 'history, line 1: got "okk"',
      expected: expect.stringContaining('ok, fail'),
    };
    await expect(checkText('{:process 0, :type :okk, :f :read}\n')).rejects.toHaveProperty('problem', problem);
  });
});

it.each([
  ['enqueue', '--model fifo-queue or --model unordered-queue'],
  ['txn', '--model list-append or --model rw-register'],
  ['frob "it"', '--map'],
])('advises on the function %s, which the model lacks', async (f, advice) => {
  await expect(checkText(eventsOf([0, f, 1, 1, 1, 2]), { model: 'register' })).rejects.toMatchObject({
    problem: {
      happened: expect.stringContaining('history, line 1: the model register has no'),
      advice: expect.stringContaining(advice),
    },
  });
});

describe('transactions', () => {
  const lostAppend = eventsOf(
    [0, 'txn', [['append', 1, 7]], [['append', 1, 7]], 1, 2],
    [1, 'txn', [['r', 1, null]], [['r', 1, []]], 3, 4],
  );

  it('are recognised by the file, and judged by the promised level', async () => {
    expect(await checkText(lostAppend)).toMatchObject({ kind: 'transactions', result: { verdict: 'invalid' } });
    expect(await checkText(lostAppend, { isolation: 'serializable' })).toMatchObject({
      result: { promised: 'serializable' },
    });
  });

  it('refuse options of models, also if only the file shows them', async () => {
    await expect(checkText(lostAppend, { initial: 0 })).rejects.toThrow('--initial has no effect on transactions');
  });
});

it.each<[object, string]>([
  [{ nilRead: 'any' }, 'there is no option "nilRead"'],
  [{ model: 'regster' }, 'there is no model "regster"'],
  [{ checker: 'bnak' }, 'there is no checker "bnak"'],
  [{ checker: 'set', model: 'set' }, '--checker and --model are both given'],
  [{ checker: 'counter', initial: 10 }, '--initial has no meaning with --checker'],
  [{ checker: 'queue', nilReads: 'any' }, '--nil-reads has no meaning with --checker'],
  [{ checker: 'set', partition: 'none' }, '--partition none has no meaning with --checker'],
  [{ isolation: 'repeatable-read' }, 'has two meanings'],
  [{ isolation: 'serialisable' }, 'there is no isolation level "serialisable"'],
  [{ isolation: 'serializable', model: 'register' }, 'together with --model register'],
  [{ model: 'list-append', anyInitial: true }, '--initial has no effect on transactions'],
  [{ model: 'list-append', map: () => null }, '--map has no effect on transactions'],
  [{ map: 'map.ts' }, '--map is "map.ts"'],
  [{ map: () => null, format: 'edn' }, "--map can't read --format edn"],
  [{ initial: new Map() }, '--initial holds a Map'],
  [{ initial: 0, anyInitial: true }, 'both given'],
  [{ anyInitial: 'yes' }, 'anyInitial is "yes"'],
  [{ timeMs: '5s' }, '--time-limit is "5s"'],
])('refuses the options %j', async (options, message) => {
  await expect(checkText(writeAndRead(3), options)).rejects.toThrow(message);
});
