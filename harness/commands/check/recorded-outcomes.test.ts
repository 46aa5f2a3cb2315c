import { describe, expect, it } from 'vitest';
import { type HistoryReading, parseHistory } from '../../../core/formats/index.ts';
import { forms } from '../../../core/formats/test-support/recorded.ts';
import { judgeHistory } from './model.ts';
import type { CheckSettings } from './settings.ts';

const write = (value: unknown, fields: object = {}) => ({ f: 'write', value, ...fields });
const read = (value: unknown, fields: object = {}) => ({ f: 'read', value, ...fields });
const cas = (value: unknown, fields: object = {}) => ({ f: 'cas', value, ...fields });

const judge = async (reading: HistoryReading, model: CheckSettings['model'] = 'cas-register') => {
  const settings = {
    model,
    nilReads: 'value',
    failedCas: 'ignore',
    timeMs: 60_000,
    memoryBytes: 1e9,
    workers: 1,
  } as const;
  return (await judgeHistory({ reading, partition: 'key', isRun: false }, settings)).result;
};
const verdictOf = async (reading: HistoryReading, model?: CheckSettings['model']) =>
  (await judge(reading, model)).verdict;

describe.each(['whole operations', 'events of the type return'] as const)('without a type, in %s', (form) => {
  const parse = forms[form];

  it.each<[object, string]>([
    [{ error: 'key not found' }, 'invalid'],
    [{ ok: false, err: 'etcdserver: key not found' }, 'invalid'],
    [{ ok: false, result: 'not found' }, 'invalid'],
    [{ error: { code: 'NotFound', message: 'k' } }, 'invalid'],
    [{ status: 'NOT_FOUND' }, 'invalid'],
    [{ type: 'error', error: 'no such key' }, 'invalid'],
    [{ ok: false }, 'unknown'],
    [{ error: 'sql: no rows in result set' }, 'unknown'],
    [{ error: 'table t: not found' }, 'unknown'],
    [{ status: 500, error: 'not found' }, 'unknown'],
    [{ status: 5 }, 'unknown'],
    [{ error: { code: 'NOT_FOUND', message: 'Table not found: kv' } }, 'unknown'],
    [{ error: { code: 'ENOENT', syscall: 'open', path: '/run/kv.sock' } }, 'unknown'],
    [{ status: 14 }, 'valid'],
    [{ error: 'rpc error: transport is closing, err: <nil>' }, 'valid'],
    [{ error: 'redis: nil' }, 'unknown'],
    [{ error: 'failed to get key x: redis: nil' }, 'unknown'],
    [{ error: 'Error from server (NotFound): configmaps "x" not found' }, 'unknown'],
    [{ error: 'server n1: key not found' }, 'unknown'],
    [{ error: 'key "session:1" not found' }, 'unknown'],
    [{ error: '{"errorCode":100,"message":"Key not found","index":7}' }, 'unknown'],
    [{ error: 'connection to server on socket "/tmp/s" failed: No such file or directory' }, 'valid'],
    [{ error: 'not leader, leader hint: nil' }, 'valid'],
    [{ message: 'connection refused' }, 'unknown'],
    [{ error: 'memcache: cache miss' }, 'unknown'],
    [{ error: 'dial tcp: lookup n1: no such host' }, 'valid'],
    [{ error: 'host not found' }, 'valid'],
    [{ error: 'leader not found' }, 'valid'],
    [{ ok: false, error: 'timeout' }, 'valid'],
    [{ error: {} }, 'valid'],
    [{ type: 'fail', error: 'key not found' }, 'valid'],
    [{ type: 'info', error: 'key not found' }, 'valid'],
  ])('a read with %j after a write is %s', async (fields, verdict) => {
    expect(await verdictOf(parse([write(1), read(1), read(null, fields)]))).toBe(verdict);
  });

  it.each(['REJECTED_BY_QUOTA', 'throttled', 'READONLY replica', 'limit of 10 reached', 'try later'])(
    'a write that returns %j may have had no effect',
    async (result) => {
      expect(await verdictOf(parse([write(1), write(2, { result }), read(1)]))).toBe('unknown');
      expect(await verdictOf(parse([write(1), write(2, { result }), read(3)]))).toBe('invalid');
    },
  );

  it.each<[CheckSettings['model'], string, unknown]>([
    ['counter', 'add', 1],
    ['set', 'add', [1]],
    ['append-log', 'append', [1]],
  ])('a %s that is missing is empty', async (model, f, state) => {
    const [missing, change] = [read(null, { error: 'key not found' }), { f, value: 1 }];
    expect(await verdictOf(parse([missing, change, read(state)]), model)).toBe('valid');
    expect(await verdictOf(parse([change, read(state), missing]), model)).toBe('invalid');
    expect(await verdictOf(parse([change, read(state), read(null, { type: 'ok', error: 'timeout' })]), model)).toBe(
      'valid',
    );
    expect(
      await verdictOf(parse([change, read(state), read(null, { type: 'ok', error: 'error: not found' })]), model),
    ).toBe('invalid');
  });

  it('1 may be success also beside other statuses', async () => {
    const others = [read(null, { status: 0 }), write(3, { status: -1 })];
    expect(
      await verdictOf(parse([write(1, { status: 1 }), write(2, { status: 1 }), read(1, { status: 1 }), ...others])),
    ).toBe('unknown');
    expect(
      await verdictOf(
        parse([write(1, { status: 0 }), write(2, { status: 1 }), write(3, { status: 14 }), read(1, { status: 0 })]),
      ),
    ).toBe('valid');
  });

  it('a number in an unknown field may be the sum that a counter returned', async () => {
    const add = { f: 'add', value: 5 };
    expect(await verdictOf(parse([add, add, read(null, { count: 10 })]), 'counter')).toBe('unknown');
  });

  it('an append may return the text that it found', async () => {
    const append = (value: string, result: string) => ({ f: 'append', value, result });
    const entries = [append('a', ''), append('b', 'a'), append('c', 'ab'), { f: 'get', value: 'ab' }];
    expect(await verdictOf(parse(entries), 'key-value')).toBe('invalid');
  });

  it('1 may be success also if the reads return texts', async () => {
    const [written, found] = [write('a', { status: 1 }), read(null, { result: 'a', status: 1 })];
    expect(await verdictOf(parse([written, found, write('b', { status: 0 }), read(null, { status: 0 }), found]))).toBe(
      'unknown',
    );
    expect(await verdictOf(parse([read(null, { status: 0 }), written, write('b', { status: 1 }), found]))).toBe(
      'unknown',
    );
  });

  it.each([
    { error: 'leader changed', details: [] },
    { code: 14, message: 'leader changed' },
  ])('where reads wrap their value, the response %j is no value', async (result) => {
    expect(await verdictOf(parse([write(7), read(null, { result: { value: 7 } }), read(null, { result })]))).toBe(
      'unknown',
    );
  });

  it.each(['cas_fail', 'not_found'])(
    'the status %s of a change is refused, because it may exclude an effect',
    (status) => {
      expect(() => parse([write(1), cas([1, 2], { status }), read(2)])).toThrow(/expected the outcome/);
    },
  );

  it.each<[object, object, string]>([
    [{ status: 200 }, { status: 503 }, 'valid'],
    [{ status: 200 }, { status: 0 }, 'unknown'],
    [{ code: 0 }, { code: 14 }, 'unknown'],
    [{ status: '200' }, { status: '503' }, 'valid'],
    [{ count: 5 }, { errorCode: 301 }, 'unknown'],
    [{ count: 5 }, { error: 'leader changed', count: 0 }, 'unknown'],
    [{ count: 5 }, { code: 5, message: 'key not found' }, 'invalid'],
    [{ count: 5 }, { code: 0, count: 0 }, 'invalid'],
  ])('where reads have the response %j, an empty one with %j is %s', async (usual, other, verdict) => {
    expect(await verdictOf(parse([write(1), read(1, { result: usual }), read(null, { result: other })]))).toBe(verdict);
  });

  it('"ok": false is a failure if a write has it too', async () => {
    expect(await verdictOf(parse([write(1), read(1), read(null, { ok: false }), write(2, { ok: false })]))).toBe(
      'valid',
    );
  });

  it('"ok": false is a failure if another read succeeds without a value', async () => {
    expect(await verdictOf(parse([read(null, { ok: true }), write(1), read(1), read(null, { ok: false })]))).toBe(
      'valid',
    );
  });

  it('a verdict that depends on a missing key says what to record', async () => {
    const { summary } = await judge(parse([write(1), read(1), read(null, { ok: false })]));
    expect(summary).toMatch(
      /"ok": false on line \d may mean that the read failed, or that it found nothing.*the value null/,
    );
  });

  it.each([{ status: 0 }, { err: 'OK' }, { error: '-' }, { error: [] }])('%j is success', async (fields) => {
    expect(await verdictOf(parse([write(1, fields), write(2, fields), read(1, fields)]))).toBe('invalid');
    expect(await verdictOf(parse([write(1, fields), write(2, fields), read(2, fields)]))).toBe('valid');
  });

  it.each<[number, number, string]>([
    [200, 0, 'valid'],
    [0, 14, 'valid'],
    [1, 0, 'unknown'],
    [0, 1, 'unknown'],
  ])('among the status %i, a lost write with the status %i is %s', async (usual, status, verdict) => {
    const [first, last] = [write(1, { status: usual }), read(1, { status: usual })];
    expect(await verdictOf(parse([first, last, write(2, { status }), last]))).toBe(verdict);
  });

  it('a note names a status or an error that leaves outcomes unknown', () => {
    expect(parse([write(1, { status: 7 })]).warnings).toEqual([expect.stringContaining('the status is 7')]);
    expect(parse([read(1, { error: 'fine' })]).warnings).toEqual([expect.stringContaining('If "fine" on line')]);
  });

  it.each<[number, string]>([
    [503, 'valid'],
    [404, 'invalid'],
    [14, 'unknown'],
  ])('an empty read with the status_code %i after a write is %s', async (code, verdict) => {
    const ok = { status_code: 200 };
    expect(await verdictOf(parse([write(1, ok), read(null, { status_code: code }), read(1, ok)]))).toBe(verdict);
  });
});

