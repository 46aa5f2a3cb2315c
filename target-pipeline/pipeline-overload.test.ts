import { describe, expect, it } from 'vitest';
import { settleAndAudit } from './test-support/audit.ts';
import { basket, isEffect, place } from './test-support/customer.ts';
import { type ApiResponse, type Pipeline, startPipeline } from './test-support/pipeline.ts';

const environment = { LEASE_MS: '2000', CATALOGUE: 'sku-1..50=1000' };

/** All requests wait in one queue, as they do for the CPUs of a small machine. It serves 500 a second. */
function shareOneQueue({ world }: Pipeline) {
  let freeAtMs = 0;
  world.network.planCall = ({ atMs }) => {
    freeAtMs = Math.max(freeAtMs, atMs) + 2;
    return { requestMs: freeAtMs - atMs };
  };
}

async function statusesOf(
  { world }: Pipeline,
  count: number,
  gapMs: number,
  send: (n: number) => Promise<ApiResponse>,
) {
  const responses: Promise<ApiResponse>[] = [];
  for (let n = 0; n < count; n += 1) {
    responses.push(send(n));
    await world.advance(gapMs);
  }
  return (await world.until(Promise.all(responses))).map(({ status }) => status);
}

const order = (pipeline: Pipeline, leader: string) => (n: number) =>
  place(pipeline, leader, `k${n}`, { ...basket, items: [{ sku: `sku-${1 + (n % 50)}`, quantity: 1 }] }, false);

const tokenOf = async ({ world, call }: Pipeline, node: string) =>
  (await world.until(call(node, 'GET', '/leader'))).body['leading'];

describe('a pipeline with three times the load that it can serve', () => {
  it('refuses new orders, keeps its leader, and finishes exactly those that it has accepted', async () => {
    const pipeline = await startPipeline({ seed: 1, environment });
    const leader = await pipeline.untilLed();
    shareOneQueue(pipeline);
    const statuses = await statusesOf(pipeline, 400, 20, order(pipeline, leader));
    expect(new Set(statuses)).toEqual(new Set([201, 503]));
    expect(await tokenOf(pipeline, leader)).toBe(1);
    const accepted = statuses.filter((status) => status === 201);
    // In these 8 s, the queue has time for about 120 orders.
    expect(accepted.length).toBeGreaterThan(100);
    const { violations, orders } = await settleAndAudit(pipeline);
    expect(violations).toEqual([]);
    expect(orders.map(({ status }) => status)).toEqual(accepted.map(() => 'CONFIRMED'));
  });

  it('keeps its leader if the load consists of reads', async () => {
    const pipeline = await startPipeline({ seed: 2, environment });
    const leader = await pipeline.untilLed();
    const { body } = await pipeline.world.until(order(pipeline, leader)(0));
    shareOneQueue(pipeline);
    const path = `/orders/${String(body['orderId'])}`;
    const statuses = await statusesOf(pipeline, 1000, 3, () => pipeline.call(leader, 'GET', path));
    expect(new Set(statuses)).toEqual(new Set([200, 503]));
    expect(await tokenOf(pipeline, leader)).toBe(1);
  });
});

describe('a pipeline whose sagas wait for another service', () => {
  it('counts no sagas as load while they pause between two rounds', async () => {
    const pipeline = await startPipeline({ seed: 4, environment });
    const leader = await pipeline.untilLed();
    let requestMs = 1;
    pipeline.world.network.planCall = (call) => (isEffect(call) ? { fate: 'request-broken' } : { requestMs });
    await statusesOf(pipeline, 60, 20, order(pipeline, leader));
    requestMs = 150;
    await pipeline.world.advance(15_000);
    expect((await pipeline.world.until(order(pipeline, leader)(60))).status).toBe(201);
  });

  it('goes on accepting orders, since its own writes are quick', async () => {
    const pipeline = await startPipeline({ seed: 3, environment });
    const leader = await pipeline.untilLed();
    pipeline.world.network.planCall = (call) => (isEffect(call) ? { fate: 'request-dropped' } : {});
    expect(new Set(await statusesOf(pipeline, 60, 20, order(pipeline, leader)))).toEqual(new Set([201]));
  });
});
