/**
 * Histories of many clients that insert the same few values again and again. A search without these deciders would need
 * hours for most.
 */
import { describe, expect, it } from 'vitest';
import { type Model, type ModelName, models } from '../../../models/index.ts';
import { countedBudget } from '../../budget.ts';
import { checkCounted, limits } from '../../test-support/budgets.ts';
import { crowdedHistory, type LiveObject } from '../../test-support/crowded-history.ts';
import { collection, log, withValues } from '../../test-support/crowded-workloads.ts';
import { preparedStack, stackCallsOf } from '../../test-support/random-stacks.ts';
import { stackConflict } from '../stack/conflict.ts';
import { miscount } from './bag-counts.ts';

const queue = collection('enqueue', 'dequeue', (values) => values.shift());
const bag = collection('enqueue', 'dequeue', (values) => values.splice(values.length >> 1, 1)[0]);

describe.each<[string, ModelName, () => LiveObject]>([
  ['queue', 'fifo-queue', queue],
  ['bag', 'unordered-queue', bag],
  ['log', 'append-log', log],
])('a %s with repeated values', (_, name, create) => {
  const model = models[name] as Model<unknown>;
  const crowds = [
    { clients: 20, values: 5, operations: 3_000 },
    { clients: 30, values: 20, operations: 3_000 },
  ];
  /** With this seed the seeded mistake is one. A bag of many units may hold the other value too. */
  const seed = name === 'unordered-queue' ? 4 : 1;

  it.each(crowds)(
    'is valid with $clients clients and $values values, whether results are lost or not',
    ({ values, ...crowd }) => {
      for (const oneLostIn of [1e9, 50]) {
        const history = crowdedHistory(withValues(create, values), { ...crowd, seed: 1, oneLostIn });
        expect(checkCounted(history, { model, limits }).verdict).toBe('valid');
      }
    },
  );

  it.each(crowds)(
    'is invalid with $clients clients and $values values if a removal returned another value',
    ({ values, ...crowd }) => {
      const fault = (_f: string, output: unknown): unknown =>
        typeof output === 'number' ? (output + 1) % values : output;
      const history = crowdedHistory(withValues(create, values), { ...crowd, seed, fault });
      expect(checkCounted(history, { model, limits }).verdict).toBe('invalid');
    },
  );
});

it.each([
  { clients: 50, values: 20, seed: 1, isChanged: false, verdict: 'valid' },
  { clients: 30, values: 5, seed: 3, isChanged: false, verdict: 'valid' },
  { clients: 20, values: 5, seed: 5, isChanged: true, verdict: 'invalid' },
  { clients: 20, values: 10, seed: 6, isChanged: true, verdict: 'invalid' },
])(
  'a queue with lost results, $clients clients and $values values is $verdict',
  ({ values, isChanged, verdict, ...crowd }) => {
    const fault = (_f: string, output: unknown): unknown =>
      isChanged && typeof output === 'number' ? (output + 1) % values : output;
    const history = crowdedHistory(withValues(queue, values), { ...crowd, operations: 3_000, oneLostIn: 50, fault });
    expect(checkCounted(history, { model: models['fifo-queue'] as Model<unknown>, limits }).verdict).toBe(verdict);
  },
);

const stack = collection('push', 'pop', (held) => held.pop());

it.each([
  { clients: 5, values: 5, operations: 3_000, oneLostIn: 50 },
  { clients: 10, values: 100, operations: 3_000, oneLostIn: 1e9 },
  { clients: 20, values: 100, operations: 1_000, oneLostIn: 50 },
  { clients: 20, values: 5, operations: 3_000, oneLostIn: 50 },
  { clients: 30, values: 100, operations: 3_000, oneLostIn: 50 },
  { clients: 50, values: 5, operations: 3_000, oneLostIn: 1e9 },
  { clients: 50, values: 20, operations: 3_000, oneLostIn: 1e9 },
])('a stack is valid with $clients clients and $values values', ({ values, ...crowd }) => {
  const history = crowdedHistory(withValues(stack, values), { ...crowd, seed: 1 });
  expect(checkCounted(history, { model: models.stack as Model<unknown>, limits }).verdict).toBe('valid');
});

