/** The search for the stacks that a history can leave, beside the search that keeps each of them apart. */
import { expect, it } from 'vitest';
import { cases } from '../../../../tests/test-support/cases.ts';
import { unlimited } from '../../budget.ts';
import { crowdedHistory } from '../../test-support/crowded-history.ts';
import { collection, withValues as withFewValues } from '../../test-support/crowded-workloads.ts';
import { expectOften } from '../../test-support/often.ts';
import { preparedStack, randomStacks, stackCallsOf } from '../../test-support/random-stacks.ts';
import { withValues } from '../repeated/collection-calls.ts';
import { StackForward } from './forward.ts';

const stackSeeds = cases(2_000);
const all = { width: 1e9, early: 1e9, above: 1e9, isHasty: false, steps: 1e9 };
const each = { ...all, triesEachPop: true };
const some = { width: 3, early: 1, above: 1, isHasty: true, steps: 1e9 };
const narrow = { ...some, isHasty: false };

it('finds the first impossible completion, and no linearization where there is none', () => {
  const seen = { valid: 0, invalid: 0, explained: 0 };
  for (const { seed, calls, conflict } of randomStacks(stackSeeds)) {
    seen[conflict === -1 ? 'valid' : 'invalid']++;
    for (const limits of [each, all, narrow, some]) {
      const found = new StackForward(calls, limits, unlimited).run();
      if (found === -1 && limits === some) seen.explained++;
      if (found !== conflict && (found !== undefined || limits === each)) expect(found, `seed ${seed}`).toBe(conflict);
    }
  }
  expectOften(seen.invalid, stackSeeds.length / 50);
  expectOften(seen.explained, seen.valid / 2);
});

it('finds a conflict among some of the values only where the whole history has one, and never an earlier one', () => {
  let conflicts = 0;
  for (const { seed, calls, conflict } of randomStacks(stackSeeds)) {
    const found = new StackForward(withValues(calls, new Set([1, 2])), each, unlimited).run() as number;
    if (found === -1) continue;
    conflicts++;
    if (conflict === -1 || !(found >= conflict))
      expect.fail(`seed ${seed}: at ${found}, but the whole history at ${conflict}`);
  }
  expectOften(conflicts, stackSeeds.length / 100);
});

it('finds no conflict in correct histories that are too long for the other search, nor among some of their values', () => {
  const stack = collection('push', 'pop', (held) => held.pop());
  let explained = 0;
  const seeds = cases(200);
  for (const seed of seeds) {
    const crowd = { seed, clients: 3 + (seed % 7), operations: 60, oneLostIn: seed % 3 === 0 ? 15 : 1e9 };
    const calls = stackCallsOf(preparedStack(crowdedHistory(withFewValues(stack, 2 + (seed % 5)), crowd)));
    const kept = seed % 2 === 0 ? calls : withValues(calls, new Set([0, 1, 2]));
    const found = new StackForward(kept, { ...(seed % 4 < 2 ? each : all), steps: 100_000 }, unlimited).run();
    if (found === -1) explained++;
    else if (found !== undefined) expect.fail(`seed ${seed}`);
  }
  expectOften(explained, 0.8 * seeds.length);
});

it('decides or gives up where one push is open while thousands of values are on the stack', () => {
  const span = (invoked: number, value: number, completed = invoked + 1) => ({ invoked, completed, value });
  const insertions = [span(0, 0, 10_001), ...Array.from({ length: 5_000 }, (_, at) => span(1 + 2 * at, at % 2))];
  const removals = Array.from({ length: 5_000 }, (_, at) => span(10_002 + 2 * at, (at + 1) % 2));
  const calls = { valueCount: 2, insertions, removals, empties: [], unknownRemovals: [] };
  expect([-1, undefined]).toContain(new StackForward(calls, all, unlimited).run());
});
