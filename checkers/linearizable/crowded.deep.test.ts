/** Histories of many clients. A search without a monitor would need hours for most of them. */
import { describe, expect, it } from 'vitest';
import { type Model, type ModelName, models } from '../models/index.ts';
import { checkCounted, limits } from './test-support/budgets.ts';
import { crowdedHistory, type LiveObject } from './test-support/crowded-history.ts';
import { changingSet, collection, growingSet, log, registers } from './test-support/crowded-workloads.ts';

/** Changes the list that a read returned. */
const inReads =
  (change: (values: readonly unknown[]) => readonly unknown[]) =>
  (_: string, output: unknown): unknown =>
    Array.isArray(output) && output.length > 2 ? change(output) : output;

const lostElement = inReads((values) => values.toSpliced(1, 1));
const phantomElement = inReads((values) => [...values, 'nobody wrote this']);
/** The elements are in the order in which they were added, so this was the set some time ago. */
const staleRead = inReads((values) => values.slice(0, values.length >> 1));
const wrongOrder = inReads((values) => values.toReversed());

const phantomValue = (f: string, output: unknown): unknown =>
  f === 'dequeue' || f === 'pop' ? 'nobody wrote this' : output;

const queue = collection('enqueue', 'dequeue', (values) => values.shift());
const stack = collection('push', 'pop', (values) => values.pop());
const bag = collection('enqueue', 'dequeue', (values) => values.splice(values.length >> 1, 1)[0]);

describe.each<[string, ModelName, () => LiveObject, Readonly<Record<string, (f: string, output: unknown) => unknown>>]>(
  [
    ['set that only grows', 'set', growingSet, { lostElement, phantomElement, staleRead }],
    ['log', 'append-log', log, { lostElement, phantomElement, wrongOrder }],
    ['queue', 'fifo-queue', queue, { phantomValue }],
    ['stack', 'stack', stack, { phantomValue }],
    ['bag', 'unordered-queue', bag, { phantomValue }],
  ],
)('a %s with 30 clients', (_, name, create, faults) => {
  const model = models[name] as Model<unknown>;

  it.each([undefined, 50])('is valid if one in %s results is lost', (oneLostIn) => {
    const history = crowdedHistory(create, {
      seed: 1,
      clients: 30,
      operations: 1_500,
      ...(oneLostIn === undefined ? {} : { oneLostIn }),
    });
    expect(checkCounted(history, { model, limits }).verdict).toBe('valid');
  });

  it.each(Object.entries(faults))('is invalid with a %s, whether results are lost or not', (_name, fault) => {
    for (const oneLostIn of [1e9, 50]) {
      const history = crowdedHistory(create, { seed: 2, clients: 30, operations: 1_500, oneLostIn, fault });
      expect(checkCounted(history, { model, limits, evidence: 'none' }).verdict).toBe('invalid');
    }
  });
});

it.each([
  ['transactions on several registers', 'multi-register', registers],
  ['a set with removals', 'set', changingSet],
  ['a stack', 'stack', stack],
] as const)('%s by 20 to 50 clients are valid, whether results are lost or not', (_, name, create) => {
  for (const clients of [20, 30, 50]) {
    for (const oneLostIn of [1e9, 50]) {
      const history = crowdedHistory(create, { seed: 7, clients, operations: 3_000, oneLostIn });
      expect(checkCounted(history, { model: models[name] as Model<unknown>, limits }).verdict).toBe('valid');
    }
  }
});

it('a transaction of one of 50 clients that does not read what it has just written is found', () => {
  const forgetful = (_: string, output: unknown): unknown => {
    const [first, second] = output as [string, string, unknown][];
    return first?.[0] === 'w' && second?.[0] === 'r' && first[1] === second[1]
      ? (output as unknown[]).with(1, ['r', first[1], null])
      : output;
  };
  const history = crowdedHistory(registers, { seed: 1, clients: 50, operations: 1_000, fault: forgetful });
  const model = models['multi-register'] as Model<unknown>;
  expect(checkCounted(history, { model, limits, evidence: 'none' }).verdict).toBe('invalid');
});

it('a transaction of one of 30 clients that reads an old value is found', () => {
  const nothingThere = (_: string, output: unknown): unknown => {
    const steps = output as [string, string, unknown][];
    return steps.every(([f, , value]) => f === 'r' && value !== null)
      ? steps.map(([f, name]) => [f, name, null])
      : output;
  };
  const history = crowdedHistory(registers, {
    seed: 1,
    clients: 30,
    operations: 1_000,
    oneLostIn: 100,
    fault: nothingThere,
  });
  const model = models['multi-register'] as Model<unknown>;
  expect(checkCounted(history, { model, limits, evidence: 'none' }).verdict).toBe('invalid');
});