describe.each(Object.entries(forms))('in %s', (_, parse) => {
  it('a get whose response names a missing key found nothing', async () => {
    const get = (value: string, err: string) => ({ f: 'get', key: 'k', output: { value, err } });
    const put = { f: 'put', key: 'k', value: 'a', output: { err: '' } };
    expect(await verdictOf(parse([put, get('a', ''), get('', 'ErrNoKey')]), 'key-value')).toBe('invalid');
    expect(await verdictOf(parse([get('', 'ErrNoKey'), put, get('a', '')]), 'key-value')).toBe('valid');
  });

  it.each<[unknown, unknown]>([
    [{ status: 200 }, { status: 200 }],
    [{ status: 404 }, { status: 200 }],
    [true, true],
    [{ ok: true }, { ok: true }],
    [{ rows: 0 }, { rows: 1 }],
    [[], [{ v: 1 }]],
    ['HTTP/1.1 404 Not Found', 'HTTP/1.1 200 OK'],
  ])('a read with only %j found nothing if others have %j beside a value', async (ofEmpty, ofFull) => {
    const [empty, full] = [read(null, { result: ofEmpty }), read(1, { result: ofFull })];
    expect(await verdictOf(parse([empty, write(1), full]))).toBe('valid');
    expect(await verdictOf(parse([write(1), full, empty]))).toBe('invalid');
  });

  it.each<[unknown, unknown]>([
    [false, true],
    [{ code: 429 }, { code: 200 }],
    [[{ v: 1, age: 9 }], [{ v: 1, age: 8 }]],
  ])('a read with only %j is unclear if others have %j beside a value', async (ofEmpty, ofFull) => {
    expect(await verdictOf(parse([write(1), read(1, { result: ofFull }), read(null, { result: ofEmpty })]))).toBe(
      'unknown',
    );
  });

  it('a read with only a response found nothing if others have only a value', async () => {
    expect(await verdictOf(parse([read(null, { result: { status: 200 } }), write(1), read(1)]))).toBe('valid');
  });

  const flags = (written: boolean, swapped: boolean) => ({ written, swapped });
  const swap = [write(1, flags(true, false)), cas([1, 2], flags(false, true))];
  const unwritten = read(null, { result: '404 Not Found' });

  it.each<[string, string, object[]]>([
    ['a cas that swapped, but has the flag of writes as false', 'valid', [...swap, read(2, flags(false, false))]],
    ['the loss of such a cas', 'invalid', [...swap, read(1, flags(false, false))]],
    ['a cas whose flags contradict each other', 'unknown', [write(1), cas([1, 2], flags(false, true)), read(1)]],
    ['"404 Not Found" before a write', 'valid', [unwritten, write(1), read(null, { result: 1 })]],
    ['a cas with "UPDATE 0"', 'unknown', [write(1), cas([1, 2], { result: 'UPDATE 0' }), read(1)]],
    ['a cas with a count of 0', 'unknown', [write(1), cas([1, 2], { rows_affected: 0 }), read(1)]],
    [
      'a cas with a count of 0 in its response',
      'unknown',
      [write(1), cas([1, 2], { result: { rowCount: 0 } }), read(1)],
    ],
    ['a lost write with a timeout as a setting', 'invalid', [write(1), write(2, { timeout: 1 }), read(1)]],
    ['an empty read that counts its rows', 'invalid', [write(0), read(null, { rows: 0 })]],
    ['an empty read that names its server', 'invalid', [write(1), read(null, { served_by: 1 })]],
    ['a read whose result may be in an unknown field', 'unknown', [write(1), read(null, { seen: 1 })]],
    ['a read that is stale or empty', 'invalid', [write(1), write(2), read(null, { seen: 1 })]],
  ])('%s is %s', async (_what, verdict, entries) => {
    expect(await verdictOf(parse(entries))).toBe(verdict);
  });
});

