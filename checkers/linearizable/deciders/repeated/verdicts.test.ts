/** Random histories in which clients insert the same values again and again. */
import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../../core/history/index.ts';
import { cases } from '../../../../tests/test-support/cases.ts';
import { type Model, models } from '../../../models/index.ts';
import { checkCounted, limits } from '../../test-support/budgets.ts';
import { expectOften } from '../../test-support/often.ts';
import { oracle } from '../../test-support/oracle.ts';
import { randomFrom, randomHistory, type Vocabulary } from '../../test-support/random-history.ts';

const bag = models['unordered-queue'] as Model<unknown>;
const queue = models['fifo-queue'] as Model<unknown>;
const stack = models.stack as Model<unknown>;

/** More removals than insertions would mostly find nothing. */
const collection =
  (put: string, take: string) =>
  (values: readonly unknown[]): Vocabulary => ({
    invent: (random) => (random.below(9) < 5 ? { f: put, input: random.pick(values) } : { f: take, input: null }),
    outputs: (f) => (f === take ? [null, ...values] : [null]),
  });

/** Most reads return the whole log. Some appends report their position. */
const log = (values: readonly unknown[]): Vocabulary => {
  const longer = (lists: readonly unknown[][]): unknown[][] => [
    [],
    ...lists.flatMap((list) => values.map((value) => [...list, value])),
  ];
  const lists = longer(longer(longer([[]])));
  return {
    invent: (random) =>
      random.below(9) < 5
        ? { f: 'append', input: random.pick(values) }
        : { f: 'read', input: random.pick([null, null, 1]) },
    outputs: (f) => (f === 'append' ? [null, null, null, 0, 1, 2, 3] : lists),
  };
};

/** `values` has one to three numbers. With three, some additions are negative. */
const counter = (values: readonly unknown[]): Vocabulary => {
  const amounts = [1, 2, -1].slice(0, values.length);
  return {
    invent: (random) =>
      random.below(2) === 0 ? { f: 'add', input: random.pick(amounts) } : { f: 'read', input: null },
    outputs: (f) => (f === 'read' ? Array.from({ length: 30 }, (_, at) => at - 9) : [null]),
  };
};

describe.each<[string, Model<unknown>, (values: readonly unknown[]) => Vocabulary, histories: number]>([
  ['queue', queue, collection('enqueue', 'dequeue'), 2_000],
  ['bag', bag, collection('enqueue', 'dequeue'), 2_000],
  ['stack', stack, collection('push', 'pop'), 2_000],
  ['log', models['append-log'] as Model<unknown>, log, 500],
  ['counter', models.counter as Model<unknown>, counter, 500],
])('a %s with repeated values', (_, model, vocabularyOf, count) => {
  it('gets the verdict of a search by brute force, and the first impossible completion of the usual search', () => {
    const { collection: __, growing: ___, counting: ____, ...searched } = model;
    const seen = { valid: 0, invalid: 0, unknown: 0 };
    const seeds = cases(count);
    for (const seed of seeds) {
      const random = randomFrom(seed);
      const vocabulary = vocabularyOf([0, 1, 2].slice(0, 2 + (seed % 2)));
      const shape = { calls: 3 + random.below(6), processes: 2 + random.below(4) };
      const history = randomHistory(model, vocabulary, random, {
        ...shape,
        oneWrongIn: 3 + random.below(20),
        oneLostIn: 3 + random.below(20),
      });
      // The monitor of a log uses no result before it came. The search does, until the evidence corrects that.
      const evidence = model.growing === undefined ? 'none' : 'full';
      const result = checkCounted(history, { model, limits, evidence });
      seen[result.verdict]++;
      if (result.verdict === 'unknown') continue;
      const bySearch = checkCounted(history, { model: searched, limits, evidence });
      const found = [result.verdict, result.firstImpossible?.completion];
      const expected = [oracle(history, model) ? 'valid' : 'invalid', bySearch.firstImpossible?.completion];
      if (found.join() !== expected.join()) expect(found, `seed ${seed}: ${JSON.stringify(history)}`).toEqual(expected);
    }
    expectOften(seen.valid, seeds.length / 8);
    expectOften(seen.invalid, seeds.length / 20);
  });

  it('is never invalid if it is correct, with more clients than brute force can judge', () => {
    for (const seed of cases(2 * count)) {
      const random = randomFrom(seed);
      const vocabulary = vocabularyOf([0, 1, 2].slice(0, 1 + random.below(3)));
      const shape = { calls: 6 + random.below(30), processes: 3 + random.below(8), distinctTimes: true };
      const oneLostIn = random.pick([4, 10, 40, 1_000]);
      const history = randomHistory(model, vocabulary, random, { ...shape, oneWrongIn: 1 << 30, oneLostIn });
      if (checkCounted(history, { model, limits, evidence: 'none' }).verdict === 'invalid') expect.fail(`seed ${seed}`);
    }
  });
});

