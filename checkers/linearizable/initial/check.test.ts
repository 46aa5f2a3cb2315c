import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../core/history/index.ts';
import { cases } from '../../../tests/test-support/cases.ts';
import { type Model, type ModelName, models } from '../../models/index.ts';
import { checkCounted, limits } from '../test-support/budgets.ts';
import { expectOften } from '../test-support/often.ts';
import { oracle } from '../test-support/oracle.ts';
import { randomFrom, randomHistory } from '../test-support/random-history.ts';
import { vocabularies } from '../test-support/vocabularies.ts';
import { history, type Line } from '../test-support/write-history.ts';
import { checkFromInitialStates, type InitialStates, modelsFromAnyState } from './index.ts';

const on = (key: string, f: string, input: unknown, output: unknown = null): Line[] => [
  { process: 0, type: 'invoke', f, value: input, key },
  { process: 0, type: 'ok', f, value: output, key },
];
const read = (key: string, value: unknown): Line[] => on(key, 'read', null, value);
const write = (key: string, value: unknown): Line[] => on(key, 'write', value);

const check = (operations: readonly Operation[], initially: InitialStates, model: ModelName = 'cas-register') =>
  checkFromInitialStates(operations, { model: models[model] as Model<unknown>, limits, initially, workers: 1 });

/** Every state that the random operations of a model could reveal, and one that they can't. */
const everyInitial: Partial<Record<ModelName, readonly unknown[]>> = {
  register: [null, 0, 1, 2, 'other'],
  'cas-register': [null, 0, 1, 2, 'other'],
  'key-value': ['', 'a', 'b', 'aa', 'ab', 'ba', 'bb', 'other'],
  mutex: [false, true],
  'owner-mutex': [null, 'a', 'b', 'other'],
  counter: Array.from({ length: 41 }, (_, at) => at - 20),
};

