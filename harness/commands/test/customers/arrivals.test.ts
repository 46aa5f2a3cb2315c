import { expect, it, vi } from 'vitest';
import type { Run } from '../../../runs/index.ts';
import { Arrivals } from './arrivals.ts';

/** Returns how many customers each of these storms has in 8 s, at a usual rate of one a second. */
async function customersOf(storms: readonly string[], capacity: number, drainMs: number): Promise<number[]> {
  let now = 0;
  const run = {
    ...{ config: { rate: 1 }, plan: { faults: [] }, target: {}, seen: { traffic: {} } },
    clock: { now: () => now },
  } as unknown as Run;
  const arrivals = new Arrivals({ run, deployment: { nodes: [] } } as never, []);
  arrivals.chooseRate({ ratePerSecond: 1, capacity, size: 6, writes: undefined });
  const counts = storms.map(() => 8);
  for (const [at, name] of storms.entries()) {
    vi.spyOn(arrivals, 'during').mockImplementation((_crowd, work, share = 0) =>
      work().finally(() => {
        counts[at] = Math.round(8 * (1 + share));
        now += drainMs * 1e6;
      }),
    );
    await arrivals.withSurge({} as never, { name, failingMs: 8000 }, async () =>
      run.seen.traffic?.surge?.(Promise.resolve()),
    );
  }
  return counts;
}

it('gives each storm 30 customers, unless the system could not work them off', async () => {
  expect(await customersOf(['a', 'b'], 5, 1000)).toEqual([31, 31]);
  expect(await customersOf(['a'], 1, 1000)).toEqual([15]);
});

it('spares later storms a slow backlog, but repeats a storm as it was', async () =>
  expect(await customersOf(['a', 'b', 'a'], 5, 20_000)).toEqual([31, 8, 31]));
