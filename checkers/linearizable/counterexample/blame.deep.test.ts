/** The operation to blame among many clients, where neither brute force nor the search can find it. */
import { expect, it } from 'vitest';
import { type Model, type ModelName, models } from '../../models/index.ts';
import { countedBudget, unlimited } from '../budget.ts';
import { type Conflict, decider } from '../decide.ts';
import { prepare } from '../judge.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import { checkCounted, limits } from '../test-support/budgets.ts';
import { crowdedHistory, type LiveObject } from '../test-support/crowded-history.ts';
import { collection, otherValues, registers, withValues } from '../test-support/crowded-workloads.ts';
import { blamedCompletion, type JudgedPartition } from './blame.ts';
import { nameCallCompletingAt } from './counterexample.ts';

const queue = collection('enqueue', 'dequeue', (values) => values.shift());
const stack = collection('push', 'pop', (values) => values.pop());
const olderValue = (_: string, output: unknown): unknown =>
  typeof output === 'number' ? Math.max(0, output - 30) : output;
const nextOf20 = (_: string, output: unknown): unknown => (typeof output === 'number' ? (output + 1) % 20 : output);

function decided(
  name: ModelName,
  create: () => LiveObject,
  crowd: Omit<Parameters<typeof crowdedHistory>[1], 'clients' | 'operations'>,
) {
  const model = models[name] as Model<unknown>;
  const operations = crowdedHistory(create, { ...crowd, clients: 20, operations: 1_500 });
  const history = prepare(operations, { model, limits }) as PartitionedHistory;
  const judged: JudgedPartition<unknown> = { history, partition: history.partition(0), model, initial: undefined };
  const conflict = decider(history, model, undefined, unlimited, { locates: false })(judged.partition) as Conflict;
  return { operations, judged, conflict };
}

it.each<[string, 'later' | 'earlier', ModelName, () => LiveObject, Parameters<typeof decided>[2]]>([
  ['a queue', 'later', 'fifo-queue', queue, { seed: 2, oneLostIn: 1e9, fault: olderValue }],
  [
    'a queue with repeated values',
    'later',
    'fifo-queue',
    withValues(queue, 20),
    { seed: 2, oneLostIn: 1e9, fault: nextOf20 },
  ],
  ['a stack', 'later', 'stack', stack, { seed: 2, oneLostIn: 50, fault: olderValue }],
  [
    'a stack with repeated values',
    'earlier',
    'stack',
    withValues(stack, 20),
    { seed: 11, oneLostIn: 1e9, fault: nextOf20 },
  ],
  ['transactions', 'later', 'multi-register', registers, { seed: 2, oneLostIn: 50, fault: otherValues }],
])(
  'in %s, it is the first whose result makes the history invalid, %s than the one that was rejected',
  (_, side, name, create, crowd) => {
    const { operations, judged, conflict } = decided(name, create, crowd);
    const { history, partition, model } = judged;
    const { event, isConfirmed } = blamedCompletion(judged, conflict, unlimited);
    const completion = nameCallCompletingAt(history, partition, model, event).completion as number;
    const verdictBefore = (end: number) =>
      checkCounted(operations.slice(0, end), { model, limits, evidence: 'none' }).verdict;
    expect([isConfirmed, verdictBefore(completion), verdictBefore(completion + 1)]).toEqual([true, 'valid', 'invalid']);
    expect(Math.sign(event - conflict.event)).toBe(side === 'later' ? 1 : -1);
  },
);

it('without time, it is the one that was rejected, and is not called the first', () => {
  const { judged, conflict } = decided('fifo-queue', queue, { seed: 2, oneLostIn: 1e9, fault: olderValue });
  expect(blamedCompletion(judged, conflict, countedBudget(0))).toEqual({ event: conflict.event, isConfirmed: false });
});
