/** Injects all kinds of faults at random, for many seeds. Then all faults end, and the ledger must be correct. */

import { describe, expect, it } from 'vitest';
import { cases } from '../tests/test-support/cases.ts';
import { seededRandom } from './runtime/virtual/random.ts';
import type { CallPlan, VirtualCall } from './runtime/virtual.ts';
import { settleAndAudit } from './test-support/audit.ts';
import { basket, cancelFor, isEffect, place, placeFor } from './test-support/customer.ts';
import { namesOf, startPipeline } from './test-support/pipeline.ts';

/**
 * Customers place and cancel orders during random faults. Returns the violations in the ledger after all faults have
 * ended.
 */
async function storm(seed: number): Promise<{ violations: readonly string[]; statuses: readonly string[] }> {
  const pipeline = await startPipeline({
    seed,
    environment: { CATALOGUE: 'apple=12,pear=50', COMPACT_BYTES: '20000' },
  });
  const { world } = pipeline;
  await pipeline.untilLed();
  const random = seededRandom(seed, 'storm');
  const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random.uniform() * items.length)] as Item;
  let faultsEnded = false;
  /** Periods of 2 s in which nearly all requests to a service fail, so that all attempts of one step can fail. */
  const outages = new Map<string, boolean>();
  const inOutage = ({ path, atMs }: VirtualCall): boolean => {
    const period = `${path.split('/')[1]} ${Math.floor(atMs / 2_000)}`;
    const isOutage = outages.get(period) ?? random.uniform() < 0.3;
    outages.set(period, isOutage);
    return isOutage;
  };
  world.network.planCall = (call): CallPlan => {
    if (faultsEnded) return {};
    const delays = { requestMs: 1 + random.uniform() * 8, responseMs: 1 + random.uniform() * 8 };
    if (random.uniform() > (isEffect(call) ? (inOutage(call) ? 0.9 : 0.1) : 0.02)) return delays;
    // Some requests arrive only after their caller has stopped waiting.
    return isEffect(call) && random.uniform() < 0.3
      ? { requestMs: 2_500 }
      : {
          ...delays,
          fate: pick([
            'request-dropped',
            'response-dropped',
            'request-broken',
            'response-broken',
            'duplicated',
          ] as const),
        };
  };
  const acknowledged: { readonly orderId: string; readonly cancelled: boolean }[] = [];
  const customer = async (n: number): Promise<void> => {
    const { timers } = world.node('customer').runtime;
    for (let order = 0; order < 4; order += 1) {
      await timers.sleep(random.uniform() * 1_500);
      const body = {
        ...basket,
        items: pick([basket.items, [{ sku: 'pear', quantity: 3 }]]),
        amountCents: pick([500, 900, 100_001]),
      };
      const placed = await placeFor(pipeline, `k${n}.${order}`, body);
      const orderId = String(placed.body['orderId']);
      const cancels = random.uniform() < 0.4;
      if (cancels) await timers.sleep(random.uniform() * 300);
      const response = cancels ? await cancelFor(pipeline, orderId) : undefined;
      acknowledged.push({ orderId, cancelled: response?.status === 200 });
    }
  };
  const customers = Promise.all([0, 1, 2, 3].map(customer));
  const allNodes = (['replica', 'order', 'payment', 'inventory'] as const).flatMap(namesOf);
  for (let fault = 0; fault < 8; fault += 1) {
    await world.advance(200 + random.uniform() * 500);
    const name = random.uniform() < 0.4 ? await pipeline.untilLed() : pick(allNodes);
    if (random.uniform() < 0.5) {
      world.node(name).pause();
      await world.advance(random.uniform() * 1_500);
      world.node(name).resume();
    } else {
      await pipeline.restart(name, pick(['lost', 'cut', 'garbled'] as const));
    }
  }
  faultsEnded = true;
  await world.until(customers, 300_000);
  const audit = await settleAndAudit(pipeline);
  const statusOf = new Map(audit.orders.map((order) => [order.orderId, order.status]));
  const brokenPromises = acknowledged.flatMap(({ orderId, cancelled }) => {
    const status = statusOf.get(orderId);
    if (status === undefined) return [`order ${orderId} was acknowledged, but is lost`];
    return cancelled && status !== 'CANCELLED'
      ? [`the cancellation of order ${orderId} was acknowledged, but the order is ${status}`]
      : [];
  });
  return { violations: [...audit.violations, ...brokenPromises], statuses: audit.orders.map(({ status }) => status) };
}

describe('the ledger after a storm of faults', () => {
  it('has every order finished, the right money and stock, no effect twice, and no acknowledged request lost', {
    timeout: 240_000,
  }, async () => {
    const statuses = new Set<string>();
    for (const seed of cases(20)) {
      const { violations, statuses: found } = await storm(seed);
      expect(violations, `seed ${seed}`).toEqual([]);
      for (const status of found) statuses.add(status);
    }
    expect([...statuses].sort()).toEqual(['CANCELLED', 'CONFIRMED', 'REJECTED']);
  });

  it('shows an oversold SKU with the bug check-then-reserve', async () => {
    const pipeline = await startPipeline({ seed: 5, bug: 'check-then-reserve' });
    const leader = await pipeline.untilLed();
    const body = { ...basket, items: [{ sku: 'scarce', quantity: 1 }] };
    await pipeline.world.until(
      Promise.all(Array.from({ length: 8 }, (_, n) => place(pipeline, leader, `k${n}`, body))),
    );
    expect((await settleAndAudit(pipeline, 2_000)).violations.join('\n')).toContain('scarce is oversold');
  });
});
