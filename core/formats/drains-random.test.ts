/** Compares drained queues with a model that knows `drain` itself, and empties the queue at one instant. */
import { expect, it } from 'vitest';
import { checkLinearizable } from '../../checkers/linearizable/index.ts';
import { randomFrom, randomHistory, type Vocabulary } from '../../checkers/linearizable/test-support/random-history.ts';
import {
  determinize,
  type Model,
  models,
  type NondeterministicModel,
  UNKNOWN_OUTPUT,
} from '../../checkers/models/index.ts';
import { expandDrains } from './drains.ts';

type Values = readonly number[];

const drained: NondeterministicModel<Values> = {
  name: 'drained-queue',
  description: 'A bag with a drain that takes all values at one instant.',
  functions: ['enqueue', 'dequeue', 'drain'],
  initSet: () => [[]],
  stepSet(values, { f, input, output }) {
    if (f === 'enqueue') return [[...values, input as number].sort()];
    if (f === 'drain')
      return output === UNKNOWN_OUTPUT || JSON.stringify(output) === JSON.stringify(values) ? [[]] : [];
    if (values.length === 0) return output === null || output === UNKNOWN_OUTPUT ? [values] : [];
    return values.flatMap((value, at) =>
      output === UNKNOWN_OUTPUT || output === value ? [values.toSpliced(at, 1)] : [],
    );
  },
  canonical: (values) => JSON.stringify(values),
  describeState: (values) => JSON.stringify(values),
  describeCall: ({ f }) => f,
};

const lists = [[], [0], [1], [0, 0], [0, 1], [1, 1], [0, 0, 1], [0, 1, 1]];
const vocabulary: Vocabulary = {
  invent: (random) => {
    const f = random.pick(['enqueue', 'enqueue', 'enqueue', 'dequeue', 'drain']);
    return { f, input: f === 'enqueue' ? random.below(2) : null };
  },
  outputs: (f) => (f === 'drain' ? lists : f === 'dequeue' ? [null, 0, 1] : [null]),
};
const limits = { timeMs: 10_000, memoryBytes: 1e9 };

it('a drained queue is never invalid if it was emptied at one instant, and mostly invalid if it could not have been', () => {
  const model = determinize(drained);
  const counts = { valid: 0, invalid: 0, found: 0 };
  for (let seed = 0; seed < 200; seed++) {
    const operations = randomHistory(model, vocabulary, randomFrom(seed), {
      calls: 8,
      processes: 3,
      distinctTimes: true,
      oneLostIn: 6,
    });
    const lines = operations.map((_, position) => position + 1);
    const truth = checkLinearizable(operations, { model, limits }).verdict;
    const expanded = expandDrains({ operations, lines }).operations;
    const { verdict } = checkLinearizable(expanded, { model: models['unordered-queue'] as Model<unknown>, limits });
    if (truth === 'valid') expect(verdict, `seed ${seed}: ${JSON.stringify(operations)}`).not.toBe('invalid');
    if (truth === 'valid') counts.valid++;
    if (truth === 'invalid') counts.invalid++;
    if (truth === 'invalid' && verdict === 'invalid') counts.found++;
  }
  expect(counts.valid).toBeGreaterThan(30);
  expect(counts.found / counts.invalid, JSON.stringify(counts)).toBeGreaterThan(0.8);
});
