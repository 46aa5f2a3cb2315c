import { expect, it } from 'vitest';
import { lanesThatFit } from './room.ts';

const idle = {
  cores: 2,
  busyCores: 0.3,
  bootCoreMs: 20_000,
  readyWithinMs: 90_000,
  freeBytes: 8e9,
  usedBytes: 5e8,
  startMs: 30_000,
  expectedMs: 600_000,
};

it.each([
  ['a system that mostly waits', {}, 3],
  ['the same on many cores', { cores: 8 }, 4],
  ['one that keeps a core busy', { busyCores: 0.75 }, 2],
  ['a machine that is busy with something else', { busyCores: 1.9 }, 1],
  ['starts that would time out side by side', { bootCoreMs: 50_000 }, 2],
  ['little memory', { freeBytes: 7e8 }, 2],
  ['a short exploration', { startMs: 5000, expectedMs: 50_000 }, 1],
  ['a slow start', { startMs: 250_000 }, 2],
])('chooses the lanes for %s', (_, needs, lanes) => {
  expect(lanesThatFit({ ...idle, ...needs })).toBe(lanes);
});
