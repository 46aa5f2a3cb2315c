import { describe, expect, it } from 'vitest';
import type { Operation } from '../../core/history/index.ts';
import { cases } from '../../tests/test-support/cases.ts';
import { type Model, type ModelName, models } from '../models/index.ts';
import { allowedResults } from './counterexample/allowed-results.ts';
import { checkFromInitialStates } from './initial/index.ts';
import { OnlineLinearizability } from './online/online.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from './result.ts';
import { checkCounted, limits } from './test-support/budgets.ts';
import { oracle } from './test-support/oracle.ts';
import { randomFrom, randomHistory } from './test-support/random-history.ts';
import { vocabularies } from './test-support/vocabularies.ts';
import { concurrent, sequential } from './test-support/write-history.ts';

type Step = readonly [f: string, input: unknown, output?: unknown];
type Options = Partial<LinearizabilityOptions<unknown>>;

const judge = (model: ModelName, operations: readonly Operation[], options: Options = {}): LinearizabilityResult =>
  checkCounted(operations, { model: models[model] as Model<unknown>, limits, ...options });
const verdict = (model: ModelName, steps: readonly Step[], options: Options = {}): string =>
  judge(model, sequential(...steps), options).verdict;

/** The step at this position has an unknown outcome. The steps after it belong to another client. */
const losing = (lost: number, steps: readonly Step[]): readonly Operation[] =>
  sequential(...steps).map((one, at) =>
    at === 2 * lost + 1 ? { ...one, type: 'info' } : { ...one, process: at > 2 * lost ? 1 : 0 },
  );

describe('the completion of a transaction', () => {
  const r = (value: unknown = null): unknown => ['r', 'x', value];
  const w = (value: unknown): unknown => ['w', 'x', value];
  const txn = (input: readonly unknown[] | null, output?: unknown): Step => ['txn', input, output];
  const reads = (value: unknown): Step => txn([r()], [r(value)]);
  const of = (...steps: readonly Step[]): string => verdict('multi-register', steps);

  it.each([[null], ['OK'], [true], [[]], [[w(null)]], [[w('OK')]], [[w(1)]]])(
    'only confirms a write with %j',
    (answer) => {
      expect([1, null].map((value) => of(txn([w(1)], answer), reads(value)))).toEqual(['valid', 'invalid']);
    },
  );

  it('may list only the reads, also in an online check', () => {
    const steps = [txn([w(1)]), txn([r(), w(2)], [r(1)])];
    expect([2, 1].map((value) => of(...steps, reads(value)))).toEqual(['valid', 'invalid']);
    const online = new OnlineLinearizability({ model: models['multi-register'], limits });
    for (const operation of sequential(...steps, reads(1))) online.append(operation);
    expect(online.end().verdict).toBe('invalid');
  });

  it('says nothing about a read that it leaves out', () => {
    expect(of(txn([w(1)]), txn([r()], 'OK'))).toBe('unknown');
    expect(of(txn([w(1)]), txn([r(), w(2)], [w(2)]), reads(2))).toBe('valid');
  });

  it('names what the invocation left open', () => {
    expect(of(txn([w(null)], [w(1)]), txn(null, [r(1), w(2)]), reads(2))).toBe('valid');
    expect(judge('multi-register', losing(1, [txn([w(null)], [w(1)]), txn([w(null)]), reads(2)])).verdict).toBe(
      'unknown',
    );
  });

  it('has two meanings if a write has another value', () => {
    const steps = [txn([r(), w(1)], [r(), w(2)]), reads(1)];
    expect(of(...steps)).toBe('unknown');
    expect(verdict('multi-register', steps, { writeAnswers: 'ignore' })).toBe('valid');
    expect(verdict('multi-register', steps, { writeAnswers: 'value' })).toBe('invalid');
  });

  it.each([txn([r(), w(2), r()], [r(2)]), txn([w(1)], [['w', 'y', 1]]), txn([r()], [1]), txn([r()], { x: 1 })])(
    'is refused if it does not fit the invocation: %j %j %j',
    (_, input, output) => {
      expect(judge('multi-register', sequential(['txn', input, output])).reason).toMatchObject({
        kind: 'invalid-history',
        message: expect.stringContaining('to answer its reads and writes'),
      });
    },
  );

  it('may read null without saying anything', () => {
    const any = (...steps: readonly Step[]): string =>
      verdict('multi-register', [txn([w(1)]), ...steps], { nilReads: 'any' });
    expect([any(reads(null)), any(reads(null), reads(1)), any(reads(null), reads(2))]).toEqual([
      'unknown',
      'valid',
      'invalid',
    ]);
    expect(any(['read', null, { x: null }], ['read', null, null], reads(1))).toBe('valid');
  });
});