it('a queue was empty between two dequeues, of which the one that completed later took effect first', () => {
  const history = [
    [2, 'enqueue', 'invoke', 1],
    [3, 'dequeue', 'invoke', null],
    [1, 'enqueue', 'invoke', 2],
    [2, 'enqueue', 'ok', 1],
    [0, 'dequeue', 'invoke', null],
    [2, 'enqueue', 'invoke', 1],
    [4, 'enqueue', 'invoke', 2],
    [2, 'enqueue', 'ok', 1],
    [1, 'enqueue', 'ok', 2],
    [2, 'dequeue', 'invoke', null],
    [0, 'dequeue', 'ok', null],
    [0, 'enqueue', 'invoke', 1],
    [0, 'enqueue', 'ok', 1],
    [2, 'dequeue', 'ok', 2],
  ].map(([process, f, type, value], index) => ({ index, time: index, process, f, type, value })) as Operation[];
  expect(oracle(history, queue)).toBe(true);
  expect(checkCounted(history, { model: queue, limits }).verdict).toBe('valid');
});

it('a bag was empty twice, although a removal returned its value before the second insertion of it', () => {
  const history = [
    [1, 'dequeue', 'invoke', null],
    [0, 'enqueue', 'invoke', 0],
    [3, 'dequeue', 'invoke', null],
    [1, 'dequeue', 'ok', 0],
    [2, 'enqueue', 'invoke', 0],
    [3, 'dequeue', 'ok', null],
    [2, 'enqueue', 'ok', 0],
    [3, 'dequeue', 'invoke', null],
    [3, 'dequeue', 'ok', null],
    [0, 'enqueue', 'ok', 0],
  ].map(([process, f, type, value], index) => ({ index, time: index, process, f, type, value })) as Operation[];
  expect(oracle(history, bag)).toBe(false);
  expect(checkCounted(history, { model: bag, limits }).verdict).toBe('invalid');
});

it('a counter that only grows never falls, whichever of 30 additions with an unknown outcome took effect', () => {
  const lost = Array.from({ length: 30 }, (_, at) => [
    { process: at, type: 'invoke', f: 'add', value: 2 ** at },
    { process: at, type: 'info', f: 'add', value: null },
  ]).flat();
  const reads = [12_345, 1].flatMap((value) => [
    { process: 30, type: 'invoke', f: 'read', value: null },
    { process: 30, type: 'ok', f: 'read', value },
  ]);
  const history = [...lost, ...reads].map((line, index) => ({ ...line, index, time: index })) as Operation[];
  expect(checkCounted(history, { model: models.counter, limits, evidence: 'none' }).verdict).toBe('invalid');
});

/** Two removals return each other's values. All counts stay right, so only the order can be wrong. */
function withExchange(history: readonly Operation[]): readonly Operation[] {
  const taken = history.filter(
    ({ type, f, value }) => type === 'ok' && (f === 'pop' || f === 'dequeue') && value !== null,
  );
  const [first, other] = [taken[0], taken.findLast(({ value }) => value !== taken[0]?.value)];
  if (first === undefined || other === undefined) return history;
  return history.map((event) =>
    event === first ? { ...event, value: other.value } : event === other ? { ...event, value: first.value } : event,
  );
}

it.each([
  ['stack', stack, collection('push', 'pop')],
  ['queue', queue, collection('enqueue', 'dequeue')],
] as const)(
  'a %s whose values came out in another order gets the verdict of a search by brute force',
  (_, model, vocabularyOf) => {
    let invalid = 0;
    const seeds = cases(2_000);
    for (const seed of seeds) {
      const random = randomFrom(seed);
      const shape = { calls: 6 + random.below(3), processes: 2, oneWrongIn: 1e9, oneLostIn: 20 };
      const history = withExchange(randomHistory(model, vocabularyOf([0, 1]), random, shape));
      const expected = oracle(history, model) ? 'valid' : 'invalid';
      if (expected === 'invalid') invalid++;
      const { verdict } = checkCounted(history, { model, limits, evidence: 'none' });
      // Without any answer that could have been wrong, nothing is known.
      if (verdict !== 'unknown' && verdict !== expected)
        expect(verdict, `seed ${seed}: ${JSON.stringify(history)}`).toBe(expected);
    }
    expectOften(invalid, seeds.length / 50);
  },
);
