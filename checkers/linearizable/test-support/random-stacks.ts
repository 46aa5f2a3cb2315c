/** Small random histories of a stack with up to three values, each with the result of the search over all states. */
import { type Model, models } from '../../models/index.ts';
import { unlimited } from '../budget.ts';
import { type CollectionCalls, collectionCalls } from '../deciders/repeated/collection-calls.ts';
import { prepare } from '../judge.ts';
import { modelProblem } from '../prepare/formulate.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import { search } from '../search/search.ts';
import { type Random, randomFrom, randomHistory } from './random-history.ts';

const stack = models.stack as Model<unknown>;

export interface RandomStack {
  readonly seed: number;
  readonly random: Random;
  readonly calls: CollectionCalls;
  /** The number of events. */
  readonly length: number;
  /** The first impossible completion, or -1. */
  readonly conflict: number;
}

export function preparedStack(history: Parameters<typeof prepare>[0]): PartitionedHistory {
  return prepare(history, { model: stack, limits: { timeMs: 0, memoryBytes: 0 } }) as PartitionedHistory;
}

export function stackCallsOf(prepared: PartitionedHistory): CollectionCalls {
  return collectionCalls(
    prepared,
    prepared.partition(0),
    (stack.collection as NonNullable<typeof stack.collection>).as,
  ) as CollectionCalls;
}

export function* randomStacks(seeds: readonly number[]): Generator<RandomStack> {
  // With seed 25,900, a pop has to make room for another one before a third, which does the same and was invoked later,
  // can. With seed 965, only the invocation of a pop that removes a value above another shows the conflict.
  for (const seed of [25_900, 965, ...seeds]) {
    const random = randomFrom(seed);
    const values = [0, 1, 2].slice(0, 1 + (seed % 3));
    const vocabulary = {
      invent: () => (random.below(9) < 5 ? { f: 'push', input: random.pick(values) } : { f: 'pop', input: null }),
      outputs: (f: string) => (f === 'pop' ? [null, ...values] : [null]),
    };
    const often = { oneWrongIn: 3 + random.below(20), oneLostIn: 3 + random.below(20) };
    const prepared = preparedStack(
      randomHistory(stack, vocabulary, random, {
        calls: 4 + random.below(10),
        processes: 2 + random.below(5),
        ...often,
      }),
    );
    if (prepared.partitionCount === 0) continue;
    const partition = prepared.partition(0);
    const found = search(modelProblem(prepared, partition, stack, undefined), { budget: unlimited });
    const conflict = found.outcome === 'not-linearizable' ? found.event : -1;
    yield { seed, random, calls: stackCallsOf(prepared), length: partition.events.length, conflict };
  }
}
