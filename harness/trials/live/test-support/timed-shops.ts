/** Systems that act by their own clock, which is slower than the horizon. All times are those of a default run. */
import * as fc from 'fast-check';
import { expect } from 'vitest';
import { deep } from '../../../../tests/test-support/cases.ts';
import { defaults } from '../../../config/index.ts';
import { type Blueprint, plainShop } from './blueprints.ts';
import { type Explored, exploreSimulated, type Simulation } from './index.ts';
import { type SimulatedLoad, simulatedLoad } from './load.ts';

const { horizonMs, timersMs } = defaults;
export const sweeping: Blueprint = {
  ...plainShop,
  horizonMs,
  leavesErrors: true,
  sweepMs: 60_000,
  abandonedAfterMs: 30_000,
};
export const retrying: Blueprint = { ...plainShop, horizonMs, handOver: 'timer', retryMs: 45_000 };
export const doubling: Blueprint = { ...plainShop, horizonMs, sweepMs: 60_000, sweepsTwice: true };

export function once(): () => boolean {
  let asked = 0;
  return () => asked++ === 0;
}

export const plans = {
  explore: (): Simulation => ({ only: ['>pay.example', 'UPDATE orders'], skip: ['race'] }),
  test: (): Simulation => ({ load: simulatedLoad({ groupSize: 6, seed: 1, stormAt: 'pay.example' }) }),
};
export const run = (shop: Blueprint, more: Simulation): Promise<Explored> =>
  exploreSimulated(shop, { timersMs, ...more });

const numRuns = deep ? 150 : 4;
export const ms = fc.integer({ min: 20, max: 120 }).map((seconds) => 1000 * seconds);
export const whole = fc.record({
  failFast: fc.boolean(),
  load: fc.record({ seed: fc.integer({ min: 1, max: 1000 }), groupSize: fc.constantFrom(6, 3, 1) }),
});
/** Without a load, it is an exploration. */
type Flags = Pick<Simulation, 'failFast' | 'only'> & { readonly load?: SimulatedLoad };
export const anyPlan = fc.oneof({ arbitrary: whole, weight: 3 }, fc.record({ failFast: fc.boolean() }));
export const sweepers = fc
  .record({ sweepMs: ms, abandonedAfterMs: fc.constantFrom(3000, 600_000) })
  .map((own): Blueprint => ({ ...sweeping, ...own }));
export const retriers = ms.map((retryMs): Blueprint => ({ ...retrying, retryMs }));

export const holds = (
  shops: fc.Arbitrary<Blueprint>,
  among: fc.Arbitrary<Flags>,
  verdicts: readonly string[],
): Promise<void> =>
  fc.assert(
    fc.asyncProperty(shops, among, async (shop, { load, ...flags }) => {
      const plan = load ? { load: simulatedLoad({ ...load, stormAt: 'pay.example' }) } : plans.explore();
      const { verdict, summary } = await run(shop, { ...plan, ...flags });
      expect(verdicts, summary).toContain(verdict);
    }),
    { numRuns, endOnFailure: true },
  );
