import { expect, it } from 'vitest';
import { stormSizeFor } from './storm-size.ts';

const usual = { durationMs: 8000, capacity: 5, recoverWithinMs: 130_000, atAnyCost: false };

it.each([
  ['a system that can carry them', {}, 31, 8],
  ['one whose rehearsal showed no limit', { capacity: Number.POSITIVE_INFINITY }, 31, 8],
  ['a slow system, whose storm lasts longer', { capacity: 1.1 }, 31, 15],
  ['one that is too slow even for that', { capacity: 0.4 }, 12, 15],
  ['a slow system with little time to recover', { capacity: 1, recoverWithinMs: 30_000 }, 15, 8],
  ['a repeat for a factor that rests on too few requests', { capacity: 0.4, atAnyCost: true }, 31, 8],
  ['a storm that the user has shortened', { durationMs: 2000 }, 8, 2],
  ['one that the user has made longer', { durationMs: 60_000 }, 31, 60],
])('sizes the storm for %s', (_, setting, customers, seconds) => {
  const { rate, leastMs } = stormSizeFor({ ...usual, ...setting });
  expect([Math.round((rate * leastMs) / 1000), leastMs / 1000]).toEqual([customers, seconds]);
});
