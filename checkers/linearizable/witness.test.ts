/**
 * Tests verdicts by their reasons. For `valid`, the search found an order of the operations: the test replays it
 * through the model. For `invalid`, the test itself inserts the violation into a correct history.
 */
import { describe, expect, it } from 'vitest';
import type { Operation } from '../../core/history/index.ts';
import { cases } from '../../tests/test-support/cases.ts';
import { type Model, type ModelName, models } from '../models/index.ts';
import { unlimited } from './budget.ts';
import { prepare } from './judge.ts';
import { modelProblem } from './prepare/formulate.ts';
import { invocationPositions, type Partition, type PartitionedHistory } from './prepare/partitions.ts';
import { NEVER } from './search/problem.ts';
import { search } from './search/search.ts';
import { linearization } from './search/trace.ts';
import { checkCounted, limits } from './test-support/budgets.ts';
import { expectOften } from './test-support/often.ts';
import { randomFrom, randomHistory } from './test-support/random-history.ts';
import { vocabularies } from './test-support/vocabularies.ts';

/** Why this order does not explain the partition, or `undefined` if it does. */
function flawOf(
  order: readonly number[],
  history: PartitionedHistory,
  partition: Partition,
  model: Model<unknown>,
  initial: unknown,
) {
  const invokedAt = invocationPositions(partition);
  const place = new Map(order.map((local, at) => [local, at]));
  if (place.size !== order.length) return 'an operation takes effect twice';
  for (let local = 0; local < partition.count; local++)
    if (partition.completedAt[local] !== NEVER && !place.has(local)) return 'a completed operation is missing';
  let latestInvocation = -1;
  let state = model.init(initial);
  for (const local of order) {
    if ((partition.completedAt[local] as number) < latestInvocation)
      return 'an operation comes after one that was invoked after its completion';
    latestInvocation = Math.max(latestInvocation, invokedAt[local] as number);
    const next = model.step(state, history.callOf(partition.calls[local] as number));
    if (typeof next === 'symbol') return 'the model rejects an operation';
    state = next;
  }
  return undefined;
}

describe('the order behind a valid verdict', () => {
  it.each([
    'cas-register',
    'multi-register',
    'counter',
    'append-log',
    'stock',
    'fifo-queue',
  ] as const satisfies readonly ModelName[])(
    'of a %s has every completed operation, respects real time, and is accepted by the model',
    (name) => {
      const model = models[name] as Model<unknown>;
      const vocabulary = vocabularies[name];
      let replayed = 0;
      const seeds = cases(600);
      for (const seed of seeds) {
        const random = randomFrom(seed);
        const shape = {
          calls: 4 + random.below(16),
          processes: 1 + random.below(4),
          distinctTimes: true,
          oneWrongIn: 40,
          oneLostIn: 30,
        };
        const history = prepare(randomHistory(model, vocabulary, random, shape), { model, limits });
        if ('problem' in history) continue;
        for (let number = 0; number < history.partitionCount; number++) {
          const partition = history.partition(number);
          const found = search(modelProblem(history, partition, model, vocabulary.initial), {
            budget: unlimited,
            traced: true,
          });
          if (found.outcome !== 'linearizable') continue;
          replayed++;
          for (const { trace } of found.partials)
            expect(
              flawOf(linearization(trace), history, partition, model, vocabulary.initial),
              `seed ${seed}`,
            ).toBeUndefined();
        }
      }
      expectOften(replayed, seeds.length / 6);
    },
  );
});

it('a stale read is found at any position of a long history', () => {
  const model = models['cas-register'] as Model<unknown>;
  // No other operation writes these two values.
  const [stale, newer] = ['stale', 'newer'];
  for (const seed of cases(60)) {
    const random = randomFrom(seed);
    const shape = {
      calls: 1_000,
      processes: 2 + random.below(9),
      distinctTimes: true,
      oneWrongIn: 1 << 30,
      oneLostIn: 200,
    };
    const valid = randomHistory(model, vocabularies['cas-register'], random, shape);
    const seededAt = 1 + random.below(valid.length - 1);
    const seeded = [
      ['write', stale, stale],
      ['write', newer, newer],
      ['read', null, stale],
    ].flatMap(([f, input, output]) => [
      { type: 'invoke', f, value: input, process: 9_999 },
      { type: 'ok', f, value: output, process: 9_999 },
    ]);
    const operations = [...valid.slice(0, seededAt), ...seeded, ...valid.slice(seededAt)].map(
      (operation, index) => ({ ...operation, index, time: index }) as Operation,
    );
    expect(checkCounted(valid, { model, limits, evidence: 'none' }).verdict, `seed ${seed}, untouched`).toBe('valid');
    const { verdict, firstImpossible } = checkCounted(operations, { model, limits, evidence: 'none' });
    expect({ verdict, completion: firstImpossible?.completion }, `seed ${seed}`).toEqual({
      verdict: 'invalid',
      completion: seededAt + 5,
    });
  }
});
