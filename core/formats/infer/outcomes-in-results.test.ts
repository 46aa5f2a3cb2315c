import { describe, expect, it } from 'vitest';
import { endsOf, forms } from '../test-support/recorded.ts';

const write = (value: unknown, result?: unknown) => ({ f: 'write', value, result });
const read = (value: unknown, result: unknown) => ({ f: 'read', value, result });
const cas = (result: unknown) => ({ f: 'cas', value: [5, 2], result });

describe.each(Object.entries(forms))('a result in %s', (_, parse) => {
  const last = (entries: readonly object[]) => endsOf(parse(entries)).at(-1);

  it.each([
    ['ok', 'ok null'],
    ['not_found', 'ok null'],
    ['timeout', 'info null'],
    ['fail', 'fail null'],
  ])('is the outcome of a read without a value if other reads have "ok" there: %s', (result, end) => {
    const reading = parse([read(null, result), write(1, 'ok'), read(1, 'ok')]);
    expect(endsOf(reading)).toEqual([end, 'ok 1', 'ok 1']);
    expect(reading.warnings).toEqual([expect.stringContaining(`the result "${result}" was taken as the outcome`)]);
  });

  it('keeps the face value of a read whose outcome is a guess', () => {
    const reading = parse([read(null, 'the moon is down'), write(1, 'ok'), read(1, 'ok')]);
    expect(endsOf(reading)[0]).toBe('info null');
    expect(endsOf({ ...reading, ...reading.guesses?.atFaceValue })[0]).toBe('ok null');
  });

  it.each<[string, string, object[]]>([
    [
      '"ok" was written, but reads have their value apart',
      'ok null',
      [write('ok', 'ok'), read('ok', 'ok'), read(null, 'ok')],
    ],
    ['no read has a value', 'ok null', [write(1, 'ok'), read(null, 'ok')]],
    ['the register holds numbers', 'info null', [write(1), read(null, 1), read(null, 'timeout')]],
    ['it reads as an error', 'info null', [write('a'), read(null, 'a'), read(null, 'ERR no leader')]],
    ['an error stands beside a value', 'info 0', [write(1), read(0, 'connection reset')]],
    ['the response only denies', 'info null', [write(1), read(null, { ok: false })]],
  ])('is the outcome of a read if %s', (_why, end, entries) => {
    expect(last(entries)).toBe(end);
  });

  it.each<[string, string, object[]]>([
    ['it was written', 'ok "timeout"', [write('timeout', 'ok'), read(null, 'timeout')]],
    ['it may be the initial state', 'ok "pending"', [write('paid', 'ok'), read(null, 'pending')]],
    ['other reads have values there', 'ok "OK"', [write(1, 'OK'), read(null, 1), read(null, 'OK')]],
    ['it is made of written texts', 'ok "a error"', [write('a '), write('error'), read(null, 'a error')]],
    ['a write repeats it', 'ok "failed"', [write('new', 'new'), write('failed', 'failed')]],
    ['no write says "ok"', 'ok "etag-b"', [write(1, 'etag-a'), write(2, 'etag-b')]],
    ['it confirms', 'ok "created"', [write(1, 'ok'), write(2, 'created')]],
    [
      'it is a stored document',
      'ok {"status":"failed"}',
      [write({ status: 'failed' }), read(null, { status: 'failed' })],
    ],
  ])('is no outcome if %s', (_why, end, entries) => {
    expect(last(entries)).toBe(end);
  });

  it('is refused if it may as well be a value as an outcome', () => {
    expect(() => parse([write('ok'), write(1), read(1, 'ok'), read(null, 1), read(null, 'ok')])).toThrow(
      /all values or all outcomes/,
    );
  });

  it.each<[unknown, string]>([
    ['connection refused', 'info 2'],
    ['ERR timeout', 'info 2'],
    ['SocketTimeoutException', 'info 2'],
    ['the moon is down', 'info 2'],
    ['NOT_STORED', 'ok false'],
    [{ ok: false }, 'ok {"ok":false}'],
    [{ status: 503 }, 'info 2'],
    [{ status: 'error' }, 'info 2'],
  ])('does not confirm a write if it is %j', (result, end) => {
    expect(last([write(1, 'ok'), write(2, result)])).toBe(end);
  });

  it('is the answer false of a cas that found a mismatch', () => {
    expect(last([cas('mismatch')])).toBe('ok false');
  });

  it('is the answer false if it says "fail" beside the type ok', () => {
    expect(last([{ ...cas('fail'), type: 'ok' }])).toBe('ok false');
  });
});
