/** A message that a service publishes only after a fault, through the real scheduler on a simulated shop. */
import { expect, it } from 'vitest';
import type { Redelivery } from '../../../core/evidence/traffic.ts';
import { plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, lostCharge, type Simulation } from './test-support/index.ts';

const publishing =
  (delay: { readonly redelivery?: Redelivery }): NonNullable<Simulation['system']> =>
  (simulated) => {
    const serve = async () => ({ status: 200, effect: 'applied' }) as const;
    const publish = { from: 'api-1', to: 'broker-1', protocol: 'amqp', name: 'publish later order', serve };
    simulated.plane.onTraffic(({ faults }) => {
      if (faults.length > 0) void simulated.send({ ...publish, published: [{ topic: 'later/order' }], ...delay });
    });
    return simulated;
  };

it.each([
  ['with a delay is a retry, and no effect', { redelivery: { inMs: 45_000, isUncertain: true } } as const, 'valid'],
  ['without a delay is to review', {}, 'unknown'],
])('such a message %s', async (_, delay, verdict) =>
  expect((await exploreSimulated(plainShop, { only: [lostCharge], system: publishing(delay) })).verdict).toBe(verdict),
);