describe('an unknown initial state', () => {
  it.each(modelsFromAnyState)(
    'of a %s gives the same verdict as a brute-force search of all initial states',
    async (name) => {
      const model = models[name] as Model<unknown>;
      const initials = everyInitial[name] ?? [];
      const seen = { valid: 0, invalid: 0, unknown: 0 };
      const seeds = cases(250);
      for (const seed of seeds) {
        const random = randomFrom(seed);
        const usual = vocabularies[name];
        // A counter needs two reads for a verdict, so it gets more of them, and begins at a count that a read can
        // return.
        const invent = () =>
          name === 'counter' && random.below(2) === 0 ? { f: 'read', input: null } : usual.invent(random);
        const vocabulary = { ...usual, invent, initial: name === 'counter' ? random.below(4) : random.pick(initials) };
        const operations = randomHistory(model, vocabulary, random, {
          calls: 2 + random.below(5),
          processes: 1 + random.below(4),
          oneWrongIn: 4,
        });
        const options = { model, limits, evidence: 'none', workers: 1 } as const;
        const { verdict, reason } = await checkFromInitialStates(operations, { ...options, initially: { any: true } });
        seen[verdict]++;
        if (verdict === 'unknown') {
          expect(reason?.kind, `seed ${seed}`).toBe('vacuous');
          continue;
        }
        const keys = [...new Set(operations.map(({ key }) => key))];
        const isLinearizable = keys.every((key) => {
          const ofKey = operations.filter((operation) => operation.key === key);
          return initials.some((initial) => oracle(ofKey, model, initial));
        });
        if ((verdict === 'valid') !== isLinearizable)
          expect(verdict, `seed ${seed}: ${JSON.stringify(operations)}`).toBe(isLinearizable);
      }
      expectOften(seen.valid, seeds.length / 10);
      expectOften(seen.invalid, seeds.length / 100);
    },
  );

  it('of a register may be one that no operation names, if a failed compare-and-set observes', async () => {
    const model = models['cas-register'];
    const seen = { valid: 0, invalid: 0, unknown: 0 };
    const seeds = cases(250);
    for (const seed of seeds) {
      const random = randomFrom(seed);
      const shape = { calls: 3 + random.below(6), processes: 1 + random.below(4), distinctTimes: true };
      const operations = randomHistory(model, vocabularies['cas-register'], random, shape).map((operation) =>
        operation.type === 'fail' && operation.f === 'cas'
          ? { ...operation, value: null, error: { code: 'cas-mismatch', message: '' } }
          : operation,
      );
      const options = { model, limits, failedCas: 'observe', evidence: 'none' } as const;
      const { verdict } = await checkFromInitialStates(operations, {
        ...options,
        initially: { any: true },
        workers: 1,
      });
      seen[verdict]++;
      if (verdict === 'unknown') continue;
      const verdicts = [null, 0, 1, 2, 'other'].map(
        (initial) => checkCounted(operations, { ...options, initial }).verdict,
      );
      const expected = verdicts.includes('valid') ? 'valid' : 'invalid';
      if (verdict !== expected) expect(verdict, `seed ${seed}: ${JSON.stringify(operations)}`).toBe(expected);
    }
    expectOften(seen.valid, seeds.length / 10);
    expectOften(seen.invalid, seeds.length / 100);
  });

  it('may differ by key, and is part of the result', async () => {
    const { verdict, initialStates } = await check(
      history(...read('a', 7), ...read('b', 3), ...write('a', 1), ...read('a', 1)),
      {
        any: true,
      },
    );
    expect([verdict, ...initialStates]).toEqual(['valid', ['a', 7], ['b', 3]]);
  });

  it('explains no value that is read again after another one', async () => {
    const result = await check(history(...read('a', 7), ...write('a', 1), ...read('a', 1), ...read('a', 7)), {
      any: true,
    });
    expect(result).toMatchObject({ verdict: 'invalid', key: 'a', firstImpossible: { completion: 7 } });
    expect(result.minimal).toBeDefined();
    expect((await check(history(...read('a', 7), ...read('a', 8)), { any: true })).verdict).toBe('invalid');
  });

  it('of a counter is not looked for among fractions', async () => {
    const operations = history(...on('a', 'add', 0.1), ...read('a', 0.3));
    expect(await check(operations, { any: true }, 'counter')).toMatchObject({
      verdict: 'unknown',
      reason: { kind: 'vacuous' },
    });
  });
});

describe('an initial state for some keys', () => {
  it('leaves the others as they are', async () => {
    const operations = history(...read('x', 0), ...read('y', 5), ...read('z', null));
    expect((await check(operations, { byKey: { x: 0, y: 5 } })).verdict).toBe('valid');
    expect(await check(operations, { byKey: { x: 0, y: 6 } })).toMatchObject({ verdict: 'invalid', key: 'y' });
    expect(await check(operations, { byKey: { x: 0 } })).toMatchObject({ verdict: 'invalid', key: 'y' });
    expect((await check(operations, { byKey: { x: 0 }, any: true })).verdict).toBe('valid');
    expect(await check(operations, { byKey: { x: 1 }, any: true })).toMatchObject({ verdict: 'invalid', key: 'x' });
  });

  it('holds for a set whose elements are judged one by one', async () => {
    const operations = history(...on('a', 'contains', 1, true), ...on('b', 'contains', 1, false));
    expect((await check(operations, { byKey: { a: [1] } }, 'set')).verdict).toBe('valid');
    expect((await check(operations, { byKey: { b: [1] } }, 'set')).verdict).toBe('invalid');
  });
});

it('a history of writes only is unknown, and one that is malformed names its mistake', async () => {
  expect(await check(history(...write('a', 1), ...write('b', 1)), { any: true })).toMatchObject({
    verdict: 'unknown',
    reason: { kind: 'vacuous' },
  });
  const orphan = history(...write('a', 1), { process: 9, type: 'ok', f: 'write', key: 'a' });
  expect(await check(orphan, { any: true })).toMatchObject({ reason: { kind: 'invalid-history', position: 2 } });
});
