/** Which inventory node records a sale. The whole pipeline runs on virtual time. */
import { describe, expect, it } from 'vitest';
import type { VirtualCall } from './runtime/virtual.ts';
import { settleAndAudit } from './test-support/audit.ts';
import { basket, place } from './test-support/customer.ts';
import { type Pipeline, startPipeline } from './test-support/pipeline.ts';

/** The two SKUs prefer different inventory nodes, so one of them is not the consumer's. */
const order = { ...basket, items: ['sku-1', 'sku-2'].map((sku) => ({ sku, quantity: 1 })) };
const start = (): Promise<Pipeline> => startPipeline({ seed: 1, environment: { CATALOGUE: 'sku-1..2=100' } });
const isSale = ({ path }: VirtualCall): boolean => path === '/sales';

async function placeOrders(pipeline: Pipeline, keys: readonly string[]): Promise<void> {
  const leader = await pipeline.untilLed();
  for (const key of keys) {
    await pipeline.world.until(place(pipeline, leader, key, order));
    await pipeline.world.advance(400);
  }
}

async function expectSold(pipeline: Pipeline, units: number): Promise<void> {
  const { violations, stock } = await settleAndAudit(pipeline);
  expect(violations).toEqual([]);
  expect(stock.map(({ sold }) => sold)).toEqual([units, units]);
}

describe('a sale', () => {
  it('is recorded by the node that reserved it, so only new registers need a prepare', async () => {
    const pipeline = await start();
    await placeOrders(pipeline, ['k1']);
    const prepared: string[] = [];
    pipeline.world.network.planCall = ({ to, path }) => {
      if (to === 'replica-1' && path.includes('/prepare/')) prepared.push(decodeURIComponent(path).split('/')[3] ?? '');
      return {};
    };
    await placeOrders(pipeline, ['k2', 'k3']);
    expect(prepared).toEqual(['order', 'payment', 'order', 'payment']);
    await expectSold(pipeline, 3);
  });

  it.each(['refused', 'request-dropped', 'response-dropped'] as const)(
    'is recorded once by the consumer if its request to the other node is %s, and the next sales are not passed on',
    async (fate) => {
      const pipeline = await start();
      const { network } = pipeline.world;
      network.planCall = (call) => (isSale(call) ? { fate } : {});
      await placeOrders(pipeline, ['k1', 'k2', 'k3', 'k4']);
      expect(network.calls.filter(isSale)).toHaveLength(1);
      await expectSold(pipeline, 4);
    },
  );

  it('is recorded by the consumer if the other node reaches no replica, and by the other node again later', async () => {
    const pipeline = await startPipeline({
      seed: 1,
      environment: { CATALOGUE: 'sku-1..2=100', REPLICA_TIMEOUT_MS: '2000' },
    });
    const { world } = pipeline;
    let other: string | undefined;
    world.network.planCall = (call) => {
      if (isSale(call)) other = call.to;
      return call.from === other ? { fate: 'refused' } : {};
    };
    await placeOrders(pipeline, ['k1']);
    await world.advance(7_000);
    await expectSold(pipeline, 1);
    world.network.planCall = () => ({});
    await placeOrders(pipeline, ['k2']);
    expect(world.network.calls.filter(isSale)).toHaveLength(2);
  });
});
