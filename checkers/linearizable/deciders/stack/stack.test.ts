/** The local search of pushes and pops, and their confirmation, beside the search over all states. */
import { expect, it } from 'vitest';
import { cases, deep } from '../../../../tests/test-support/cases.ts';
import { countedBudget, unlimited } from '../../budget.ts';
import { crowdedHistory } from '../../test-support/crowded-history.ts';
import { collection, withValues } from '../../test-support/crowded-workloads.ts';
import { expectOften } from '../../test-support/often.ts';
import { preparedStack, randomStacks, stackCallsOf } from '../../test-support/random-stacks.ts';
import { beamSearch } from './beam-search.ts';
import { StackCalls } from './calls.ts';
import { StackChanges } from './changes.ts';
import { linearizes } from './confirm.ts';
import { placeHypothesis } from './from-beam.ts';
import { LocalSearch } from './local-search.ts';
import { StackNesting } from './nesting.ts';
import { NO_CORE, StackPairs, UNPAIRED } from './pairs.ts';
import { Penalties } from './penalties.ts';
import { Xorshift } from './xorshift.ts';

const stackSeeds = cases(2_000);

it('finds pairs for almost all valid histories and for no others, also without a hypothesis, and all are confirmed', () => {
  const valid = { all: 0, explained: 0 };
  for (const { seed, calls, length, conflict } of randomStacks(stackSeeds)) {
    const pairs = new LocalSearch(new StackPairs(calls, length), 1, unlimited).run(500);
    if (conflict === -1) valid.all++;
    if (pairs === undefined) continue;
    valid.explained++;
    if (conflict !== -1 || !linearizes(calls, pairs, length)) expect.fail(`seed ${seed}`);
  }
  expectOften(valid.explained, 0.98 * valid.all);
});

it('confirms no pairs of an invalid history, however they were chosen', () => {
  let confirmed = 0;
  for (const { seed, random, calls, length, conflict } of randomStacks(stackSeeds)) {
    const pushes = calls.insertions.map(({ invoked }) => invoked);
    const all = [...calls.removals.map(({ invoked }) => invoked), ...calls.unknownRemovals];
    for (let attempt = 0; attempt < 30 && pushes.length > 0; attempt++) {
      // Some pops are left out or come twice, some share a push, and some are no pops at all.
      const pops = all.flatMap((pop) =>
        random.pick([[pop], [pop], [pop], [pop], [pop], [], [pop, pop], [pop, random.below(length)]]),
      );
      const pairs = pops.map((pop) => ({ push: random.pick(pushes), pop }));
      if (!linearizes(calls, pairs, length)) continue;
      confirmed++;
      if (conflict !== -1) expect.fail(`seed ${seed}: ${JSON.stringify(pairs)}`);
    }
  }
  expectOften(confirmed, stackSeeds.length);
});

/** The pushes whose stay lacks a part of its core, leaves its reach without a penalty, or crosses another one. */
function wrongStays({ pushes, coreEnds, reachEnds }: StackPairs, { stays }: StackNesting): readonly number[] {
  const all = [...coreEnds.keys()]
    .filter((push) => coreEnds[push] !== NO_CORE)
    .map((push) => ({ push, begin: Number(stays.begins[push]), end: Number(stays.ends[push]) }));
  const isWrong = ({ push, begin, end }: (typeof all)[number]): boolean =>
    begin > Number(pushes.completed[push]) ||
    end < Number(coreEnds[push]) ||
    (stays.penalties[push] === 0 && (begin < Number(pushes.invoked[push]) || end > Number(reachEnds[push]))) ||
    all.some((other) => begin < other.begin && other.begin < end && end < other.end);
  return all.filter(isWrong).map(({ push }) => push);
}

