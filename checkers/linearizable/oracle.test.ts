import { describe, expect, it } from 'vitest';
import type { Operation } from '../../core/history/index.ts';
import { cases } from '../../tests/test-support/cases.ts';
import { type Model, type ModelName, models } from '../models/index.ts';
import { unlimited } from './budget.ts';
import { decider } from './decide.ts';
import { cellCalls, IntervalBounds } from './deciders/monitors/index.ts';
import { prepare } from './judge.ts';
import { checkCounted, limits } from './test-support/budgets.ts';
import { naiveSearch } from './test-support/naive-search.ts';
import { expectOften } from './test-support/often.ts';
import { oracle } from './test-support/oracle.ts';
import { randomFrom, randomHistory, type Vocabulary } from './test-support/random-history.ts';
import { vocabularies } from './test-support/vocabularies.ts';
import { sequential } from './test-support/write-history.ts';

/** All lists of up to three of these values. */
const lists = (values: readonly unknown[]): unknown[][] =>
  [0, 1, 2].reduce<unknown[][]>(
    (shorter) => [[], ...shorter.flatMap((list) => values.map((value) => [...list, value]))],
    [[]],
  );

/** How many verdicts were compared with an oracle. */
let compared = 0;

describe('the checker agrees with a brute-force oracle', () => {
  it.each(Object.keys(models) as ModelName[])('on random small histories of a %s', (name) => {
    const model = models[name] as Model<unknown>;
    const vocabulary = vocabularies[name];
    const seen = { valid: 0, invalid: 0, unknown: 0 };
    const seeds = cases(6_000);
    for (const seed of seeds) {
      const random = randomFrom(seed);
      // The time for brute force grows with the factorial of the length, so most histories are very small.
      const calls = 2 + random.below(seed % 8 === 0 ? 7 : 5);
      const history = randomHistory(model, vocabulary, random, { calls, processes: 1 + random.below(4) });
      const result = checkCounted(history, { model, initial: vocabulary.initial, limits });
      seen[result.verdict]++;
      if (result.verdict === 'unknown') {
        expect(result.reason?.kind, `seed ${seed}`).toBe('vacuous');
        continue;
      }
      compared++;
      const expected = oracle(history, model, vocabulary.initial) ? 'valid' : 'invalid';
      if (result.verdict !== expected)
        expect(result.verdict, `seed ${seed}: ${JSON.stringify(history)}`).toBe(expected);
    }
    expectOften(seen.valid, seeds.length / 30);
    expectOften(seen.invalid, seeds.length / 150);
  });
});

