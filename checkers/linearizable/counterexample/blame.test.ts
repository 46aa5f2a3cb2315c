/** The operation to blame among many clients, where neither brute force nor the search can find it. `explanations.test.ts` has the short histories. */
import { expect, it } from 'vitest';
import { type Model, type ModelName, models } from '../../models/index.ts';
import { countedBudget, unlimited } from '../budget.ts';
import { type Conflict, decider } from '../decide.ts';
import { checkLinearizable } from '../index.ts';
import { prepare } from '../judge.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import { crowdedHistory, type LiveObject } from '../test-support/crowded-history.ts';
import { collection, otherValues, registers, withValues } from '../test-support/crowded-workloads.ts';
import { history as historyOf, type Line, sequential } from '../test-support/write-history.ts';
import { blamedCompletion, type JudgedPartition } from './blame.ts';
import { nameCallCompletingAt } from './evidence.ts';

const limits = { timeMs: 120_000, memoryBytes: 1e9 };

const queue = collection('enqueue', 'dequeue', (values) => values.shift());
const stack = collection('push', 'pop', (values) => values.pop());
const olderValue = (_: string, output: unknown): unknown => (typeof output === 'number' ? Math.max(0, output - 30) : output);
const nextOf20 = (_: string, output: unknown): unknown => (typeof output === 'number' ? (output + 1) % 20 : output);

function decided(name: ModelName, create: () => LiveObject, crowd: Omit<Parameters<typeof crowdedHistory>[1], 'clients' | 'operations'>) {
  const model = models[name] as Model<unknown>;
  const operations = crowdedHistory(create, { ...crowd, clients: 20, operations: 1_500 });
  const history = prepare(operations, { model, limits }) as PartitionedHistory;
  const judged: JudgedPartition<unknown> = { history, partition: history.partition(0), model, initial: undefined };
  const conflict = decider(history, model, undefined, unlimited, { locates: false })(judged.partition) as Conflict;
  return { operations, judged, conflict };
}

it.each<[string, 'later' | 'earlier', ModelName, () => LiveObject, Parameters<typeof decided>[2]]>([
  ['a queue', 'later', 'fifo-queue', queue, { seed: 2, oneLostIn: 1e9, fault: olderValue }],
  ['a queue with repeated values', 'later', 'fifo-queue', withValues(queue, 20), { seed: 2, oneLostIn: 1e9, fault: nextOf20 }],
  ['a stack', 'later', 'stack', stack, { seed: 2, oneLostIn: 50, fault: olderValue }],
  ['a stack with repeated values', 'earlier', 'stack', withValues(stack, 20), { seed: 11, oneLostIn: 1e9, fault: nextOf20 }],
  ['transactions', 'later', 'multi-register', registers, { seed: 2, oneLostIn: 50, fault: otherValues }],
])('in %s, it is the first whose result makes the history invalid, %s than the one that was rejected', (_, side, name, create, crowd) => {
  const { operations, judged, conflict } = decided(name, create, crowd);
  const { history, partition, model } = judged;
  const { event, isConfirmed } = blamedCompletion(judged, conflict, unlimited);
  const completion = nameCallCompletingAt(history, partition, model, event).completion as number;
  const verdictBefore = (end: number) => checkLinearizable(operations.slice(0, end), { model, limits, evidence: 'none' }).verdict;
  expect([isConfirmed, verdictBefore(completion), verdictBefore(completion + 1)]).toEqual([true, 'valid', 'invalid']);
  expect(Math.sign(event - conflict.event)).toBe(side === 'later' ? 1 : -1);
});

it('without time, it is the one that was rejected, and is not called the first', () => {
  const { judged, conflict } = decided('fifo-queue', queue, { seed: 2, oneLostIn: 1e9, fault: olderValue });
  expect(blamedCompletion(judged, conflict, countedBudget(0))).toEqual({ event: conflict.event, isConfirmed: false });
});

const line = (process: number, type: Line['type'], f: string, value: unknown = null): Line => ({ process, type, f, value });

/** The completion that is blamed when the verdict is out and in the end. A question mark: it may not be the first. */
function blamedIn(name: ModelName, operations: Parameters<typeof checkLinearizable>[0]): readonly string[] {
  const results: ReturnType<typeof checkLinearizable>[] = [];
  const last = checkLinearizable(operations, {
    model: models[name] as Model<unknown>,
    limits,
    onViolation: (early) => results.push(early),
  });
  return [...results, last].map(({ firstImpossible, mayNotBeFirst }) => `${firstImpossible?.completion}${mayNotBeFirst ? '?' : ''}`);
}

it('the verdict does not call an operation the first if it was rejected because of a later result', () => {
  const between = [line(1, 'invoke', 'enqueue', 1), line(1, 'ok', 'enqueue'), line(1, 'invoke', 'dequeue'), line(1, 'ok', 'dequeue')];
  const operations = historyOf(line(0, 'invoke', 'dequeue'), ...between, line(0, 'ok', 'dequeue'));
  expect(blamedIn('fifo-queue', operations)).toEqual(['4?', '5']);
});

it('in a set, it is the first of all elements', () => {
  const operations = sequential(['add', 1], ['add', 3], ['contains', 2, true], ['contains', 3, false], ['contains', 1, false]);
  expect(blamedIn('set', operations)).toEqual(['9?', '5']);
});

it('in a log, it is no append that reports its position after others have completed', () => {
  const operations = historyOf(
    ...[line(0, 'invoke', 'append', 'r'), line(1, 'invoke', 'append', 'a'), line(1, 'ok', 'append'), line(1, 'invoke', 'append', 'b')],
    ...[line(2, 'invoke', 'append', 'x'), line(2, 'ok', 'append', 3), line(0, 'ok', 'append', 0), line(1, 'ok', 'append')],
    ...[line(1, 'invoke', 'read'), line(1, 'ok', 'read', [])],
    ...['z0', 'z1', 'z2'].flatMap((value) => [line(1, 'invoke', 'append', value), line(1, 'ok', 'append')]),
  );
  expect(blamedIn('append-log', operations)).toEqual(['9', '9']);
});
