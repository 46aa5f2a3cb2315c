import { describe, expect, it } from 'vitest';
import { forms } from '../../../core/formats/test-support/recorded.ts';
import { judgeHistory } from './model.ts';
import type { CheckSettings } from './settings.ts';

const write = (value: unknown, result?: unknown) => ({ f: 'write', value, result });
const read = (value: unknown, result?: unknown) => ({ f: 'read', value, result });
const cas = (value: unknown, result?: unknown) => ({ f: 'cas', value, result });
const acquire = (result: unknown) => ({ f: 'acquire', result });

const usual: CheckSettings = {
  model: 'cas-register',
  nilReads: 'value',
  failedCas: 'ignore',
  timeMs: 60_000,
  memoryBytes: 1e9,
  workers: 1,
};
const mutex = { model: 'mutex' } as const;

type Case = [what: string, verdict: string, entries: object[], settings?: Partial<CheckSettings>];

describe.each(Object.entries(forms))('in %s', (_, parse) => {
  const judge = async (entries: readonly object[], settings: Partial<CheckSettings> = {}) =>
    (await judgeHistory({ reading: parse(entries), partition: 'key', isRun: false }, { ...usual, ...settings })).result;
  const hasVerdict = async (...[, verdict, entries, settings]: Case) =>
    expect((await judge(entries, settings)).verdict).toBe(verdict);

  it.each(['ErrNoKey', 'key-does-not-exist', 'ENOENT', 'no_value', 'error: key not found'])(
    'a read with %s found nothing',
    async (text) => {
      expect((await judge([write(1, 'OK'), read(1, 'OK'), read(null, text)])).verdict).toBe('invalid');
      expect((await judge([write(1, 'OK'), read(null, 1), read(null, text)])).verdict).toBe('invalid');
      expect((await judge([read(null, text), write(1, 'OK'), read(1, 'OK')])).verdict).toBe('valid');
    },
  );

  it.each<Case>([
    ['a read has an unknown word', 'unknown', [write(1, 'OK'), read(1, 'OK'), read(null, 'vacant')]],
    ['a read has an error', 'unknown', [write(1), read(null, 1), read(null, 'error: host not found')]],
    ['an error may be a value', 'unknown', [write('connected'), read(null, 'connected'), read(null, 'disconnected')]],
    ['a write has an unknown word', 'unknown', [write(1, 'OK'), write(2, 'modified'), read(1)]],
    ['a cas may have been refused', 'unknown', [write(1, 'ok'), cas([3, 2], 'conflict'), read(1)]],
    ['a cas that may have been refused had an effect', 'unknown', [write(1, 'ok'), cas([1, 2], 'conflict'), read(2)]],
    ['no result of a cas is a known word', 'unknown', [write(1), cas([1, 2], 'won'), cas([1, 3], 'lost'), read(2)]],
    [
      'one unknown word confirms and one refuses',
      'unknown',
      [write(1, 'ok'), cas([1, 2], 'won'), cas([1, 3], 'lost'), read(2)],
    ],
    [
      'a lock may have been refused',
      'unknown',
      [acquire('acquired'), acquire('busy'), { f: 'release', result: 'released' }],
      mutex,
    ],
    ['a word for success may refuse a lock', 'unknown', [acquire('acquired'), acquire('locked')], mutex],
    ['a cas may repeat its new value', 'unknown', [write('new'), cas(['new', 'failed'], 'failed'), read('failed')]],
    ['a flag may deny a write', 'unknown', [write(1), { ...write(2), committed: false }, read(1)]],
    [
      'the only write may have been refused',
      'unknown',
      [write(1, { ok: false }), read(null, { ok: false, value: null })],
    ],
    ['a flag may be a count', 'unknown', [write(1), { ...write(2), failed: 1 }, read(1)]],
    [
      'a status may be part of a document',
      'unknown',
      [write({ id: 1 }), write({ id: 2 }, { status: 503 }), read({ id: 1 })],
    ],
    [
      'a field of reads has no written value',
      'unknown',
      [
        { ...read(null), resp: 404 },
        { ...write(1), resp: 200 },
      ],
    ],
    [
      'a constant field has a written value',
      'unknown',
      [read(null), write(0), write(1)].map((one) => ({ ...one, ret: 0 })),
    ],
    [
      'a constant field has the initial value',
      'unknown',
      [read(null), write(1)].map((one) => ({ ...one, ret: 0 })),
      { initial: 0 },
    ],
  ])('a guess does not decide if %s', hasVerdict);

  it.each<Case>([
    ['all readings are valid', 'valid', [write(1, 'OK'), write(2, 'modified'), read(2)]],
    ['all readings are invalid', 'invalid', [write(1, 'OK'), write(2, 'modified'), read(3)]],
    ['other reads have outcomes there', 'valid', [write(1, 'ok'), read(null, 'timeout'), read(1, 'ok')]],
    ['other writes have outcomes there', 'valid', [write(1, 'ok'), write(2, 'timeout'), read(1)]],
    [
      'a cas failed or found "failed"',
      'valid',
      [write('failed'), cas(['running', 'done'], 'failed'), read(null, 'failed')],
    ],
    [
      'a cas failed where writes say ok',
      'valid',
      [write('running', 'ok'), cas(['queued', 'failed'], 'failed'), read(null, 'running')],
    ],
    [
      'the text is the initial value',
      'invalid',
      [write('up'), read(null, 'disconnected')],
      { initial: 'disconnected' },
    ],
    ['the text is the initial value', 'valid', [read(null, 'disconnected'), write('up')], { initial: 'disconnected' }],
  ])('the verdict counts if %s: %s', hasVerdict);

  const acquired = { f: 'acquire', acquired: true, released: false };
  const unapplied = (entry: object) => ({ ...entry, applied: false });
  const response = (value: number) => ({ ok: false, value });
  it.each<Case>([
    ['released', 'invalid', [acquired, acquired], mutex],
    ['acquired', 'valid', [acquired, { f: 'release', acquired: false, released: true }, acquired], mutex],
    ['applied', 'valid', [unapplied(write(1)), { ...cas([1, 2]), applied: true }, unapplied(read(2))]],
    ['ok', 'valid', [write(1, response(0)), read(null, response(1))]],
    ['ok', 'invalid', [write(1, response(0)), write(2, response(0)), read(null, response(1))]],
  ])('the flag %s of another function denies nothing: %s', hasVerdict);

  it('an undecided verdict names the entry before the violation, and what to record', async () => {
    const entries = [write(0, 'OK'), write(1, 'touched'), write(2, 'OK'), write(3, 'modified'), read(2)];
    const { lines } = parse(entries);
    expect((await judge(entries)).summary).toMatch(
      new RegExp(`the result "modified" on line ${lines[7]}\\b.*type fail or info`),
    );
  });
});