describe('monitors of distinct values', () => {
  /** Each value is inserted once. Removals may return any value. */
  const distinct =
    (put: string, take: string): (() => Vocabulary) =>
    () => {
      let next = 0;
      return {
        invent: (random) => (random.below(2) === 0 ? { f: take, input: null } : { f: put, input: next++ }),
        outputs: (f) => (f === take ? [null, 0, 1, 2, 3, 4, 5] : [null]),
      };
    };
  const { asRegister: _register, ...registerSearched } = models.register;
  /** The same model without its monitor, so that the search decides. */
  const searched = ({ collection: _, growing: __, ...model }: Model<unknown>): Model<unknown> => model;
  const growingSet = (): Vocabulary => ({
    invent: (random) => {
      const f = random.pick(['add', 'add', 'contains', 'read']);
      return { f, input: f === 'read' ? null : random.below(4) };
    },
    outputs: (f) => (f === 'read' ? lists([0, 1, 2, 3]) : f === 'contains' ? [true, false] : [null]),
    initial: [3],
  });
  const log = (): Vocabulary => {
    let next = 0;
    return {
      invent: (random) =>
        random.below(2) === 0 ? { f: 'read', input: random.pick([null, null, 1, 2]) } : { f: 'append', input: next++ },
      outputs: (f) => (f === 'read' ? lists([0, 1, 2, 3, 9]) : [null, null, 0, 1, 2, 3, 4]),
      initial: [9],
    };
  };
  const queue = models['fifo-queue'] as Model<unknown>;
  const bag = models['unordered-queue'] as Model<unknown>;
  const stack = models.stack as Model<unknown>;
  const set = models.set as Model<unknown>;
  const appendLog = models['append-log'] as Model<unknown>;

  // A wrong result in a random history rarely leaves all counts right.
  it.each([
    ['queue', queue, 'enqueue', 'dequeue', [2, 1]],
    ['stack', stack, 'push', 'pop', [1, 2]],
  ] as const)(
    'of a %s find two values that came out in the wrong order, one right after the other',
    (_, model, put, take, [first, second]) => {
      const history = sequential([put, 1], [put, 2], [take, null, first], [take, null, second]);
      expect(checkCounted(history, { model, limits }).verdict).toBe('invalid');
    },
  );

  it('of several registers find no conflict in a history that has a linearization', () => {
    const model = models['multi-register'] as Model<unknown>;
    const names = ['x', 'y'];
    let found = 0;
    const seeds = cases(6_000);
    for (const seed of seeds) {
      const random = randomFrom(seed);
      let next = 0;
      const values = seed % 3 === 0 ? 2 : 100;
      const micro = () => {
        const name = random.pick(names);
        return random.below(2) === 0
          ? ['r', name, random.below(4) === 0 ? null : random.below(Math.min(values, next + 1))]
          : ['w', name, next++ % values];
      };
      const vocabulary: Vocabulary = {
        invent: () => ({ f: 'txn', input: Array.from({ length: 1 + random.below(2) }, micro) }),
        outputs: () => [null],
      };
      const shape = { calls: 3 + random.below(5), processes: 2 + random.below(3), oneWrongIn: 3 };
      const history = randomHistory(model, vocabulary, random, shape);
      const prepared = prepare(history, { model, limits });
      if ('problem' in prepared || prepared.partitionCount === 0) continue;
      const partition = prepared.partition(0);
      const calls = cellCalls(
        prepared,
        partition,
        (call) => model.cells?.as(call),
        () => null,
      );
      if (calls === undefined || new IntervalBounds(calls, partition.events.length).narrow()) continue;
      found++;
      if (oracle(history, model)) expect.fail(`seed ${seed}: ${JSON.stringify(history)}`);
    }
    expectOften(found, seeds.length / 30);
  });

  it.each<[string, () => Vocabulary, Model<unknown>, Model<unknown>]>([
    ['register', distinct('write', 'read'), models.register, registerSearched],
    ['queue', distinct('enqueue', 'dequeue'), queue, searched(queue)],
    ['bag', distinct('enqueue', 'dequeue'), bag, searched(bag)],
    ['stack', distinct('push', 'pop'), stack, searched(stack)],
    ['set that only grows', growingSet, set, searched(set)],
    ['log', log, appendLog, searched(appendLog)],
  ])(
    'of a %s agree with the oracle on the verdict, and with the search on the first impossible completion',
    (_, vocabulary, monitored, searchedModel) => {
      const seen = { valid: 0, invalid: 0, unknown: 0 };
      let byMonitor = 0;
      const seeds = cases(4_000);
      for (const seed of seeds) {
        const random = randomFrom(seed);
        const words = vocabulary();
        const { initial } = words;
        const history = randomHistory(monitored, words, random, {
          calls: 2 + random.below(6),
          processes: 1 + random.below(4),
          oneWrongIn: 4 + random.below(20),
        });
        const result = checkCounted(history, { model: monitored, initial, limits, evidence: 'none' });
        seen[result.verdict]++;
        if (result.verdict === 'unknown') continue;
        if (result.examined.configurations === 0) byMonitor++;
        compared++;
        // The monitor of a log uses no result before it came. The search does, until the evidence corrects that.
        const evidence = monitored.growing?.order === 'log' ? 'full' : 'none';
        const bySearch = checkCounted(history, { model: searchedModel, initial, limits, evidence });
        const found = [result.verdict, result.firstImpossible?.completion];
        const expected = [
          oracle(history, monitored, initial) ? 'valid' : 'invalid',
          bySearch.firstImpossible?.completion,
        ];
        if (found.join() !== expected.join())
          expect(found, `seed ${seed}: ${JSON.stringify(history)}`).toEqual(expected);
      }
      expectOften(byMonitor, seeds.length / 4);
      expectOften(seen.valid, seeds.length / 16);
      expectOften(seen.invalid, seeds.length / 16);
    },
  );
});

describe('the checker agrees with a search without optimisations', () => {
  const names = (Object.keys(models) as ModelName[]).filter(
    (name) => !['register', 'key-value', 'key-value-store'].includes(name),
  );

  it.each(names)('on longer histories of a %s with many concurrent operations', (name) => {
    const model = models[name] as Model<unknown>;
    const vocabulary = vocabularies[name];
    const seen = { valid: 0, invalid: 0, unknown: 0 };
    // A collection soon has too many orders for a search without optimisations.
    const most = model.name.includes('queue') || model.name === 'stack' ? 7 : 16;
    // The cas-register uses all optimisations at once, so it gets the most histories.
    const seeds = cases(name === 'cas-register' ? 8_000 : 500);
    for (const seed of seeds) {
      const random = randomFrom(seed);
      const shape = {
        calls: 8 + random.below(most),
        processes: 2 + random.below(4),
        distinctTimes: true,
        oneWrongIn: 20,
        oneLostIn: 40,
      };
      const history = randomHistory(model, vocabulary, random, shape);
      const result = checkCounted(history, { model, initial: vocabulary.initial, limits });
      // A history without a read is rightly unknown.
      if (result.reason?.message.includes('nothing was read')) continue;
      seen[result.verdict]++;
      if (result.verdict === 'unknown') continue;
      compared++;
      const expected = naiveSearch(history, model, vocabulary.initial) ? 'valid' : 'invalid';
      if (result.verdict !== expected)
        expect(result.verdict, `seed ${seed}: ${JSON.stringify(history)}`).toBe(expected);
    }
    expectOften(seen.valid, seeds.length / 10);
    expectOften(seen.invalid, seeds.length / 25);
    expect(seen.unknown).toBeLessThan(seeds.length / 10);
  });
});

