/** Files that combine two awkward things, each of which the check handles by itself. */
import { describe, expect, it } from 'vitest';
import { looksIndependent, parseHistory } from '../../../core/formats/index.ts';
import { violationNotes } from './explain/violation-notes.ts';
import { judgeHistory } from './model.ts';
import type { CheckSettings } from './settings.ts';

const call = (
  process: number,
  f: string,
  input: unknown,
  output: unknown,
  [from, to]: readonly number[] = [],
  type = 'ok',
) => [
  { process, type: 'invoke', f, value: input, time: from },
  { process, type, f, value: output, time: to },
];

async function check(
  model: string,
  entries: readonly (object | readonly object[])[],
  more: Partial<CheckSettings> = {},
) {
  const lines = entries.flat().map((one) => JSON.stringify(one));
  const reading = parseHistory(lines.join('\n'));
  const partition = more.partition ?? (looksIndependent(reading.operations) ? 'tuple' : 'key');
  const settings = {
    model,
    nilReads: 'value',
    failedCas: 'ignore',
    timeMs: 60_000,
    memoryBytes: 1e9,
    workers: 1,
    ...more,
  } as CheckSettings;
  const judged = await judgeHistory({ reading, partition, isRun: false }, settings);
  return {
    verdict: judged.result.verdict,
    notes: [...reading.warnings, ...violationNotes(judged, reading, settings, partition)],
  };
}

describe('at equal times, a client keeps its own order', () => {
  it('across an operation without a known outcome', async () => {
    const before = [call(0, 'write', 1, 1, [0, 10]), call(0, 'write', 2, null, [10, 10], 'info')];
    expect(await check('register', [...before, call(0, 'read', null, null, [10, 20])])).toMatchObject({
      verdict: 'invalid',
    });
    expect(await check('register', [...before, call(0, 'read', null, 1, [10, 20])])).toMatchObject({
      verdict: 'valid',
    });
    expect(await check('register', [...before, call(1, 'read', null, null, [10, 20])])).toMatchObject({
      verdict: 'valid',
    });
  });

  it('across such an operation, with one entry for each', async () => {
    const entries = [
      { client: 0, f: 'write', value: 1, start: 0, end: 10 },
      { client: 0, f: 'write', value: 2, start: 10, end: 10, status: 'timeout' },
      { client: 0, f: 'read', value: null, start: 10, end: 20 },
    ];
    expect(await check('register', entries)).toMatchObject({ verdict: 'invalid' });
  });

  it('after a drain', async () => {
    const drained = [call(0, 'enqueue', 1, 1, [0, 5]), call(0, 'drain', null, [1, 2], [6, 10])];
    expect(await check('fifo-queue', [...drained, call(0, 'enqueue', 2, 2, [10, 20])])).toMatchObject({
      verdict: 'invalid',
    });
    expect(await check('fifo-queue', [...drained, call(1, 'enqueue', 2, 2, [10, 20])])).toMatchObject({
      verdict: 'valid',
    });
  });

  it('unless it does several things at once', async () => {
    const whole = (f: string, value: unknown, start: number, end: number) => ({ client: 0, f, value, start, end });
    const touching = [whole('write', 1, 0, 10), whole('read', null, 10, 20)];
    expect(await check('register', touching)).toMatchObject({ verdict: 'invalid' });
    expect(await check('register', [...touching, whole('read', 1, 5, 30)])).toMatchObject({ verdict: 'valid' });
  });
});

it('a client can release the lock that it may have acquired', async () => {
  const entries = [call(0, 'acquire', null, null, [], 'info'), call(0, 'release', null, null)];
  expect(await check('owner-mutex', entries)).toMatchObject({ verdict: 'valid' });
});

describe.each(['first', 'last'])('a %s line of the nemesis', (place) => {
  const around = (entries: readonly object[]) => {
    const nemesis = { process: 'nemesis', type: 'info', f: 'start' };
    return place === 'first' ? [nemesis, ...entries] : [...entries, nemesis];
  };

  it('needs no index', async () => {
    const indexed = [...call(0, 'write', 1, 1), ...call(1, 'write', 2, 2), ...call(2, 'read', null, 2)].map(
      (one, index) => ({
        ...one,
        index,
      }),
    );
    const swapped = [...indexed.slice(2, 4), ...indexed.slice(0, 2), ...indexed.slice(4)];
    expect(await check('register', around(swapped))).toEqual({ verdict: 'valid', notes: [] });
  });

  it('needs no time', async () => {
    const stale = [...call(0, 'write', 1, 1, [1, 2]), ...call(1, 'read', null, null, [3, 4])];
    expect(await check('register', around(stale))).toEqual({ verdict: 'invalid', notes: [] });
  });
});

