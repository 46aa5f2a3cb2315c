/** Each kind of sweep by itself, beside the search over all states. The histories are too long for brute force. */
import { expect, it } from 'vitest';
import type { Operation } from '../../../../core/history/index.ts';
import { cases, deep } from '../../../../tests/test-support/cases.ts';
import { type Model, models } from '../../../models/index.ts';
import { unlimited } from '../../budget.ts';
import { prepare } from '../../judge.ts';
import { modelProblem } from '../../prepare/formulate.ts';
import type { PartitionedHistory } from '../../prepare/partitions.ts';
import { NEVER } from '../../search/problem.ts';
import { search } from '../../search/search.ts';
import { crowdedHistory } from '../../test-support/crowded-history.ts';
import { collection, withValues } from '../../test-support/crowded-workloads.ts';
import { expectOften } from '../../test-support/often.ts';
import { oracle } from '../../test-support/oracle.ts';
import { randomFrom, randomHistory } from '../../test-support/random-history.ts';
import { type CollectionCalls, callsBefore, collectionCalls } from './collection-calls.ts';
import { QueueFronts } from './queue-fronts.ts';
import { QueueSweep, type SweepLimits } from './queue-sweep.ts';

const model = models['fifo-queue'] as Model<unknown>;
const actionOf = (model.collection as NonNullable<typeof model.collection>).as;

const prepared = (history: Parameters<typeof prepare>[0]) =>
  prepare(history, { model, limits: { timeMs: 0, memoryBytes: 0 } }) as PartitionedHistory;
const callsOf = (history: PartitionedHistory) =>
  collectionCalls(history, history.partition(0), actionOf) as CollectionCalls;
const sweep = (calls: CollectionCalls, limits: SweepLimits) =>
  new QueueSweep(new QueueFronts(calls), limits).run(unlimited).isLinearizable;

it('a wide sweep finds the first impossible completion, and a narrow or loose one never contradicts it', () => {
  const seen = { valid: 0, invalid: 0, narrowed: 0, provedLoosely: 0 };
  const seeds = cases(1_500);
  for (const seed of seeds) {
    const random = randomFrom(seed);
    const values = [0, 1, 2].slice(0, 1 + (seed % 3));
    const vocabulary = {
      invent: () =>
        random.below(2) === 0 ? { f: 'enqueue', input: random.pick(values) } : { f: 'dequeue', input: null },
      outputs: (f: string) => (f === 'dequeue' ? [null, ...values] : [null]),
    };
    const shape = { calls: 6 + random.below(12), processes: 2 + random.below(5) };
    const often = { oneWrongIn: 3 + random.below(20), oneLostIn: 3 + random.below(20) };
    const history = prepared(randomHistory(model, vocabulary, random, { ...shape, ...often }));
    if (history.partitionCount === 0) continue;
    const found = search(modelProblem(history, history.partition(0), model, undefined), { budget: unlimited });
    const all = callsOf(history);
    const expected: (readonly [CollectionCalls, boolean])[] = [[all, found.outcome === 'linearizable']];
    if (found.outcome === 'not-linearizable')
      expected.push([callsBefore(all, found.event), true], [callsBefore(all, found.event + 1), false]);
    for (const [calls, isValid] of expected) {
      const [wide, narrow, loose] = [
        sweep(calls, { width: 1e6 }),
        sweep(calls, { width: 1 }),
        sweep(calls, { width: 1e6, isLoose: true }),
      ];
      if (wide !== isValid || narrow === !isValid || loose === true || (loose === false && isValid))
        expect.fail(`seed ${seed}: ${JSON.stringify({ isValid, wide, narrow, loose, calls })}`);
      seen[isValid ? 'valid' : 'invalid']++;
      if (narrow === undefined) seen.narrowed++;
      if (loose === false) seen.provedLoosely++;
    }
  }
  for (const count of Object.values(seen)) expectOften(count, seeds.length / 200);
});

/** `+1 0..4` enqueues 1 from time 0 to 4, `-1 2..3` dequeues it, and `-? 5..` is a dequeue that never completes. */
function historyOf(calls: string): Operation[] {
  const events = calls.split(', ').flatMap((call, process) => {
    const [, sign, text = '', from, to] = /^([+-])(\S+) (\d+)\.\.(\d*)$/.exec(call) ?? [];
    const [f, value] = [sign === '+' ? 'enqueue' : 'dequeue', text === '?' ? null : JSON.parse(text)];
    const invocation = { process, f, type: 'invoke', value: sign === '+' ? value : null, time: Number(from) };
    return to === '' ? [invocation] : [invocation, { process, f, type: 'ok', value, time: Number(to) }];
  });
  return events.sort((a, b) => a.time - b.time).map((event, index) => ({ ...event, index })) as Operation[];
}

/** The lost dequeue and either lost enqueue explain why 0 and 1 came out in the wrong order. */
const exchanged = '+0 0.., +1 1.., -? 2.., +0 3..4, +1 5..6, -1 7..8, -0 9..10, +2 11..12, -2 13..14';

// Random histories rarely have these.
it.each([
  [
    'needs the dequeue that was invoked first, to be empty in time',
    '+0 0..4, +0 1..6, +0 2..7, -0 3..11, -null 5..10, -0 8..9',
  ],
  [
    'keeps the first enqueue for a dequeue that is invoked later',
    '-1 0..4, +1 1..10, -0 2..11, +0 3..7, -0 5..6, +0 8..9',
  ],
  ['needs its lost 0 later', `${exchanged}, -0 15..16`],
  ['needs its lost 1 later', `${exchanged}, -1 15..16`],
])('a queue has a linearization if it %s', (_, text) => {
  const history = historyOf(text);
  expect(oracle(history, model)).toBe(true);
  const calls = callsOf(prepared(history));
  expect([sweep(calls, { width: 100 }), sweep(calls, { width: 100, isLoose: true })]).toEqual([true, undefined]);
});

it('a lost call is spent only once, however long the history is', () => {
  const one = (at: number) => ({ value: 0, invoked: 4 * at + 1, completed: 4 * at + 2 });
  const pairs = Array.from({ length: 1_000 }, (_, at) => one(at + 1));
  const calls = (lost: number): CollectionCalls => ({
    valueCount: 2,
    insertions: [
      ...Array.from({ length: lost }, (_, at) => ({ value: 1, invoked: -1 - at, completed: NEVER })),
      ...pairs,
    ],
    removals: [
      { ...one(0), value: 1 },
      ...pairs.map(({ invoked, completed }) => ({ value: 0, invoked: invoked + 2, completed: completed + 2 })),
      { ...one(2_000), value: 1 },
    ],
    empties: [],
    unknownRemovals: [],
  });
  expect([1, 2].map((lost) => sweep(calls(lost), { width: 4 }))).toEqual([false, true]);
});

it('a narrow sweep explains a long history of 20 clients, with five values and lost results', () => {
  const queue = collection('enqueue', 'dequeue', (values) => values.shift());
  const history = crowdedHistory(withValues(queue, 5), {
    seed: 1,
    clients: 20,
    operations: deep ? 50_000 : 2_000,
    oneLostIn: 50,
  });
  expect(sweep(callsOf(prepared(history)), { width: 32 })).toBe(true);
});
