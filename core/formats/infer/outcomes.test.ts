import { describe, expect, it } from 'vitest';
import { parseHistory } from '../read.ts';

const read = (...entries: readonly object[]) =>
  parseHistory(entries.map((one) => JSON.stringify(one)).join('\n')).operations;
const write = { process: 0, f: 'write', value: 1 };

const forms = {
  'one entry for a whole operation': (fields: object) => read({ ...write, call: 10, return: 20, ...fields })[1],
  'an entry for a return': (fields: object) =>
    read(
      { ...write, ...fields, type: 'invoke', time: 10, status: null },
      { ...write, type: 'return', time: 20, ...fields },
    )[1],
};

describe.each(Object.entries(forms))('%s', (_, completionOf) => {
  it.each<[string, object]>([
    ['ok', {}],
    ['ok', { error: '' }],
    ['ok', { error: '<nil>' }],
    ['ok', { success: 1 }],
    ['ok', { status: 'ok', error: 'slow' }],
    ['info', { error: 'timeout' }],
    ['info', { result: '', error: 'timeout' }],
    ['info', { result: 'ERR', error: 'timeout' }],
    ['info', { result: 'timeout' }],
    ['ok', { timeout: 5000 }],
    ['ok', { output: { ok: false, unknown: false, err: '' } }],
    ['info', { timed_out: true }],
    ['info', { errorMessage: 'no leader' }],
    ['info', { output: { Unknown: true } }],
    ['info', { output: { ok: false, error: 'timeout' } }],
    ['info', { success: 0 }],
    ['info', { success: 'False' }],
    ['info', { status: 'timeout' }],
    ['info', { status: 503 }],
    ['info', { type: 'ok', ok: false, error: 'timeout' }],
    ['ok', { status: 'done' }],
    ['ok', { f: 'read', value: null, result: { n: 1, error: 'none yet' } }],
    ['info', { f: 'read', value: null, result: { value: 0, err: 'timeout' } }],
    ['info', { f: 'read', result: 'timeout' }],
    ['fail', { status: 'failed' }],
    ['fail', { f: 'cas', value: [1, 2], ok: false }],
  ])('ends as %s with %j', (type, fields) => {
    expect(completionOf(fields)?.type).toBe(type);
  });

  it.each<[unknown, object]>([
    [0, { f: 'append', value: 'a', result: 0 }],
    [3, { result: 3 }],
    [false, { result: false }],
    [false, { f: 'acquire', value: 'b', result: false }],
    [true, { f: 'contains', result: true }],
    [false, { f: 'cas', value: [1, 2], status: 'ok', ok: false }],
    [false, { type: 'ok', success: false }],
    [null, { f: 'read', value: 'no such key', status: 404 }],
    [null, { f: 'read', value: '', result: 'gone', status: 404 }],
    [[['r', 'x', 9]], { f: 'txn', value: [['r', 'x', 9]], result: true }],
    [5, { f: 'acquire', value: 5, result: true }],
    [1, { result: true }],
    [1, { result: '' }],
    [1, { result: 'OK' }],
    [1, { f: 'read', result: 'ok' }],
    [1, { f: 'read', response: { status: 200 } }],
    [3, { f: 'read', value: 0, result: 3 }],
  ])('has the result %j with %j', (value, fields) => {
    expect(completionOf(fields)?.value).toEqual(value);
  });

  it('is refused if a read has two results', () => {
    expect(() => completionOf({ f: 'read', value: 2, result: 3 })).toThrow(
      /expected one result of the read, got the value 2 and the result 3/,
    );
  });
});

it.each<[string, unknown, unknown, object]>([
  ['read', null, 3, { result: [{ id: 0, val: 3 }] }],
  ['read', null, 0, { result: 'found' }],
  ['read', null, null, { ok: false }],
  ['write', null, 3, { result: 1 }],
  ['contains', 1, false, { ok: false }],
])('a %s of %j that ended as ok with the value %j keeps it beside %j', (f, input, value, fields) => {
  const [, completion] = read(
    { process: 0, type: 'invoke', f, value: input },
    { process: 0, type: 'ok', f, value, ...fields },
  );
  expect(completion).toMatchObject({ type: 'ok', value });
});

it('the status counts if the field type names the function', () => {
  expect(read({ client: 0, type: 'write', value: 1, status: 'failed', call: 1, return: 2 })[1]).toMatchObject({
    f: 'write',
    type: 'fail',
  });
});

it('a status beside the type ok is not the outcome', () => {
  expect(read({ ...write, type: 'invoke' }, { ...write, type: 'ok', status: 'shipped' })[1]?.type).toBe('ok');
});

it('a completion in EDN that says :ok false has that answer', () => {
  const text =
    '{:process 0 :type :invoke :f :cas :value [1 2] :time 1} {:process 0 :type :ok :f :cas :value [1 2] :ok false :time 2}';
  expect(parseHistory(text).operations[1]).toMatchObject({ type: 'ok', value: false });
});

it('a call and a return in different units are refused', () => {
  expect(() => read({ ...write, start_ms: 1, end_ns: 2_000_000 })).toThrow(
    /expected the call and the return in one unit/,
  );
});

it('a note says what is missing if entries have only a duration', () => {
  expect(parseHistory(JSON.stringify({ ...write, start: 1, duration: 2 })).warnings).toEqual([
    expect.stringContaining('No entry has a time of return'),
  ]);
});