it('a note says so if only some operations of clients have an index', async () => {
  const entries = [call(0, 'write', 1, 1).map((one, index) => ({ ...one, index })), call(1, 'read', null, 1)];
  expect(await check('register', entries)).toEqual({
    verdict: 'valid',
    notes: ['Only some operations have an index, so it was not used.'],
  });
});

describe('a drain', () => {
  const enqueued = [1, 2, 3].map((value) => call(0, 'enqueue', value, value));

  it('proves nothing if its outcome is unknown', async () => {
    expect(await check('unordered-queue', [...enqueued, call(0, 'drain', null, null, [], 'info')])).toMatchObject({
      verdict: 'unknown',
    });
  });

  it.each([
    ['These values are lost, because they were enqueued before it and never came out: 2, 3.', [], []],
    ['At least 1 of these values are lost', [call(1, 'dequeue', null, null, [], 'info')], []],
    ['the drain left a value behind', [], [call(0, 'dequeue', null, 2), call(0, 'dequeue', null, 3)]],
  ])('that leaves out values is explained: %s', async (said, before, after) => {
    const checked = await check('unordered-queue', [...enqueued, ...before, call(0, 'drain', null, [1]), ...after]);
    expect(checked).toEqual({ verdict: 'invalid', notes: [expect.stringContaining(said)] });
  });
});

describe('pairs [key value]', () => {
  const written = [call(0, 'write', ['a', 1], 'OK'), call(0, 'write', ['b', 2], true)];

  it.each([
    ['valid', [2, 3]],
    ['invalid', [1, 3]],
  ])('may be answered with OK or false: %s', async (verdict, cas) => {
    expect(await check('cas-register', [...written, call(0, 'cas', ['a', cas], false)])).toMatchObject({ verdict });
  });

  it.each([
    ['valid', [1]],
    ['invalid', []],
  ])('name the queue of a dequeue and of a drain: %s', async (verdict, drained) => {
    const entries = [
      call(0, 'enqueue', [7, 1], null),
      call(0, 'enqueue', ['7', 2], null),
      call(0, 'dequeue', ['7', null], ['7', 2]),
      call(0, 'drain', [7, null], [7, drained]),
    ];
    expect(await check('fifo-queue', entries)).toMatchObject({ verdict });
  });

  it('are suggested if a read names its key only with its result', async () => {
    const entries = [...written, call(0, 'read', null, ['a', 1])];
    expect(await check('register', entries)).toEqual({
      verdict: 'invalid',
      notes: [expect.stringContaining('use --partition tuple')],
    });
    expect(await check('register', entries, { partition: 'tuple' })).toEqual({ verdict: 'valid', notes: [] });
    const stale = [...written, call(0, 'read', null, ['a', 2])];
    expect(await check('register', stale, { partition: 'tuple' })).toEqual({ verdict: 'invalid', notes: [] });
  });
});

it.each([
  ['unknown', 22],
  ['invalid', 1],
])('a torn entry for a whole operation may have written a value that no other did: %s', async (verdict, read) => {
  const rows = ['client,op,value,call,return', '0,write,1,1,2', '0,write,2,3,4', `1,read,${read},5,9`, '0,write,22'];
  const { result } = await judgeHistory(
    { reading: parseHistory(rows.join('\n')), partition: 'key', isRun: false },
    { model: 'register', nilReads: 'value', failedCas: 'ignore', timeMs: 60_000, memoryBytes: 1e9, workers: 1 },
  );
  expect(result.verdict).toBe(verdict);
});

it('fractions on one counter leave the verdict on another', async () => {
  const on = (key: string, events: readonly object[]) => events.map((one) => ({ ...one, key }));
  const entries = [
    on('a', call(0, 'add', 0.1, null)),
    on('b', call(0, 'add', 1, null)),
    on('b', call(0, 'read', null, 500)),
  ];
  expect(await check('counter', entries)).toMatchObject({ verdict: 'invalid' });
});

it.each([
  ['valid', 1],
  ['invalid', 7],
])('a read counts that only the completion of a transaction has: %s', async (verdict, read) => {
  const write = (value: number) => ['w', 'y', value];
  const entries = [call(0, 'txn', [write(1)], null), call(0, 'txn', [write(2)], [['r', 'y', read], write(2)])];
  expect(await check('multi-register', entries)).toMatchObject({ verdict });
});
