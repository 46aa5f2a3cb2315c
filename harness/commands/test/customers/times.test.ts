import { expect, it } from 'vitest';
import { usualLoadOf } from './times.ts';

const plan = { warmUpMs: 2000, cleanBeforeMs: 10_000, faultsMs: 30_000, cleanAfterMs: 10_000, faults: [{}] };
const journeys = [{ seams: [{ atMs: 20 }, { atMs: 700 }] }, { seams: [] }] as never;

it.each([
  ['quick polls', {}, 200, [700, 6000]],
  ['a poll every two seconds', {}, 2000, [700, 8000]],
  ['a request that comes too rarely to tell', {}, Number.POSITIVE_INFINITY, [700, 10_000]],
  ['--time', { config: {} }, 200, [2000, 10_000]],
  ['no faults', { plan: { ...plan, faults: [] } }, 200, [2000, 50_000]],
])('measures the usual load for as long as it takes with %s', (_, run, backgroundMs, expected) => {
  const { warmUpMs, cleanMs } = usualLoadOf(
    { plan, config: { isTimeOpen: true }, ...run } as never,
    journeys,
    backgroundMs,
  );
  expect([warmUpMs, cleanMs]).toEqual(expected);
});