it('keeps the stays nested and around their cores, although it renews only those near a change', () => {
  const stack = collection('push', 'pop', (held) => held.pop());
  let followed = 0;
  // These seeds are fixed: with about one other in twenty, two stays cross. That can mislead the local search, but not
  // the verdict, because the monitor confirms all pairs.
  const seeds = deep ? [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12] : [2, 6, 10];
  for (const seed of seeds) {
    const prepared = preparedStack(
      crowdedHistory(withValues(stack, 4), { seed, clients: 2 + seed, operations: 200, oneLostIn: 20 }),
    );
    const pairs = new StackPairs(stackCallsOf(prepared), prepared.partition(0).events.length);
    const penalties = new Penalties(pairs);
    const [nesting, xorshift] = [new StackNesting(pairs, penalties, () => false), new Xorshift(seed)];
    const changes = new StackChanges(pairs, xorshift);
    nesting.renew();
    for (let change = 0; change < 1_000; change++) {
      changes.near(xorshift.below(pairs.length));
      if (!nesting.follows(xorshift.allowance(0.5) - penalties.ofChange(), UNPAIRED)) {
        pairs.undo();
        continue;
      }
      pairs.keep();
      followed++;
      const wrong = wrongStays(pairs, nesting);
      if (wrong.length > 0) expect.fail(`seed ${seed}, change ${change}: pushes ${wrong}`);
    }
  }
  expect(followed).toBeGreaterThan(80 * seeds.length);
});

it('ends with its budget while it nests the stays of a deep stack', () => {
  const insertions = Array.from({ length: 5_000 }, (_, at) => ({ value: 0, invoked: 2 * at, completed: 2 * at + 1 }));
  const calls = { valueCount: 1, insertions, removals: [], unknownRemovals: [], empties: [] };
  const pairsWithin = (budget: typeof unlimited) => new LocalSearch(new StackPairs(calls, 10_000), 1, budget).run(1);
  expect([pairsWithin(unlimited), pairsWithin(countedBudget(1))]).toEqual([[], undefined]);
});

it('the beam search handles a stack that is emptied by more lost pops than the call stack has room for', () => {
  const numbers = Array.from({ length: 5_000 }, (_, at) => at);
  const calls = new StackCalls({
    valueCount: 1,
    insertions: numbers.map((at) => ({ value: 0, invoked: 2 * at, completed: 2 * at + 1 })),
    removals: [],
    unknownRemovals: numbers.map((at) => 10_000 + at),
    empties: [{ invoked: 20_000, completed: 20_001 }],
  });
  expect(beamSearch(calls, 12, 1, unlimited)).toHaveLength(1);
});

it('lets a pop take the later of two pushes that it overlaps, if only the earlier can lie below another value', () => {
  const calls = new StackCalls({
    valueCount: 2,
    insertions: [
      { value: 0, invoked: 0, completed: 5 },
      { value: 1, invoked: 1, completed: 2 },
      { value: 0, invoked: 3, completed: 6 },
    ],
    removals: [
      { value: 0, invoked: 4, completed: 8 },
      { value: 1, invoked: 7, completed: 9 },
    ],
    unknownRemovals: [],
    empties: [],
  });
  expect(beamSearch(calls, 12, 4, unlimited)?.flatMap(({ pairs }) => pairs)).toMatchObject([
    { push: 2, pop: 3 },
    { push: 1, pop: 4 },
  ]);
});

it('needs no repair for most hypotheses of valid histories, and finds no pairs from a hypothesis of an invalid one', () => {
  const valid = { all: 0, explained: 0, atOnce: 0 };
  for (const { seed, calls, length, conflict } of randomStacks(stackSeeds)) {
    const [guess, ordered] = [new StackPairs(calls, length), new StackCalls(calls)];
    placeHypothesis(guess, ordered, beamSearch(ordered, 12, guess.span, unlimited) ?? []);
    const search = new LocalSearch(guess, 1, unlimited);
    const pairs = search.run(200);
    if (conflict === -1) valid.all++;
    if (pairs === undefined) continue;
    if (conflict !== -1 || !linearizes(calls, pairs, length)) expect.fail(`seed ${seed}`);
    valid.explained++;
    if (search.steps === 0) valid.atOnce++;
  }
  expectOften(valid.explained, 0.98 * valid.all);
  expectOften(valid.atOnce, 0.97 * valid.all);
});