describe.each([true, false])('beside the type ok (with times: %s)', (hasTimes) => {
  const parse = (
    entries: readonly { readonly f: string; readonly value?: unknown; readonly process?: string }[],
  ): HistoryReading => {
    const events = entries.flatMap((entry, process) => [
      { process: entry.process ?? process, type: 'invoke', f: entry.f, value: entry.f === 'read' ? null : entry.value },
      { process, type: 'ok', ...entry },
    ]);
    return parseHistory(
      events.map((event, time) => `${JSON.stringify(hasTimes ? { ...event, time } : event)}\n`).join(''),
    );
  };

  it.each([{ timeout: true }, { timed_out: true }, { status_code: 503 }])('%j is a guess', async (fields) => {
    expect(await verdictOf(parse([write(1), read(1), write(2, fields), read(1)]))).toBe('unknown');
  });

  it('a text that also stands beside the value of a read denies no cas', async () => {
    const fields = { result: 'n/a' };
    expect(await verdictOf(parse([write(1, fields), cas([1, 2], fields), read(1, fields)]))).toBe('invalid');
  });

  const acquires = (...results: readonly string[]) => parse(results.map((result) => ({ f: 'acquire', result })));

  it('acquires that return more names than a lock has outcomes all succeeded', async () => {
    expect(await verdictOf(acquires('alice', 'bob', 'carol', 'dave'), 'mutex')).toBe('invalid');
  });

  it.each([
    ['bob', 'invalid'],
    ['alice', 'unknown'],
    ['nah', 'unknown'],
  ])(
    'if the client alice gets the result alice, and the client bob gets %s, the verdict is %s',
    async (result, verdict) => {
      const entries = [
        { f: 'acquire', process: 'alice', result: 'alice' },
        { f: 'acquire', process: 'bob', result },
      ];
      expect(await verdictOf(parse(entries), 'mutex')).toBe(verdict);
    },
  );

  it.each([
    ['c1', 'unknown'],
    ['held by 1', 'unknown'],
    ['token-2', 'invalid'],
  ])('if c1 has the lock, and the acquire of c2 returns %j, the verdict is %s', async (result, verdict) => {
    const entries = [
      { f: 'acquire', process: 'c1', result: 'token-1' },
      { f: 'acquire', process: 'c2', result },
    ];
    expect(await verdictOf(parse(entries), 'mutex')).toBe(verdict);
  });

  it.each([
    ['alice', 'alice'],
    ['mine', 'busy'],
    ['yep', 'nah'],
    ['ja', 'nein', 'vielleicht'],
    ['alice', 'bob', 'carol', 'busy'],
  ])('acquires that return %s and %s are guesses, and the verdict names one', async (...results) => {
    expect(await judge(acquires(...results), 'mutex')).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('the result'),
    });
  });
});
