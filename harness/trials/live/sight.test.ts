import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { deep } from '../../../tests/test-support/cases.ts';
import { type Blueprint, correctShops, plainShop } from './test-support/blueprints.ts';
import { type Habit, habits, seenHabits } from './test-support/habits.ts';
import { exploreSimulated } from './test-support/index.ts';

const only = ['lost-response client>api POST /orders'];

/** From the first trial on, the database applies this statement never or twice, and says nothing of it. */
async function exploreTampered(shop: Blueprint, statement: string, times: 0 | 2) {
  let [isOn, hasHarmed] = [false, false];
  const tamper: Blueprint['tamper'] = ([name, write], rows) => {
    if (!isOn || name !== statement) return write(rows);
    const right = structuredClone(rows);
    const hasChanged = write(right);
    for (let left = times; left > 0; left -= 1) write(rows);
    hasHarmed ||= !isDeepStrictEqual(rows, right);
    return hasChanged;
  };
  const explored = await exploreSimulated(
    { ...shop, hasRetry: true, tamper },
    {
      only,
      failFast: true,
      system: (system) => ({
        ...system,
        arm(...given) {
          isOn = true;
          return system.arm(...given);
        },
      }),
    },
  );
  return { ...explored, hasHarmed };
}

const ofHabits = Object.entries(habits).flatMap(([habit, of]) =>
  of('', () => 0).map(([name]) => [name, [habit as Habit]] as const),
);
const ofAll = ['INSERT orders', 'UPDATE orders', 'INSERT invoices', 'UPDATE totals'].map((name) => [name, []] as const);

describe('a generated shop that drops or repeats a write is never valid, unless that is harmless', () => {
  it.each([...ofAll, ...ofHabits])('%s', async (statement, needed) => {
    const isSeen = fc.property(correctShops, async (given) => {
      const shop: Blueprint = {
        ...given,
        effect: 'invoice',
        // That one is an `UPDATE orders` too, and a wrong count of attempts is no harm.
        noise: [...given.noise.filter((one) => one !== 'attempt counter'), 'counter'],
        habits: [...new Set([...(given.habits ?? []), ...needed])],
      };
      for (const times of [0, 2] as const) {
        const { verdict, summary, hasHarmed } = await exploreTampered(shop, statement, times);
        expect(verdict === 'valid', `${times} times: ${summary}`).toBe(!hasHarmed);
      }
    });
    await fc.assert(isSeen, { numRuns: deep ? 40 : 1 });
  });
});

it('shows a second debit of a random amount by what was sent', async () => {
  const { endings } = await exploreTampered({ ...plainShop, habits: ['random amount'] }, 'UPDATE purses', 2);
  expect(endings.flatMap((ending) => ending.with)).toContain('purses changed cents=-2×$amount-60');
});

it('asks once for each write that it would not see, and counts the others', async () => {
  const shop: Blueprint = { ...plainShop, habits: [...seenHabits, 'random prize', 'clean-up'] };
  const { questions = [], journeys } = await exploreSimulated(shop, { only });
  expect(questions.map(({ name }) => name).sort()).toEqual(['notes removed', 'prizes.cents']);
  expect(journeys[0]?.sight).toEqual({ writes: 10, seen: 8 });
});
