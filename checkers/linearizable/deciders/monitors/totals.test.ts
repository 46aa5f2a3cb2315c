import { expect, it } from 'vitest';
import { cases } from '../../../../tests/test-support/cases.ts';
import { models } from '../../../models/index.ts';
import { prepare } from '../../judge.ts';
import { limits } from '../../test-support/budgets.ts';
import { expectOften } from '../../test-support/often.ts';
import { randomFrom, randomHistory, type Vocabulary } from '../../test-support/random-history.ts';
import { wrongTotal } from './index.ts';

const { counter } = models;

/** The first wrong total of a random history, or -1. */
function wrongTotalIn(seed: number, oneWrongIn: number): number {
  const random = randomFrom(seed);
  const amounts = random.pick([
    [1, 2],
    [-1, -2],
    [1, 2, -1],
  ]);
  const vocabulary: Vocabulary = {
    invent: () => (random.below(2) === 0 ? { f: 'add', input: random.pick(amounts) } : { f: 'read', input: null }),
    outputs: (f) => (f === 'read' ? Array.from({ length: 61 }, (_, at) => at - 30) : [null]),
  };
  const history = prepare(randomHistory(counter, vocabulary, random, { calls: 15, processes: 5, oneWrongIn }), {
    model: counter,
    limits,
  });
  if ('problem' in history || history.partitionCount === 0) return -1;
  return wrongTotal(history, history.partition(0), 0, (call) => counter.counting?.as(call));
}

it('finds no wrong total in a correct history, and finds most of the others', () => {
  let found = 0;
  const seeds = cases(500);
  for (const seed of seeds) {
    expect(wrongTotalIn(seed, 1 << 30), `seed ${seed}`).toBe(-1);
    if (wrongTotalIn(seed, 3) !== -1) found++;
  }
  expectOften(found, seeds.length / 2);
});
