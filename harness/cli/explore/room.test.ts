import { expect, it } from 'vitest';
import { lanesThatFit } from './room.ts';

const waiting = {
  cores: 2,
  busyCores: 0.6,
  busyCoresOfOne: 0.5,
  lanes: 1,
  isLearning: false,
  bootCoreMs: 10_000,
  readyWithinMs: 90_000,
  freeBytes: 8e9,
  usedBytes: 5e8,
  startMs: 30_000,
  startCoreMs: 15_000,
  leftMs: 600_000,
};

it.each([
  ['a system that mostly waits', {}, 3],
  ['cores that four lanes have not filled', { lanes: 4, busyCores: 1.5 }, 6],
  ['cores that they have', { lanes: 4, busyCores: 1.8 }, 4],
  ['a start that costs more than the idle time', { lanes: 2, busyCores: 1.65, startCoreMs: 60_000 }, 2],
  ['no load at all', { lanes: 6, busyCores: 0 }, 8],
  ['a first lane that is learning', { isLearning: true }, 2],
  ['another that is starting meanwhile', { isLearning: true, lanes: 2, busyCores: 1.5 }, 2],
  ['lanes that wait for the baseline', { isLearning: true, lanes: 4, busyCores: 0.1 }, 4],
  ['the same with a browser', { isLearning: true, lanes: 2, busyCores: 0.1, busyCoresOfOne: 1.7 }, 2],
  ['starts that would time out side by side', { bootCoreMs: 50_000 }, 2],
  ['a slow start', { startMs: 250_000 }, 2],
])('chooses the lanes for %s', (_, load, lanes) => {
  expect(lanesThatFit({ ...waiting, ...load }).lanes).toBe(lanes);
});

it.each([
  [{ busyCores: 1.9 }, 'the cores are busy'],
  [{ freeBytes: 5e8 }, 'the memory has no room'],
  [{ bootCoreMs: 80_000 }, 'would not be ready in time'],
  [{ startMs: 5000, leftMs: 20_000 }, 'the trials are over before'],
])('says why %o leaves one lane', (load, why) => {
  expect(lanesThatFit({ ...waiting, ...load })).toEqual({ lanes: 1, why: expect.stringContaining(why) });
});
