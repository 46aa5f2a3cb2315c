/**
 * Compares the solver with methods that share no code with it. The checker asks it only about hard histories, so other
 * tests rarely reach it.
 */
import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../../core/history/index.ts';
import { cases } from '../../../../tests/test-support/cases.ts';
import { type Model, models } from '../../../models/index.ts';
import { budgetOf, unlimited } from '../../budget.ts';
import { prepare } from '../../judge.ts';
import { modelProblem } from '../../prepare/formulate.ts';
import { checkCounted, limits } from '../../test-support/budgets.ts';
import { crowdedHistory } from '../../test-support/crowded-history.ts';
import { changingSet, otherValues, registersWithFewValues } from '../../test-support/crowded-workloads.ts';
import { expectOften } from '../../test-support/often.ts';
import { oracle } from '../../test-support/oracle.ts';
import { randomFrom, randomHistory, type Vocabulary } from '../../test-support/random-history.ts';
import { vocabularies } from '../../test-support/vocabularies.ts';
import { cellCalls, elementCalls } from '../monitors/index.ts';
import { orderCells } from './cells.ts';
import { BYTES_PER_CLAUSE } from './solver.ts';

const set = models.set as Model<unknown>;
const multiRegister = models['multi-register'] as Model<unknown>;

/** `skipped`: the history has no single order of events. */
function solve(
  operations: readonly Operation[],
  model: Model<unknown>,
  budget = unlimited,
): boolean | undefined | 'skipped' {
  const history = prepare(operations, { model, limits });
  if ('problem' in history || !history.isOrderExact || history.partitionCount !== 1) return 'skipped';
  const partition = history.partition(0);
  const calls =
    model.cells === undefined
      ? elementCalls(history, partition, undefined)
      : cellCalls(history, partition, model.cells.as, () => null);
  return calls && orderCells(calls, modelProblem(history, partition, model, undefined), budget).isLinearizable;
}

const transactions: Vocabulary = {
  invent: (random) => ({
    f: 'txn',
    input: Array.from({ length: 1 + random.below(3) }, () => [
      random.pick(['r', 'w']),
      random.pick(['x', 'y']),
      random.below(3),
    ]),
  }),
  outputs: () => [null],
};

const withoutNewest = (f: string, output: unknown): unknown =>
  f === 'read' ? (output as unknown[]).slice(0, -1) : output;

describe.each([
  ['a set', set, vocabularies.set, changingSet, withoutNewest],
  ['transactions', multiRegister, transactions, registersWithFewValues, otherValues],
] as const)('the solver, for %s,', (_, model, vocabulary, create, fault) => {
  const compare = (
    seeds: readonly number[],
    historyOf: (seed: number) => readonly Operation[],
    isValid: (history: readonly Operation[]) => boolean,
  ): void => {
    const seen = { valid: 0, invalid: 0 };
    for (const seed of seeds) {
      const history = historyOf(seed);
      const found = solve(history, model);
      if (found === 'skipped') continue;
      const expected = isValid(history);
      seen[expected ? 'valid' : 'invalid']++;
      if (found !== expected) expect(found, `seed ${seed}`).toBe(expected);
    }
    expectOften(Math.min(seen.valid, seen.invalid), seeds.length / 50);
  };

  it('agrees with brute force on small histories', () => {
    const historyOf = (seed: number) => {
      const random = randomFrom(seed);
      return randomHistory(model, vocabulary, random, { calls: 2 + random.below(6), processes: 1 + random.below(4) });
    };
    compare(cases(1_000), historyOf, (history) => oracle(history, model));
  });

  it('agrees with the search over all states on histories of six clients', () => {
    const { cells: _cells, growing: _growing, ...searched } = model;
    compare(
      cases(200),
      (seed) => crowdedHistory(create, { seed, clients: 6, operations: 60, oneLostIn: 30, fault }),
      (history) => checkCounted(history, { model: searched, limits, evidence: 'none' }).verdict === 'valid',
    );
  });

  it('explains histories of 30 clients, in which it takes back only the last of many choices', () => {
    for (const seed of cases(4))
      expect(
        solve(crowdedHistory(create, { seed, clients: 30, operations: 600, oneLostIn: 50 }), model),
        `seed ${seed}`,
      ).toBe(true);
  });
});

it('the solver gives up at once if its formula would not fit into the memory', () => {
  const operations: Operation[] = [];
  const add = (process: number, type: Operation['type'], f: string, value: number): number =>
    operations.push({
      index: operations.length,
      time: operations.length,
      process,
      type,
      f: 'txn',
      value: [[f, 'x', value % 2]],
    });
  for (let writer = 1; writer <= 200; writer++) add(writer, 'invoke', 'w', writer);
  for (let read = 0; read < 20; read++) for (const type of ['invoke', 'ok'] as const) add(0, type, 'r', read);
  const asked: number[] = [];
  const budget = budgetOf({ ...limits, memoryBytes: 1e7 });
  const counting = { exceeded: (bytes: () => number) => (asked.push(bytes()) && budget.exceeded(bytes)) || undefined };
  expect(solve(operations, multiRegister, counting)).toBeUndefined();
  expect(asked).toEqual([expect.any(Number), 20 * 100 * 101 * BYTES_PER_CLAUSE]);
});

it('a solution of a formula that misses something is no linearization', () => {
  const operations = (['invoke', 'ok'] as const).map((type, index) => ({
    index,
    time: index,
    process: 0,
    type,
    f: 'txn',
    value: [['r', 'x', 1]],
  }));
  const blind: Model<unknown> = {
    ...multiRegister,
    cells: { as: () => ({ reads: [], writes: [] }), initial: () => null },
  };
  expect([solve(operations, multiRegister), solve(operations, blind)]).toEqual([false, undefined]);
});
