/** The search for pairs of pushes and pops, and their confirmation, beside the search over all states. */
import { expect, it } from 'vitest';
import { unlimited } from '../budget.ts';
import { randomStacks } from '../testing/random-stacks.ts';
import { explains } from './stack.ts';
import { StackCalls } from './stack-calls.ts';
import { draftSteps } from './stack-draft-search.ts';
import { placeDraft } from './stack-from-draft.ts';
import { StackPairs } from './stack-pairs.ts';
import { StackSearch } from './stack-search.ts';

const histories = Number(process.env.ORACLE_HISTORIES ?? 2_000);

it('finds pairs for almost all valid histories and for no others, and all are confirmed', () => {
  const valid = { all: 0, explained: 0 };
  for (const { seed, calls, length, conflict } of randomStacks(histories)) {
    const pairs = new StackSearch(calls, length, unlimited).run(3);
    if (conflict === -1) valid.all++;
    if (pairs === undefined) continue;
    valid.explained++;
    if (conflict !== -1 || !explains(calls, pairs, length)) expect.fail(`seed ${seed}`);
  }
  expect(valid.explained).toBeGreaterThan(0.98 * valid.all);
});

it('confirms no pairs of an invalid history, however they were chosen', () => {
  let confirmed = 0;
  for (const { seed, random, calls, length, conflict } of randomStacks(histories)) {
    const { isPush, count } = new StackPairs(calls);
    const numbers = Array.from({ length: count }, (_, call) => call);
    const pushes = numbers.filter((call) => isPush[call] === 1);
    for (let attempt = 0; attempt < 30 && pushes.length > 0; attempt++) {
      // Some pops are left out or come twice, and some share a push.
      const pops = numbers.filter((call) => isPush[call] === 0).flatMap((pop) => random.pick([[pop], [pop], [pop], [pop], [], [pop, pop]]));
      const pairs = pops.map((pop) => ({ push: random.pick(pushes), pop }));
      if (!explains(calls, pairs, length)) continue;
      confirmed++;
      if (conflict !== -1) expect.fail(`seed ${seed}: ${JSON.stringify(pairs)}`);
    }
  }
  expect(confirmed).toBeGreaterThan(histories);
});

it('drafts a stack that is emptied by more lost pops than the call stack has room for', () => {
  const numbers = Array.from({ length: 5_000 }, (_, at) => at);
  const calls = new StackCalls({
    valueCount: 1,
    insertions: numbers.map((at) => ({ value: 0, invoked: 2 * at, completed: 2 * at + 1 })),
    removals: [],
    unknownRemovals: numbers.map((at) => 10_000 + at),
    empties: [{ invoked: 20_000, completed: 20_001 }],
  });
  expect(draftSteps(calls, 12, 1, unlimited)).toHaveLength(1);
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
  expect(draftSteps(calls, 12, 4, unlimited)?.flatMap(({ pairs }) => pairs)).toMatchObject([
    { push: 2, pop: 3 },
    { push: 1, pop: 4 },
  ]);
});

it('needs no repair for most drafts of valid histories, and finds no pairs from a draft of an invalid one', () => {
  const valid = { all: 0, explained: 0, atOnce: 0 };
  for (const { seed, calls, length, conflict } of randomStacks(histories)) {
    const [search, ordered] = [new StackSearch(calls, length, unlimited), new StackCalls(calls)];
    const draft = draftSteps(ordered, 12, search.pairs.span, unlimited) ?? [];
    const pairs = search.repair((empty) => placeDraft(empty, ordered, draft));
    if (conflict === -1) valid.all++;
    if (pairs === undefined) continue;
    if (conflict !== -1 || !explains(calls, pairs, length)) expect.fail(`seed ${seed}`);
    valid.explained++;
    // One measure of the draft, and one of the result.
    if (search.steps === 2) valid.atOnce++;
  }
  expect(valid.explained).toBeGreaterThan(0.98 * valid.all);
  expect(valid.atOnce).toBeGreaterThan(0.97 * valid.all);
});
