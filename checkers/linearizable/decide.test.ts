/**
 * One small history of several clients for each decider and each verdict that it can prove. Deep runs have crowded
 * ones.
 */
import { expect, it } from 'vitest';
import { type Model, type ModelName, models } from '../models/index.ts';
import { countedBudget } from './budget.ts';
import { decider, deciders, kindOf } from './decide.ts';
import { DeciderInput } from './deciders/decider.ts';
import { prepare } from './judge.ts';
import type { PartitionedHistory } from './prepare/partitions.ts';
import { RegisterTable } from './prepare/register-columns.ts';
import { limits } from './test-support/budgets.ts';
import { type Crowd, crowdedHistory, type LiveObject } from './test-support/crowded-history.ts';
import {
  changingSet,
  collection,
  growingSet,
  log,
  otherValues,
  registers,
  withValues,
} from './test-support/crowded-workloads.ts';

type Fault = NonNullable<Crowd['fault']>;

const queue = collection('enqueue', 'dequeue', (values) => values.shift());
const stack = collection('push', 'pop', (values) => values.pop());
const bag = collection('enqueue', 'dequeue', (values) => values.splice(values.length >> 1, 1)[0]);

/** An object with one number. `change` gives the next one. */
const holding =
  (
    f: string,
    inputOf: (call: number) => number,
    change: (held: number | null, input: number) => number,
    first: number | null,
  ) =>
  (): LiveObject => {
    let [held, calls] = [first, 0];
    return {
      invent: (random) => (random.below(2) === 0 ? { f: 'read', input: null } : { f, input: inputOf(calls++) }),
      apply: (called, input) => {
        if (called === 'read') return held;
        held = change(held, input as number);
        return null;
      },
    };
  };
const register = holding(
  'write',
  (call) => call,
  (_, input) => input,
  null,
);
const counter = holding(
  'add',
  () => 1,
  (held, input) => (held ?? 0) + input,
  0,
);

const instead =
  (value: unknown): Fault =>
  (_, output) =>
    typeof output === 'number' ? value : output;
const nextOf =
  (values: number): Fault =>
  (_, output) =>
    typeof output === 'number' ? (output + 1) % values : output;
const inLists =
  (change: (values: unknown[]) => unknown[]): Fault =>
  (f, output) =>
    f === 'read' && Array.isArray(output) && output.length > 2 ? change(output) : output;

/** The first decider that doesn't pass, with its outcome, and the outcome of the whole table. */
function decided(name: ModelName, create: () => LiveObject, crowd: Partial<Crowd>): readonly unknown[] {
  const model = models[name] as Model<unknown>;
  const operations = crowdedHistory(create, { seed: 1, clients: 8, operations: 200, oneLostIn: 50, ...crowd });
  const history = prepare(operations, { model, limits }) as PartitionedHistory;
  const budget = countedBudget(20_000);
  const table = model.asRegister && new RegisterTable(history, model.asRegister, model.init(undefined));
  const input = new DeciderInput(
    { history, model, initial: undefined, budget, registers: table },
    history.partition(0),
  );
  const { outcome } = decider(history, model, undefined, budget, { locates: false })(input.partition);
  for (const one of deciders[kindOf(model, undefined)]) {
    const proof = one.decide(input);
    if (proof !== 'pass') return [one.name, proof.outcome, outcome];
  }
  return ['general search', outcome, outcome];
}

it.each<[string, ModelName, () => LiveObject]>([
  ['register monitor', 'register', register],
  ['cells', 'multi-register', registers],
  ['growing monitor', 'set', growingSet],
  ['cells', 'set', changingSet],
  ['growing monitor', 'append-log', log],
  ['growing monitor', 'append-log', withValues(log, 5)],
  ['collection monitor', 'fifo-queue', queue],
  ['queue sweep', 'fifo-queue', withValues(queue, 5)],
  ['collection monitor', 'stack', stack],
  ['stack heuristics', 'stack', withValues(stack, 5)],
  ['collection monitor', 'unordered-queue', bag],
  ['bag search', 'unordered-queue', withValues(bag, 5)],
  ['general search', 'counter', counter],
])('%s proves that a correct %s is valid', (by, name, create) => {
  expect(decided(name, create, {})).toEqual([by, 'linearizable', 'linearizable']);
});

it.each<[string, ModelName, () => LiveObject, Fault, seed: number]>([
  ['register monitor', 'register', register, instead(0), 1],
  ['cells', 'multi-register', registers, otherValues, 1],
  ['growing monitor', 'set', growingSet, inLists((values) => values.toSpliced(1, 1)), 1],
  ['cells', 'set', changingSet, inLists(() => []), 1],
  ['growing monitor', 'append-log', log, inLists((values) => values.toReversed()), 1],
  ['counter bounds', 'counter', counter, instead(1), 1],
  ['collection monitor', 'fifo-queue', queue, instead(0), 1],
  ['queue sweep', 'fifo-queue', withValues(queue, 20), nextOf(20), 1],
  ['collection monitor', 'stack', stack, instead(-1), 1],
  ['value counts', 'stack', withValues(stack, 5), instead(-1), 1],
  ['stack heuristics', 'stack', withValues(stack, 20), nextOf(20), 3],
  ['collection monitor', 'unordered-queue', bag, instead(-1), 1],
  ['bag search', 'unordered-queue', withValues(bag, 20), nextOf(20), 1],
])('%s proves that a faulty %s is invalid', (by, name, create, fault, seed) => {
  expect(decided(name, create, { seed, fault })).toEqual([by, 'not-linearizable', 'not-linearizable']);
});

it('a collection that is not empty at first goes to the general search', () => {
  expect([kindOf(models.stack, undefined), kindOf(models.stack, [1])]).toEqual(['stack', 'other']);
});
