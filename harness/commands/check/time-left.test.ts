import { expect, it } from 'vitest';
import { afterReading } from './time-left.ts';

it.each([
  [60_000, 20_000, 40_000],
  [5_000, 4_999, 100],
  [50, 300, 50],
])('a limit of %d ms, after reading for %d ms, leaves the search %d ms', (timeMs, readMs, left) => {
  expect(afterReading({ timeMs }, readMs)).toEqual({ timeMs: left });
});
