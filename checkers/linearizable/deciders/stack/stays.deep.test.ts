/** Conflicts in crowded stacks that only the limits of stays prove. */
import { expect, it } from 'vitest';
import { countedBudget, unlimited } from '../../budget.ts';
import { crowdedHistory } from '../../test-support/crowded-history.ts';
import { collection, withValues } from '../../test-support/crowded-workloads.ts';
import { preparedStack, stackCallsOf } from '../../test-support/random-stacks.ts';
import { decideBag } from '../repeated/bag.ts';
import { refuteByStays } from './stays.ts';

const stack = collection('push', 'pop', (held) => held.pop());

function crowded(crowd: Parameters<typeof crowdedHistory>[1], values: number) {
  const prepared = preparedStack(crowdedHistory(withValues(stack, values), crowd));
  return { calls: stackCallsOf(prepared), length: prepared.partition(0).events.length };
}

it.each([
  { clients: 20, values: 20, seed: 3, operations: 3_000 },
  { clients: 50, values: 20, seed: 5, operations: 3_000 },
  { clients: 30, values: 100, seed: 4, operations: 3_000 },
  // These need the number of lost pops.
  { clients: 20, values: 100, seed: 16, operations: 3_000 },
  { clients: 20, values: 20, seed: 11, operations: 3_000 },
  // This needs to know that some pushes are the only ones left for other pops.
  { clients: 20, values: 40, seed: 55, operations: 3_000 },
  // Here the limits of the beginnings are not enough.
  { clients: 30, values: 20, seed: 643, operations: 600 },
])(
  'finds a changed pop among $clients clients, $values values and lost results, unless it is out of time',
  ({ values, ...crowd }) => {
    const fault = (f: string, output: unknown): unknown =>
      f === 'pop' && typeof output === 'number' ? (output + 1) % values : output;
    const { calls, length } = crowded({ ...crowd, oneLostIn: 50, fault }, values);
    expect(decideBag(calls, length, unlimited).isLinearizable).toBe(true);
    expect(refuteByStays(calls, length, unlimited).isLinearizable).toBe(false);
    expect(refuteByStays(calls, length, countedBudget(0)).isLinearizable).toBeUndefined();
  },
);
