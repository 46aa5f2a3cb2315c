/**
 * Wall clocks that are ahead for a while. The stamps that they made stay in orders and in the event log, and must do no
 * harm later.
 */
import { describe, expect, it } from 'vitest';
import { settleAndAudit } from './test-support/audit.ts';
import { basket, cancelFor, placeFor } from './test-support/customer.ts';
import { namesOf, type Pipeline, startPipeline } from './test-support/pipeline.ts';

const aheadMs = 600_000;

/** Places two orders and cancels one of them. Resolves when both requests have got a final response. */
async function placeTwoOrders(pipeline: Pipeline, name: string): Promise<void> {
  const customers = ['kept', 'cancelled'].map(async (fate) => {
    const placed = await placeFor(pipeline, `${name}-${fate}`);
    expect(placed.status).toBe(201);
    if (fate === 'cancelled') await cancelFor(pipeline, String(placed.body['orderId']));
  });
  await pipeline.world.until(Promise.all(customers), 30_000);
}

describe('a wall clock that is ten minutes ahead for a while', () => {
  it.each([
    ['the order node that leads', async (pipeline: Pipeline) => [await pipeline.untilLed()]],
    ['a payment node', async () => ['payment-1']],
    ['an inventory node', async () => ['inventory-1']],
    ['every order node', async () => namesOf('order')],
    ['every payment node', async () => namesOf('payment')],
    ['every inventory node', async () => namesOf('inventory')],
    ['every node that makes stamps', async () => [...namesOf('order'), ...namesOf('payment'), ...namesOf('inventory')]],
  ])('of %s delays no order, neither during that time nor under the next leader', async (_nodes, chooseNodes) => {
    const pipeline = await startPipeline({ seed: 41 });
    const { world } = pipeline;
    await pipeline.untilLed();
    await placeTwoOrders(pipeline, 'before');
    const wrongNodes = await chooseNodes(pipeline);
    // `early` is placed while all clocks are right, and cancelled while some are wrong. `late` is placed while some
    // clocks are wrong, and cancelled after they have been corrected.
    const early = await world.until(placeFor(pipeline, 'early', basket));
    for (const node of wrongNodes) world.node(node).stepWallClock(aheadMs);
    await placeTwoOrders(pipeline, 'meanwhile');
    await world.until(cancelFor(pipeline, String(early.body['orderId'])), 30_000);
    const late = await world.until(placeFor(pipeline, 'late', basket));
    await world.advance(1_000);
    for (const node of wrongNodes) world.node(node).stepWallClock(-aheadMs);
    await placeTwoOrders(pipeline, 'afterwards');
    await pipeline.restart(await pipeline.untilLed());
    await world.until(cancelFor(pipeline, String(late.body['orderId'])), 30_000);
    await placeTwoOrders(pipeline, 'under-the-next-leader');
    const audit = await settleAndAudit(pipeline, 10_000);
    expect(audit.violations).toEqual([]);
    expect(audit.orders.map(({ status }) => status).sort()).toEqual([
      ...Array(6).fill('CANCELLED'),
      ...Array(4).fill('CONFIRMED'),
    ]);
  });
});
