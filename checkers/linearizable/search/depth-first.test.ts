/**
 * Compares the depth-first search with a brute-force oracle, on random small histories with `info`, failures and equal
 * times.
 */
import { describe, expect, it } from 'vitest';
import { cases } from '../../../tests/test-support/cases.ts';
import { type Model, type ModelName, models } from '../../models/index.ts';
import { unlimited } from '../budget.ts';
import { type CellCalls, cellCalls, elementCalls, IntervalBounds } from '../deciders/monitors/index.ts';
import { prepare } from '../judge.ts';
import { modelProblem } from '../prepare/formulate.ts';
import type { Partition, PartitionedHistory } from '../prepare/partitions.ts';
import { limits } from '../test-support/budgets.ts';
import { expectOften } from '../test-support/often.ts';
import { oracle } from '../test-support/oracle.ts';
import { randomFrom, randomHistory, type Vocabulary } from '../test-support/random-history.ts';
import { vocabularies } from '../test-support/vocabularies.ts';
import { DepthFirstSearch, type Forecast } from './depth-first.ts';
import { EarlyWrites } from './early-writes.ts';
import { narrowedProblem } from './narrowed-problem.ts';

const noForecast: Forecast<undefined> = { initial: undefined, after: () => undefined, isTooEarly: () => false };

type Explains = (history: PartitionedHistory, partition: Partition) => boolean;

function compareWithOracle(model: Model<unknown>, vocabulary: Vocabulary, explains: Explains): void {
  const seen = { valid: 0, invalid: 0 };
  const seeds = cases(800);
  for (const seed of seeds) {
    const random = randomFrom(seed);
    const operations = randomHistory(model, vocabulary, random, {
      calls: 2 + random.below(5),
      processes: 1 + random.below(4),
    });
    const history = prepare(operations, { model, limits });
    if ('problem' in history || !history.isOrderExact) continue;
    const found = Array.from({ length: history.partitionCount }, (_, number) => history.partition(number)).every(
      (partition) => explains(history, partition),
    );
    const isValid = oracle(operations, model, vocabulary.initial);
    seen[isValid ? 'valid' : 'invalid']++;
    if (found !== isValid) expect(found, `seed ${seed}: ${JSON.stringify(operations)}`).toBe(isValid);
  }
  expectOften(seen.valid, seeds.length / 20);
  expectOften(seen.invalid, seeds.length / 50);
}

const transactions: Vocabulary = {
  invent: (random) => ({
    f: 'txn',
    input: Array.from({ length: 1 + random.below(2) }, () => [
      random.pick(['r', 'w']),
      random.pick(['x', 'y']),
      random.below(3),
    ]),
  }),
  outputs: () => [null],
};

describe('the depth-first search finds a linearization exactly if there is one', () => {
  it.each(Object.keys(models) as ModelName[])('of a %s', (name) => {
    const model = models[name] as Model<unknown>;
    const vocabulary = vocabularies[name];
    compareWithOracle(model, vocabulary, (history, partition) =>
      new DepthFirstSearch(modelProblem(history, partition, model, vocabulary.initial), noForecast).run(1e6, unlimited),
    );
  });

  const multiRegister = models['multi-register'];
  const registerCells =
    (initial: unknown) =>
    (history: PartitionedHistory, partition: Partition): CellCalls | undefined =>
      cellCalls(history, partition, multiRegister.cells?.as ?? (() => undefined), (cell) =>
        multiRegister.cells?.initial(multiRegister.init(initial), cell),
      );
  it.each([
    ['several registers', 'multi-register', vocabularies['multi-register'], registerCells({ x: 0, y: 0 })],
    ['transactions', 'multi-register', transactions, registerCells(undefined)],
    [
      'a set',
      'set',
      vocabularies.set,
      (history: PartitionedHistory, partition: Partition) => elementCalls(history, partition, undefined),
    ],
  ] as const)('of %s, if it avoids early writes', (_, name, vocabulary, callsOf) => {
    const model = models[name] as Model<unknown>;
    compareWithOracle(model, vocabulary, (history, partition) => {
      const calls = callsOf(history, partition);
      if (calls === undefined) throw new Error('every call has cells');
      const bounds = new IntervalBounds(calls, partition.events.length);
      if (!bounds.narrow()) return false;
      const problem = narrowedProblem(modelProblem(history, partition, model, vocabulary.initial), bounds);
      return new DepthFirstSearch(problem, new EarlyWrites(calls, problem)).run(1e6, unlimited);
    });
  });
});
