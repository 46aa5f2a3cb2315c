/**
 * Cases that a checker easily gets wrong: faulty and nondeterministic models, exceeded limits beside a violation,
 * operations of zero duration.
 */
import { describe, expect, it } from 'vitest';
import { composeVerdict } from '../compose.ts';
import { models } from '../models/index.ts';
import { determinize } from '../models/model.ts';
import { evidenceOf, noLimits } from '../test-support/evidence.ts';
import { checkLinearizable } from './index.ts';
import { limits } from './test-support/budgets.ts';
import { searchedStack } from './test-support/searched-stack.ts';
import { concurrent, history, type Line, sequential } from './test-support/write-history.ts';

const register = { model: models['cas-register'], limits };

describe('a model whose step throws', () => {
  const broken = {
    ...models.counter,
    step: (): never => {
      throw new Error('the model is wrong');
    },
  };
  const operations = sequential(['add', 1], ['read', null, 1]);

  it('makes the check throw, because the history gets no verdict', () => {
    expect(() => checkLinearizable(operations, { model: broken, limits })).toThrow('the model is wrong');
  });

  it('makes the verdict of a run unknown, with the error in the summary', async () => {
    const checker = {
      name: 'broken',
      question: '?',
      check: () => ({ ...checkLinearizable(operations, { model: broken, limits }), question: '?', evidence: [] }),
    };
    expect(await composeVerdict(evidenceOf(), [checker], noLimits)).toMatchObject({
      verdict: 'unknown',
      checkers: { broken: { summary: expect.stringContaining('the model is wrong') as string } },
    });
  });
});

describe('a nondeterministic model', () => {
  /** A roll shows one to six, or breaks the die (state 0). A broken die rejects every operation. */
  const die = determinize<number>({
    name: 'die',
    description: 'A die that may break.',
    functions: ['roll', 'read'],
    initSet: () => [1],
    stepSet: (state, { f, output }) =>
      state === 0 ? [] : f === 'roll' ? [0, 1, 2, 3, 4, 5, 6] : output === state ? [state] : [],
    canonical: String,
    describeState: String,
    describeCall: ({ f, output }) => `${f} → ${String(output)}`,
  });

  it('accepts a result that one of the possible states explains', () => {
    expect(
      checkLinearizable(sequential(['roll', null], ['read', null, 5], ['read', null, 5]), { model: die, limits })
        .verdict,
    ).toBe('valid');
  });

  it('rejects a result that no possible state explains', () => {
    const result = checkLinearizable(sequential(['roll', null], ['read', null, 5], ['read', null, 4]), {
      model: die,
      limits,
    });
    expect(result).toMatchObject({ verdict: 'invalid', firstImpossible: { description: 'read → 4' } });
    expect(checkLinearizable(sequential(['roll', null], ['read', null, 7]), { model: die, limits }).verdict).toBe(
      'invalid',
    );
  });
});

it('the verdict is invalid if one key has a violation and another is undecided at the time limit', () => {
  // Hard to decide: many concurrent pushes of equal values, and a pop that skips a value.
  const crowd = concurrent(...Array.from({ length: 14 }, (_, at) => ['push', at % 7] as const)).map((operation) => ({
    ...operation,
    key: 'a',
  }));
  const end = crowd.length + 4;
  const undecided: Line[] = [
    ...crowd,
    ...[98, 99].flatMap((value): Line[] => [
      { process: 0, type: 'invoke', f: 'push', value, key: 'a' },
      { process: 0, type: 'ok', f: 'push', key: 'a' },
    ]),
    { process: 0, type: 'invoke', f: 'pop', key: 'a' },
    { process: 0, type: 'ok', f: 'pop', value: 98, key: 'a' },
  ];
  const violated: Line[] = [
    { process: 50, type: 'invoke', f: 'pop', key: 'b' },
    { process: 50, type: 'ok', f: 'pop', value: 1, key: 'b' },
  ];
  const at = (lines: readonly Line[]): Line[] => lines.map((line, index) => ({ ...line, time: index }));
  const short = { model: searchedStack, limits: { timeMs: 1, memoryBytes: 1e9 } };
  expect(checkLinearizable(history(...at(undecided)), short)).toMatchObject({
    verdict: 'unknown',
    reason: { kind: 'time-limit' },
  });
  expect(checkLinearizable(history(...at([...undecided, ...violated])), short)).toMatchObject({
    verdict: 'invalid',
    key: 'b',
    firstImpossible: { invocation: end + 2 },
  });
});

describe('operations of zero duration', () => {
  const instant = (process: number, time: number, f: string, input: unknown, output: unknown = null): Line[] => [
    { process, time, type: 'invoke', f, value: input },
    { process, time, type: 'ok', f, value: output },
  ];

  it('are ordered by time', () => {
    const write = instant(0, 10, 'write', 1);
    expect(checkLinearizable(history(...write, ...instant(1, 11, 'read', null, 1)), register).verdict).toBe('valid');
    expect(checkLinearizable(history(...write, ...instant(1, 11, 'read', null, null)), register).verdict).toBe(
      'invalid',
    );
  });

  it('are concurrent at the same time', () => {
    const write = instant(0, 10, 'write', 1);
    for (const seen of [null, 1])
      expect(
        checkLinearizable(history(...write, ...instant(1, 10, 'read', null, seen)), register).verdict,
        String(seen),
      ).toBe('valid');
    expect(checkLinearizable(history(...write, ...instant(1, 10, 'read', null, 2)), register).verdict).toBe('invalid');
  });
});

describe('a write to several registers', () => {
  const multiRegister = { model: models['multi-register'], limits };

  it('takes effect as invoked, whatever confirmed it', () => {
    for (const result of ['OK', true, { version: 2 }])
      expect(
        checkLinearizable(sequential(['write', { x: 1 }, result], ['read', null, { x: 1 }]), multiRegister).verdict,
      ).toBe('valid');
  });

  it('is an input error if it names no registers', () => {
    for (const nothing of [null, 1])
      expect(checkLinearizable(sequential(['write', nothing, 'OK']), multiRegister)).toMatchObject({
        reason: { kind: 'invalid-history' },
      });
  });
});

it('a key-value store begins with the given initial values, and with an empty string for every other key', () => {
  const store = { model: models['key-value-store'], initial: { a: 'x' }, limits };
  const get = (key: string, value: string): Line[] => [
    { process: 0, type: 'invoke', f: 'get', key },
    { process: 0, type: 'ok', f: 'get', key, value },
  ];
  expect(checkLinearizable(history(...get('a', 'x'), ...get('b', '')), store).verdict).toBe('valid');
  expect(checkLinearizable(history(...get('a', '')), store).verdict).toBe('invalid');
});

it('objects are compared by their fields in any order, even a field called __proto__', () => {
  const parsed = (text: string): unknown => JSON.parse(text) as unknown;
  const written = parsed('{"a":1,"b":[{"__proto__":2}]}');
  const same = parsed('{"b":[{"__proto__":2}],"a":1}');
  const other = parsed('{"b":[{"__proto__":3}],"a":1}');
  expect(checkLinearizable(sequential(['write', written], ['read', null, same]), register).verdict).toBe('valid');
  expect(checkLinearizable(sequential(['write', written], ['read', null, other]), register).verdict).toBe('invalid');
});
