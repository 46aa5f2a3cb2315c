/** The search for pairs of pushes and pops, and their confirmation, beside the search over all states. */
import { expect, it } from 'vitest';
import { type Model, models } from '../../models/index.ts';
import { unlimited } from '../budget.ts';
import { prepare } from '../check.ts';
import { modelProblem } from '../formulate.ts';
import type { Partition, PartitionedHistory } from '../partitions.ts';
import { search } from '../search.ts';
import { randomFrom, randomHistory } from '../testing/random-history.ts';
import { withoutCalls } from '../without-calls.ts';
import { type CollectionCalls, collectionCalls } from './collection-calls.ts';
import { explains } from './stack.ts';
import { StackPairs } from './stack-pairs.ts';
import { StackSearch } from './stack-search.ts';

const histories = Number(process.env.ORACLE_HISTORIES ?? 2_000);
const stack = models.stack as Model<unknown>;

function* randomStacks() {
  for (let seed = 1; seed <= histories; seed++) {
    const random = randomFrom(seed);
    const values = [0, 1, 2].slice(0, 1 + (seed % 3));
    const vocabulary = {
      invent: () => (random.below(9) < 5 ? { f: 'push', input: random.pick(values) } : { f: 'pop', input: null }),
      outputs: (f: string) => (f === 'pop' ? [null, ...values] : [null]),
    };
    const often = { oneWrongIn: 3 + random.below(20), oneLostIn: 3 + random.below(20) };
    const history = randomHistory(stack, vocabulary, random, { calls: 4 + random.below(10), processes: 2 + random.below(5), ...often });
    const prepared = prepare(history, { model: stack, limits: { timeMs: 0, memoryBytes: 0 } }) as PartitionedHistory;
    if (prepared.partitionCount === 0) continue;
    const partition = prepared.partition(0);
    const calls = collectionCalls(prepared, partition, (stack.collection as NonNullable<typeof stack.collection>).as) as CollectionCalls;
    const conflictIn = (part: Partition): number | undefined => {
      const found = search(modelProblem(prepared, part, stack, undefined), { budget: unlimited });
      return found.outcome === 'not-linearizable' ? found.event : undefined;
    };
    yield { seed, random, calls, partition, conflictIn, length: partition.events.length, isValid: conflictIn(partition) === undefined };
  }
}

it('finds pairs for almost all valid histories and for no others, and all are confirmed', () => {
  const valid = { all: 0, explained: 0 };
  for (const { seed, calls, length, isValid } of randomStacks()) {
    const pairs = new StackSearch(calls, length, unlimited).run(3);
    if (isValid) valid.all++;
    if (pairs === undefined) continue;
    valid.explained++;
    if (!isValid || !explains(calls, pairs, length)) expect.fail(`seed ${seed}`);
  }
  expect(valid.explained).toBeGreaterThan(0.98 * valid.all);
});

it('confirms no pairs of an invalid history, however they were chosen', () => {
  let confirmed = 0;
  for (const { seed, random, calls, length, isValid } of randomStacks()) {
    const { isPush, count } = new StackPairs(calls);
    const numbers = Array.from({ length: count }, (_, call) => call);
    const pushes = numbers.filter((call) => isPush[call] === 1);
    for (let attempt = 0; attempt < 30 && pushes.length > 0; attempt++) {
      // Some pops are left out or come twice, and some share a push.
      const pops = numbers.filter((call) => isPush[call] === 0).flatMap((pop) => random.pick([[pop], [pop], [pop], [pop], [], [pop, pop]]));
      const pairs = pops.map((pop) => ({ push: random.pick(pushes), pop }));
      if (!explains(calls, pairs, length)) continue;
      confirmed++;
      if (!isValid) expect.fail(`seed ${seed}: ${JSON.stringify(pairs)}`);
    }
  }
  expect(confirmed).toBeGreaterThan(histories);
});

it('finds a conflict among some of the values only where the whole history has one, and never an earlier one', () => {
  let found = 0;
  for (const { seed, calls, partition, conflictIn } of randomStacks()) {
    const ofFirstValue = [...calls.insertions, ...calls.removals].flatMap(({ value, invoked }) => (value === 0 ? [invoked] : []));
    const rest = withoutCalls(partition, ofFirstValue);
    const conflict = conflictIn(rest.partition);
    if (conflict === undefined) continue;
    found++;
    const position = rest.positions[conflict] as number;
    expect(position, `seed ${seed}`).toBeGreaterThanOrEqual(conflictIn(partition) ?? Number.POSITIVE_INFINITY);
    expect((partition.events[position] as number) & 1).toBe(1);
  }
  expect(found).toBeGreaterThan(histories / 100);
});
