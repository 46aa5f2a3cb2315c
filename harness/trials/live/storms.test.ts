/** What follows from a storm, through the real scheduler, on a simulated shop. */
import { expect, it } from 'vitest';
import type { Load } from './tasks/index.ts';
import { plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, type Simulation } from './test-support/index.ts';
import { simulatedLoad } from './test-support/load.ts';

function stormWith(more: Partial<Load>, simulation: Simulation = {}) {
  const load = simulatedLoad({ groupSize: 6, seed: 1, stormAt: 'pay.example' });
  const plan: Load['plan'] = (...given) => load.plan(...given).filter((one) => one.load === 'storm');
  return exploreSimulated(plainShop, { ...simulation, load: { ...load, plan, ...more } });
}

it.each([
  ['in this lane', true, false, 'unknown'],
  ['in another lane', false, true, 'unknown'],
  ['nowhere', false, false, 'valid'],
])('a storm that passes, and has failed before %s', async (_, hasFailed, isClaimed, verdict) => {
  const run = await stormWith(
    { recordOfStorm: () => ({ hasFailed, hasPassed: true }) },
    { isTaken: (what) => isClaimed && what.startsWith('a failure of') },
  );
  expect([run.verdict, run.doubts.join().includes('seen once')]).toEqual([verdict, verdict === 'unknown']);
});
