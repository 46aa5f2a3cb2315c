/** The limits of stays, beside the search over all states. */
import { expect, it } from 'vitest';
import { cases } from '../../../../tests/test-support/cases.ts';
import { countedBudget, unlimited } from '../../budget.ts';
import { crowdedHistory } from '../../test-support/crowded-history.ts';
import { collection, withValues } from '../../test-support/crowded-workloads.ts';
import { expectOften } from '../../test-support/often.ts';
import { preparedStack, randomStacks, stackCallsOf } from '../../test-support/random-stacks.ts';
import { refuteByStays } from './stays.ts';

it('finds no conflict in what has a linearization, and most others', () => {
  const invalid = { all: 0, found: 0 };
  for (const { seed, calls, length, conflict } of randomStacks(cases(2_000))) {
    const explained = conflict === -1 ? length : conflict;
    if (refuteByStays(calls, explained, unlimited).isLinearizable === false) expect.fail(`seed ${seed}`);
    if (conflict === -1) continue;
    invalid.all++;
    if (refuteByStays(calls, length, unlimited).isLinearizable === false) invalid.found++;
  }
  expectOften(invalid.found, invalid.all / 2);
});

const stack = collection('push', 'pop', (held) => held.pop());

function crowded(crowd: Parameters<typeof crowdedHistory>[1], values: number) {
  const prepared = preparedStack(crowdedHistory(withValues(stack, values), crowd));
  return { calls: stackCallsOf(prepared), length: prepared.partition(0).events.length };
}

// Short histories end after one round. With few clients and many values, the limits come closest to the stays that
// really were.
it('finds no conflict in longer histories of a real stack, nor in their beginnings', () => {
  for (const seed of cases(400)) {
    const crowd = { seed, clients: 2 + (seed % 7), operations: 150, oneLostIn: seed % 2 === 0 ? 1e9 : 25 };
    const { calls, length } = crowded(crowd, 2 + (seed % 19));
    for (const end of [length, length - 20, length >> 1, length >> 2])
      if (refuteByStays(calls, end, unlimited).isLinearizable === false) expect.fail(`seed ${seed}, up to ${end}`);
  }
});

it('finds a changed pop for which the limits of the beginnings are not enough, unless it is out of time', () => {
  const fault = (f: string, output: unknown): unknown =>
    f === 'pop' && typeof output === 'number' ? (output + 1) % 20 : output;
  const { calls, length } = crowded({ clients: 30, seed: 643, operations: 600, oneLostIn: 50, fault }, 20);
  expect(refuteByStays(calls, length, unlimited).isLinearizable).toBe(false);
  expect(refuteByStays(calls, length, countedBudget(0)).isLinearizable).toBeUndefined();
});