it.each([20, 90, 100])(
  'a stack with repeated values of whose operations %i in 100 are pushes is valid after few steps',
  (pushes) => {
    const lopsided = (): LiveObject => ({
      ...stack(),
      invent: (random) =>
        random.below(100) < pushes ? { f: 'push', input: random.below(5) } : { f: 'pop', input: null },
    });
    const prepared = preparedStack(
      crowdedHistory(lopsided, { clients: 20, seed: 1, operations: 3_000, oneLostIn: 50 }),
    );
    const { conflict, steps } = stackConflict(stackCallsOf(prepared), prepared.partition(0), countedBudget(12_000));
    expect(conflict).toBe(-1);
    expect(steps).toBeLessThan(1_000_000);
  },
);

// Nearly all lost calls of these histories are needed. The local search alone spends some of them wrongly, and finds no
// way back.
it.each([
  { clients: 20, values: 100, seed: 3 },
  { clients: 20, values: 20, seed: 4 },
  { clients: 30, values: 20, seed: 3 },
])(
  'a stack with lost results, $clients clients and $values values is valid after few steps',
  ({ values, ...crowd }) => {
    const prepared = preparedStack(
      crowdedHistory(withValues(stack, values), { ...crowd, operations: 3_000, oneLostIn: 50 }),
    );
    const { conflict, steps } = stackConflict(stackCallsOf(prepared), prepared.partition(0), countedBudget(12_000));
    expect(conflict).toBe(-1);
    expect(steps).toBeLessThan(5_000_000);
  },
);

// The changed pop is possible, but only if many pairs far from it change too, so that a lost call is left for it.
it.each([
  { clients: 20, seed: 12 },
  { clients: 50, seed: 11 },
])('a stack with lost results, $clients clients and a changed pop is valid after few steps', (crowd) => {
  const fault = (f: string, output: unknown): unknown =>
    f === 'pop' && typeof output === 'number' ? (output + 1) % 20 : output;
  const prepared = preparedStack(
    crowdedHistory(withValues(stack, 20), { ...crowd, operations: 3_000, oneLostIn: 50, fault }),
  );
  expect(stackConflict(stackCallsOf(prepared), prepared.partition(0), countedBudget(8_000)).conflict).toBe(-1);
});

it('a stack with repeated values is invalid if a pop returned what nobody pushed, whether results are lost or not', () => {
  const fault = (f: string, output: unknown): unknown => (f === 'pop' ? 'nobody pushed this' : output);
  for (const oneLostIn of [1e9, 50]) {
    const history = crowdedHistory(withValues(stack, 5), { seed: 1, clients: 20, operations: 1_000, oneLostIn, fault });
    const model = models.stack as Model<unknown>;
    expect(checkCounted(history, { model, limits, evidence: 'none' }).verdict).toBe('invalid');
  }
});

// With this seed, the two most suspected values have no conflict by themselves.
it.each([
  { clients: 20, values: 100, seed: 11 },
  { clients: 20, values: 20, seed: 11 },
])(
  'a crowded stack with $values values is invalid if a pop returned a value from deep below, although all counts are possible',
  ({ values, ...crowd }) => {
    const fault = (f: string, output: unknown): unknown =>
      f === 'pop' && typeof output === 'number' ? (output + 1) % values : output;
    const history = crowdedHistory(withValues(stack, values), { ...crowd, operations: 3_000, oneLostIn: 1e9, fault });
    expect(miscount(stackCallsOf(preparedStack(history)))).toBe(-1);
    const result = checkCounted(history, { model: models.stack as Model<unknown>, limits });
    expect(result.verdict).toBe('invalid');
    expect(result.firstImpossible?.completion).toBeGreaterThan((history.length * 2) / 3);
  },
);
