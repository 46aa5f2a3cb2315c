/** Over random delays, periods and leases of up to two minutes. */
import * as fc from 'fast-check';
import { it } from 'vitest';
import { defaults } from '../../config/index.ts';
import { type Blueprint, plainShop } from './test-support/blueprints.ts';
import { anyPlan, holds, ms, retriers, retrying, sweepers, sweeping } from './test-support/timed-shops.ts';

const { horizonMs } = defaults;
const sound = fc.oneof(
  sweepers,
  retriers,
  // Only a kill leaves work for this one.
  sweepers.map(({ leavesErrors: _, ...shop }): Blueprint => shop),
  fc.tuple(ms, ms).map(([sweepMs, leaseMs]): Blueprint => ({ ...sweeping, sweepMs, leaseMs })),
  ms.map((breakerMs): Blueprint => ({ ...plainShop, horizonMs, breakerMs })),
);

it('a sound system is valid', () => holds(sound, anyPlan, ['valid']));

it('a loss or a double is invalid', () => {
  const broken = fc.oneof(
    sweepers.map((shop): Blueprint => ({ ...shop, mistake: 'no recovery' })),
    sweepers.map((shop): Blueprint => ({ ...shop, mistake: 'fresh key' })),
    retriers.map((shop): Blueprint => ({ ...shop, mistake: 'fresh key' })),
    fc.constant<Blueprint>({ ...retrying, mistake: 'retry only at start' }),
  );
  return holds(broken, anyPlan, ['invalid']);
});
