/** Long histories of many clients with a coarse clock. */
import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../core/history/index.ts';
import { type Model, type ModelName, models } from '../../models/index.ts';
import { countedBudget, unlimited } from '../budget.ts';
import { prepare } from '../judge.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import { checkCounted, limits } from '../test-support/budgets.ts';
import { crowdedHistory, type LiveObject } from '../test-support/crowded-history.ts';
import { collection, growingSet, log } from '../test-support/crowded-workloads.ts';
import { randomFrom, randomHistory } from '../test-support/random-history.ts';
import { atOneTime, coarse } from '../test-support/tied-histories.ts';
import { likelyOrder } from './likely-order.ts';

const model = models['cas-register'];

describe('a long run with a clock in milliseconds', () => {
  function run(keys: number, values: number): Operation[] {
    let written = 0;
    const vocabulary = {
      invent: (random: ReturnType<typeof randomFrom>) => {
        const key = `k${random.below(keys)}`;
        return random.below(2) === 0 ? { f: 'read', key, input: null } : { f: 'write', key, input: written++ % values };
      },
      outputs: (f: string) => (f === 'read' ? [null, ...Array(Math.min(written, values)).keys()] : [null]),
    };
    const shape = { calls: 1_500, processes: 8, distinctTimes: true, oneWrongIn: 1e9, oneLostIn: 300 };
    return coarse(randomHistory(model, vocabulary, randomFrom(keys), shape), 40);
  }

  it.each([
    [1, 1e6],
    [1, 5],
    [10, 1e6],
    [10, 5],
  ])('is valid, with %i keys and up to %i values', (keys, values) => {
    expect(checkCounted(run(keys, values), { model, limits }).verdict).toBe('valid');
  });

  it.each([1, 10])('is invalid if a client misses its own write within one tick, with %i keys', (keys) => {
    const history = run(keys, 1e6);
    const at = history.findIndex(({ time }) => time === 50);
    const stale = atOneTime([99, 'write', -1, 'k0'], [99, 'write', -2, 'k0'], [99, 'read', -1, 'k0']).map((one) => ({
      ...one,
      time: 50,
    }));
    const changed = history.toSpliced(at, 0, ...stale).map((operation, index) => ({ ...operation, index }));
    expect(checkCounted(changed, { model, limits })).toMatchObject({
      verdict: 'invalid',
      firstImpossible: { invocation: at + 4 },
    });
  });
});

describe('with a clock in milliseconds and 20 clients, the results tell the order', () => {
  const logOfTexts = (): LiveObject => {
    const { invent, apply } = log();
    const withText = ({ f, input }: ReturnType<typeof invent>) => ({ f, input: f === 'append' ? `v${input}` : input });
    return { invent: (random) => withText(invent(random)), apply };
  };

  it.each<[ModelName, number, () => LiveObject]>([
    ['set', 100, growingSet],
    ['append-log', 100, logOfTexts],
    ['fifo-queue', 20, collection('enqueue', 'dequeue', (values) => values.shift())],
    ['stack', 10, collection('push', 'pop', (values) => values.pop())],
  ])('of a %s with %i events in a tick', (name, tick, workload) => {
    const history = coarse(crowdedHistory(workload, { seed: 1, clients: 20, operations: 3_000 }), tick);
    const options = { model: models[name] as Model<unknown>, limits };
    const inOrder = (operations: readonly Operation[]) => operations.map((operation, time) => ({ ...operation, time }));
    const likely = likelyOrder(prepare(history, options) as PartitionedHistory, options.model, unlimited) ?? [];
    expect(checkCounted(inOrder(history), { ...options, evidence: 'none' }).verdict).toBe('invalid');
    expect(checkCounted(inOrder(likely), options).verdict).toBe('valid');
    expect(checkCounted(history, options).verdict).toBe('valid');
    expect(
      likelyOrder(prepare(history, options) as PartitionedHistory, options.model, countedBudget(3)),
    ).toBeUndefined();
  });
});