describe('an operation answered with false', () => {
  const order = (orderId: string): unknown => ({ orderId, quantity: 1 });
  const examples: Readonly<Record<string, readonly [ModelName, ...Step[]]>> = {
    'an acquisition': ['mutex', ['acquire', null, true], ['acquire', null, false]],
    'a response': ['mutex', ['acquire', null, { acquired: true }], ['acquire', null, { acquired: false }]],
    'a release': ['mutex', ['acquire', null, true], ['release', null, false], ['acquire', null, true]],
    'an acquisition by an owner': ['owner-mutex', ['acquire', 'a', 'a'], ['acquire', 'b', false]],
    'a release with a token': ['fenced-mutex', ['acquire', null, 1], ['release', 7, false]],
    'a reservation': ['stock', ['reserve', order('a'), true], ['reserve', order('b'), false]],
    'an increment': ['counter', ['inc', null, false], ['read', null, 0]],
    'an append': ['key-value', ['append', 'a', false], ['get', null, '']],
    'an addition to a set': ['set', ['add', 1, false], ['read', null, []]],
    'a removal from a set': ['set', ['add', 1], ['remove', 1, false], ['read', null, []]],
    'a dequeue': ['fifo-queue', ['dequeue', null, false], ['dequeue', null, null]],
    'a write of null': ['register', ['write', 1], ['write', null, false], ['read', null, 1]],
    'a transaction': ['multi-register', ['txn', [['w', 'x', 1]], false], ['read', null, { x: null }]],
  };

  it.each(Object.entries(examples))('may not have happened: %s', (_, [model, ...steps]) => {
    const options = model === 'stock' ? { initial: 1 } : {};
    expect(judge(model, sequential(...steps), options).unclearAnswer).toBeDefined();
    const verdicts = (['ignore', 'value'] as const).map((writeAnswers) =>
      verdict(model, steps, { ...options, writeAnswers }),
    );
    expect(verdicts.sort()).toEqual(['invalid', 'valid']);
  });

  it('did not happen if it should have returned a token', () => {
    expect(
      verdict('fenced-mutex', [
        ['acquire', null, 1],
        ['acquire', null, false],
      ]),
    ).toBe('valid');
  });

  it('changes nothing if an element was in a set already, or a queue holds false', () => {
    expect(
      verdict('set', [
        ['add', 3, true],
        ['add', 3, false],
        ['contains', 3, true],
        ['contains', 4, false],
      ]),
    ).toBe('valid');
    expect(
      verdict('fifo-queue', [
        ['enqueue', false],
        ['dequeue', null, false],
        ['dequeue', null, null],
      ]),
    ).toBe('valid');
  });

  it.each(Object.keys(models) as ModelName[])(
    'in place of a failure never changes the verdict of brute force on a %s',
    (name) => {
      const model = models[name] as Model<unknown>;
      const { initial } = vocabularies[name];
      for (const seed of cases(200)) {
        const random = randomFrom(seed);
        const happened = randomHistory(model, vocabularies[name], random, {
          calls: 3 + random.below(4),
          processes: 1 + random.below(3),
        });
        const recorded = happened.map(
          (one): Operation =>
            one.type === 'fail' && !['read', 'get', 'contains', 'cas'].includes(one.f)
              ? { ...one, type: 'ok', value: false }
              : one,
        );
        const result = judge(name, recorded, { initial, evidence: 'none' });
        if (result.verdict !== 'unknown')
          expect(result.verdict === 'valid', `seed ${seed}`).toBe(oracle(happened, model, initial));
      }
    },
  );
});

