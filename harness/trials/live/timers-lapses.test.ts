/** Harms that come late or only once, over random delays and periods of up to two minutes. */
import { it } from 'vitest';
import { anyPlan, doubling, holds, ms, once, retriers, sweepers, whole } from './test-support/timed-shops.ts';

it("a sweeper's late double is invalid", () =>
  holds(
    ms.map((sweepMs) => ({ ...doubling, sweepMs })),
    whole,
    ['invalid'],
  ));

it('an order that a sweeper forgets once is not valid', () =>
  holds(
    sweepers.map((shop) => ({ ...shop, forgetsOrder: once() })),
    anyPlan,
    ['unknown', 'invalid'],
  ));

it('a retry that is forgotten once is not valid, unless a restart serves its customer', () =>
  holds(
    retriers.map((shop) => ({ ...shop, forgetsRetry: once() })),
    whole.map((flags) => ({ ...flags, only: ['lost-request', 'storm'] })),
    ['unknown', 'invalid'],
  ));
