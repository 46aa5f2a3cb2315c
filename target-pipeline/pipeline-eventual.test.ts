/** Eventually consistent stock: it is available without a quorum, but can be oversold, and then corrects itself. */
import { describe, expect, it } from 'vitest';
import { settleAndAudit } from './test-support/audit.ts';
import { cancelFor, place, placeFor } from './test-support/customer.ts';
import { namesOf, type Pipeline, startPipeline } from './test-support/pipeline.ts';

const environment = { INVENTORY_CONSISTENCY: 'eventual' };
const lastUnit = { customer: 'ada', items: [{ sku: 'scarce', quantity: 1 }], amountCents: 500 };
const eventsOf = (pipeline: Pipeline, event: string) => pipeline.world.logs.filter((line) => line.event === event);

/** Cuts the inventory nodes off from each other. The order nodes can reach only the inventory node `reachable`. */
function isolateInventory(pipeline: Pipeline, reachable: string): void {
  pipeline.world.network.planCall = ({ from, to }) => {
    const isExchange = from.startsWith('inventory') && to.startsWith('inventory');
    const isToOther = from.startsWith('order') && to.startsWith('inventory') && to !== reachable;
    return isExchange || isToOther ? { fate: 'refused' } : {};
  };
}

describe('eventually consistent stock', () => {
  it('has the right counters after sales and cancellations, once its nodes have exchanged their changes', async () => {
    const pipeline = await startPipeline({ seed: 1, environment });
    await pipeline.untilLed();
    const placed = await Promise.all([0, 1, 2, 3].map((n) => pipeline.world.until(placeFor(pipeline, `k${n}`))));
    await pipeline.world.until(cancelFor(pipeline, String(placed[1]?.body['orderId'])), 30_000);
    const audit = await settleAndAudit(pipeline);
    expect(audit.violations).toEqual([]);
    expect(audit.orders.map(({ status }) => status).sort()).toEqual([
      'CANCELLED',
      'CONFIRMED',
      'CONFIRMED',
      'CONFIRMED',
    ]);
    expect(audit.stock.find(({ sku }) => sku === 'apple')).toMatchObject({ initial: 100, available: 94, sold: 6 });
  });

  it('survives crashes of all inventory nodes', async () => {
    const pipeline = await startPipeline({ seed: 2, environment });
    await pipeline.untilLed();
    await pipeline.world.until(placeFor(pipeline, 'k1'));
    expect((await settleAndAudit(pipeline)).violations).toEqual([]);
    for (const name of namesOf('inventory')) await pipeline.restart(name);
    const audit = await settleAndAudit(pipeline);
    expect([audit.violations, audit.stock.find(({ sku }) => sku === 'apple')?.sold]).toEqual([[], 2]);
  });

  it('can be read from one inventory node without a quorum of replicas', async () => {
    const pipeline = await startPipeline({ seed: 3, environment });
    const { world } = pipeline;
    await pipeline.untilLed();
    await world.until(placeFor(pipeline, 'k1'));
    expect((await settleAndAudit(pipeline)).violations).toEqual([]);
    for (const name of ['replica-1', 'replica-2']) pipeline.crash(name);
    const read = await world.until(pipeline.call('order-1', 'GET', '/stock/apple'));
    expect([read.status, read.body['available']]).toEqual([200, 98]);
  });

  it('is oversold when its nodes are cut off from each other, reports by how much, and then cancels the surplus orders', async () => {
    const pipeline = await startPipeline({ seed: 4, environment });
    const { world } = pipeline;
    const leader = await pipeline.untilLed();
    isolateInventory(pipeline, 'inventory-1');
    const first = await world.until(place(pipeline, leader, 'k1', lastUnit), 30_000);
    isolateInventory(pipeline, 'inventory-2');
    const second = await world.until(place(pipeline, leader, 'k2', lastUnit), 30_000);
    const statuses = [first.body['status'], second.body['status']];
    world.network.planCall = () => ({});
    const audit = await settleAndAudit(pipeline);
    expect(statuses).toEqual(['CONFIRMED', 'CONFIRMED']);
    expect(audit.violations).toEqual([]);
    expect(audit.orders.map(({ status }) => status).sort()).toEqual(['CANCELLED', 'CONFIRMED']);
    expect(audit.stock.find(({ sku }) => sku === 'scarce')).toMatchObject({ available: 0, sold: 1, oversoldUnits: 1 });
    expect(eventsOf(pipeline, 'stock.oversold')).not.toEqual([]);
    expect(eventsOf(pipeline, 'stock.reconciled')).toHaveLength(1);
  });

  it('sells the last unit only once while its nodes can exchange their changes', async () => {
    const pipeline = await startPipeline({ seed: 5, environment });
    const leader = await pipeline.untilLed();
    const first = await pipeline.world.until(place(pipeline, leader, 'k1', lastUnit), 30_000);
    await pipeline.world.advance(500);
    const second = await pipeline.world.until(place(pipeline, leader, 'k2', lastUnit), 30_000);
    expect([first.body['status'], second.body['status']]).toEqual(['CONFIRMED', 'REJECTED']);
    expect((await settleAndAudit(pipeline)).violations).toEqual([]);
  });
});