describe('the completion of a compare-and-set', () => {
  const of = (...steps: readonly Step[]): string => verdict('cas-register', steps);

  it.each([
    [1, [1, null], 2],
    [1, null, 2],
    [
      [1, 3],
      [
        [1, 3],
        [null, 4],
      ],
      [2, 4],
    ],
    [
      [1, 3],
      [
        [null, 3],
        [null, 4],
      ],
      [2, 4],
    ],
  ])('fills in the pair: from %j with %j to %j', (before, pair, after) => {
    const steps: readonly Step[] = [
      ['write', before],
      ['cas', pair, [before, after]],
    ];
    expect([after, before].map((value) => of(...steps, ['read', null, value]))).toEqual(['valid', 'invalid']);
  });

  it('may be the new value alone', () => {
    expect(
      of(
        ['write', [1, 3]],
        [
          'cas',
          [
            [1, 3],
            [null, 4],
          ],
          [2, 4],
        ],
        ['read', null, [2, 4]],
      ),
    ).toBe('unknown');
  });

  it('may be missing, so that its new value can explain one read', () => {
    const steps: readonly Step[] = [
      ['write', 1],
      ['cas', [1, null], [1, 2]],
      ['cas', [2, null]],
      ['read', null, 3],
    ];
    expect(judge('cas-register', losing(2, steps)).verdict).toBe('valid');
    expect(judge('cas-register', losing(2, [...steps, ['read', null, 1]])).verdict).toBe('invalid');
  });

  it('leaves out the list of possible results, which would miss its value', () => {
    const operations = concurrent(['write', 1], ['cas', [1, null], [1, 2]], ['read', null, 7]);
    const options = { model: models['cas-register'], limits };
    expect(allowedResults(operations, options, checkCounted(operations, options))).toBeUndefined();
  });
});

describe('with an unknown initial state', () => {
  it.each<[string, ModelName, ...Step[]]>([
    ['unknown', 'register', ['read', null, 5], ['write', 1]],
    ['unknown', 'cas-register', ['cas', [5, 1]]],
    ['unknown', 'counter', ['add', 1], ['read', null, 5]],
    ['unknown', 'mutex', ['release', null]],
    ['unknown', 'key-value', ['get', null, 'a'], ['append', 'b']],
    ['valid', 'register', ['read', null, 5], ['read', null, 5]],
    ['valid', 'register', ['write', 1], ['read', null, 1]],
    ['valid', 'key-value', ['append', 'b'], ['get', null, 'ab']],
  ])('the verdict is %s on a %s after %j', async (expected, model, ...steps) => {
    const options = { model: models[model] as Model<unknown>, limits, initially: { any: true }, workers: 1 };
    expect((await checkFromInitialStates(sequential(...steps), options)).verdict).toBe(expected);
  });
});

it('a counter with rounded sums is never invalid, but one with exact fractions can be', () => {
  expect(
    verdict('counter', [
      ['add', 0.1],
      ['add', 0.2],
      ['read', null, 0.3],
    ]),
  ).toBe('unknown');
  expect(
    verdict('counter', [
      ['add', 0.1],
      ['read', null, 0.1],
    ]),
  ).toBe('valid');
  expect(
    verdict('counter', [
      ['add', 0.5],
      ['add', 0.25],
      ['read', null, 0.5],
    ]),
  ).toBe('invalid');
});

it.each([
  ['set', 'add'],
  ['append-log', 'append'],
] as const)('a read of a %s may return null without saying anything', (model, f) => {
  expect(
    verdict(
      model,
      [
        [f, 'a'],
        ['read', null, null],
        ['read', null, ['a']],
      ],
      { nilReads: 'any' },
    ),
  ).toBe('valid');
});