describe('the number of configurations that the first search keeps', () => {
  it.each(['cas-register', 'multi-register', 'append-log', 'stock'] as const)(
    'changes neither the verdict on a %s nor the first impossible completion',
    (name) => {
      const model = models[name] as Model<unknown>;
      const vocabulary = vocabularies[name];
      const seen = { linearizable: 0, 'not-linearizable': 0, exhausted: 0 };
      let widened = 0;
      // Few logs and stocks need a wider search. Seeds 102 and 129 make one of each.
      const seeds = [102, 129, ...cases(1_000)];
      for (const seed of seeds) {
        const random = randomFrom(seed);
        const shape = {
          calls: 20 + random.below(40),
          processes: 6 + random.below(6),
          distinctTimes: true,
          oneWrongIn: 60,
          oneLostIn: 60,
        };
        const history = prepare(randomHistory(model, vocabulary, random, shape), { model, limits });
        if ('problem' in history || history.constraining === 0) continue;
        const decideWith = (width: number) =>
          decider(history, model, vocabulary.initial, unlimited, { firstWidth: width });
        const [all, one] = [decideWith(Number.POSITIVE_INFINITY), decideWith(1)];
        for (let number = 0; number < history.partitionCount; number++) {
          const expected = all(history.partition(number));
          const found = one(history.partition(number));
          seen[expected.outcome]++;
          if (found.mostHeld > 1) widened++;
          const outcomeOf = ({ configurations: _, mostHeld: __, ...decision }: typeof found) =>
            JSON.stringify(decision);
          if (outcomeOf(found) !== outcomeOf(expected))
            expect(outcomeOf(found), `seed ${seed}`).toBe(outcomeOf(expected));
        }
      }
      expect(widened).toBeGreaterThan(0);
      expectOften(seen.linearizable, seeds.length / 40);
      expectOften(seen['not-linearizable'], seeds.length / 40);
    },
  );
});

describe('a correct cas-register always gets the verdict valid', () => {
  const vocabulary: Vocabulary = {
    invent: (random) => {
      const f = random.pick(['read', 'write', 'cas']);
      return { f, input: f === 'read' ? null : f === 'write' ? random.below(4) : [random.below(4), random.below(4)] };
    },
    outputs: (f) => (f === 'read' ? [null, 0, 1, 2, 3] : [null]),
  };

  it.each([
    ['no result', 1 << 30],
    ['one in 40 results', 40],
  ])('on long histories of many clients, with %s lost', (_, oneLostIn) => {
    for (const seed of cases(1_000)) {
      const random = randomFrom(seed);
      const shape = { calls: 300, processes: 4 + random.below(9), distinctTimes: true, oneWrongIn: 1 << 30, oneLostIn };
      const history = randomHistory(models['cas-register'], vocabulary, random, shape);
      const { verdict } = checkCounted(history, { model: models['cas-register'], limits });
      expect(verdict, `seed ${seed}`).toBe('valid');
    }
  });

  it('when a write of the current value hides another write, before a cas replaces the value', () => {
    const history = [
      ['write', 0, 'invoke', 3],
      ['write', 0, 'ok', 3],
      ['write', 0, 'invoke', 1],
      ['write', 3, 'invoke', 2],
      ['cas', [0, 1], 'invoke', 3],
      ['cas', [0, 1], 'ok', 3],
      ['write', 0, 'ok', 1],
      ['write', 3, 'ok', 2],
      ['read', null, 'invoke', 2],
      ['read', 1, 'ok', 2],
    ].map(([f, value, type, process], index) => ({ index, time: index, f, value, type, process })) as Operation[];
    expect(oracle(history, models['cas-register'])).toBe(true);
    expect(checkCounted(history, { model: models['cas-register'], limits }).verdict).toBe('valid');
  });
});

it('at least 50,000 random histories were compared with an oracle, or a tenth of that outside a deep run', ({
  skip,
  task,
}) => {
  // Skip this test if only some of the tests above have run.
  if (task.file.tasks.some(({ mode }) => mode === 'skip')) skip();
  expect(compared).toBeGreaterThan(cases(50_000).length);
});
