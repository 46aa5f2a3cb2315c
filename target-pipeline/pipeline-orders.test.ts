/** Orders as customers see them. The whole pipeline runs on virtual time. */
import { describe, expect, it } from 'vitest';
import { settleAndAudit } from './test-support/audit.ts';
import { basket, cancelFor, isEffect, place } from './test-support/customer.ts';
import { type ApiResponse, namesOf, startPipeline } from './test-support/pipeline.ts';

describe('an order', () => {
  it.each(namesOf('order'))('is placed through %s, confirmed, paid once and sold', async (node) => {
    const pipeline = await startPipeline({ seed: 1 });
    await pipeline.untilLed();
    await pipeline.world.advance(1_000);
    const { status, body, headers } = await pipeline.world.until(place(pipeline, node, 'k1'));
    expect([status, body['status'], headers['location']]).toEqual([
      201,
      'CONFIRMED',
      `/orders/${String(body['orderId'])}`,
    ]);
    const audit = await settleAndAudit(pipeline);
    expect(audit.violations).toEqual([]);
    expect(audit.payments[0]?.records).toMatchObject([
      { kind: 'capture', amountCents: 500, idempotencyKey: `${String(body['orderId'])}:capture:0` },
    ]);
    expect(audit.stock.map(({ sku, sold }) => [sku, sold])).toEqual([
      ['apple', 2],
      ['pear', 1],
    ]);
  });

  it('gets a response at once without wait=terminal, and is then completed in the background', async () => {
    const pipeline = await startPipeline({ seed: 2 });
    const leader = await pipeline.untilLed();
    const { status, body } = await pipeline.world.until(place(pipeline, leader, 'k1', basket, false));
    expect([status, body['status']]).toEqual([201, 'PENDING']);
    expect((await settleAndAudit(pipeline)).orders.map((order) => order.status)).toEqual(['CONFIRMED']);
  });

  it('is refused while too many others are unfinished, and accepted afterwards', async () => {
    const pipeline = await startPipeline({ seed: 31, environment: { UNFINISHED_ORDERS_MAX: '3' } });
    const { world } = pipeline;
    const leader = await pipeline.untilLed();
    world.network.planCall = (call) => (isEffect(call) ? { fate: 'request-dropped' } : {});
    const answers: ApiResponse[] = [];
    for (const key of ['k1', 'k2', 'k3', 'k4'])
      answers.push(await world.until(place(pipeline, leader, key, basket, false)));
    expect(answers.map(({ status }) => status)).toEqual([201, 201, 201, 503]);
    expect([answers[3]?.body['title'], answers[3]?.headers['retry-after']]).toEqual(['overloaded', '1']);
    world.network.planCall = () => ({});
    expect((await settleAndAudit(pipeline)).orders.map(({ status }) => status)).toEqual([
      'CONFIRMED',
      'CONFIRMED',
      'CONFIRMED',
    ]);
    expect((await world.until(place(pipeline, leader, 'k4'))).body['status']).toBe('CONFIRMED');
  });

  it('is rejected when there is not enough stock, and its reserved units are released', async () => {
    const pipeline = await startPipeline({ seed: 3 });
    const leader = await pipeline.untilLed();
    const body = {
      ...basket,
      items: [
        { sku: 'apple', quantity: 5 },
        { sku: 'scarce', quantity: 2 },
      ],
    };
    const answer = await pipeline.world.until(place(pipeline, leader, 'k1', body));
    expect(answer.body).toMatchObject({ status: 'REJECTED', rejection: 'insufficient-stock' });
    const audit = await settleAndAudit(pipeline);
    expect(audit.violations).toEqual([]);
    expect(audit.payments).toEqual([]);
    expect(audit.stock).toMatchObject([
      { sku: 'apple', available: 100 },
      { sku: 'scarce', available: 1 },
    ]);
  });

  it('is rejected when its payment is declined, and no money or stock is kept', async () => {
    const pipeline = await startPipeline({ seed: 4 });
    const leader = await pipeline.untilLed();
    const answer = await pipeline.world.until(place(pipeline, leader, 'k1', { ...basket, amountCents: 100_001 }));
    expect(answer.body).toMatchObject({ status: 'REJECTED', rejection: 'payment-declined' });
    const audit = await settleAndAudit(pipeline);
    expect(audit.violations).toEqual([]);
    expect(audit.payments[0]?.records).toEqual([]);
  });

  it('for the last unit is confirmed for only one of many customers', async () => {
    const pipeline = await startPipeline({ seed: 5 });
    const leader = await pipeline.untilLed();
    const body = { ...basket, items: [{ sku: 'scarce', quantity: 1 }] };
    const answers = await pipeline.world.until(
      Promise.all(Array.from({ length: 8 }, (_, n) => place(pipeline, leader, `k${n}`, body))),
    );
    expect(answers.map((answer) => answer.body['status']).sort()).toEqual(['CONFIRMED', ...Array(7).fill('REJECTED')]);
    expect((await settleAndAudit(pipeline)).violations).toEqual([]);
  });
});

describe('an idempotency key', () => {
  it('returns the same order from any node, and is refused with 422 for a different body', async () => {
    const pipeline = await startPipeline({ seed: 6 });
    await pipeline.untilLed();
    await pipeline.world.advance(1_000);
    const first = await pipeline.world.until(place(pipeline, 'order-1', 'k1'));
    for (const node of namesOf('order')) {
      const reordered = { amountCents: 500, items: basket.items, customer: 'ada' };
      const again = await pipeline.world.until(place(pipeline, node, 'k1', reordered));
      expect([again.status, again.body, again.headers['idempotent-replayed']]).toEqual([201, first.body, 'true']);
      const other = await pipeline.world.until(place(pipeline, node, 'k1', { ...basket, amountCents: 501 }));
      expect([other.status, other.body['type']]).toEqual([422, 'urn:seamproof:problem:idempotency-key-reused']);
    }
    const audit = await settleAndAudit(pipeline);
    expect([audit.violations, audit.orders.length]).toEqual([[], 1]);
  });

  it('creates only one order when many requests with it arrive together', async () => {
    const pipeline = await startPipeline({ seed: 7 });
    await pipeline.untilLed();
    await pipeline.world.advance(1_000);
    const answers = await pipeline.world.until(
      Promise.all([0, 1, 2, 3, 4, 5].map((n) => place(pipeline, namesOf('order')[n % 3] as string, 'k1'))),
    );
    expect(new Set(answers.map(({ body }) => body['orderId'])).size).toBe(1);
    const audit = await settleAndAudit(pipeline);
    expect([audit.violations, audit.orders.length]).toEqual([[], 1]);
  });
});

describe('a cancellation', () => {
  it('succeeds at any moment of the saga', { timeout: 60_000 }, async () => {
    const cancelledFrom = new Set<string>();
    for (let afterMs = 0; afterMs < 130; afterMs += 3) {
      const pipeline = await startPipeline({ seed: 1 + afterMs });
      const { world } = pipeline;
      const leader = await pipeline.untilLed();
      const placed = await world.until(place(pipeline, leader, 'k1', basket, false));
      const orderId = String(placed.body['orderId']);
      await world.advance(afterMs);
      const cancelled = await world.until(cancelFor(pipeline, orderId));
      expect([cancelled.status, cancelled.body['status']]).toEqual([200, 'CANCELLED']);
      const again = await world.until(cancelFor(pipeline, orderId));
      expect([again.status, again.body['status']]).toEqual([200, 'CANCELLED']);
      const audit = await settleAndAudit(pipeline);
      expect(audit.violations, `cancelled after ${afterMs} ms`).toEqual([]);
      const states = audit.orders[0]?.transitions.map(({ status }) => status) ?? [];
      cancelledFrom.add(states[states.indexOf('CANCELLING') - 1] ?? '');
    }
    expect([...cancelledFrom].sort()).toEqual(['CONFIRMED', 'PENDING', 'RESERVED']);
  });

  it('is refused for a rejected order, and not found for an unknown one', async () => {
    const pipeline = await startPipeline({ seed: 9 });
    const leader = await pipeline.untilLed();
    const rejected = await pipeline.world.until(place(pipeline, leader, 'k1', { ...basket, amountCents: 100_001 }));
    const refused = await pipeline.world.until(cancelFor(pipeline, String(rejected.body['orderId'])));
    expect([refused.status, refused.body['type']]).toEqual([409, 'urn:seamproof:problem:not-cancellable']);
    expect((await pipeline.world.until(cancelFor(pipeline, 'nobody'))).status).toBe(404);
  });
});

describe('an invalid request', () => {
  it('is refused with 400 when its body is nested too deeply', async () => {
    const pipeline = await startPipeline({ seed: 10 });
    const nested = (levels: number): string => `{"value":${'['.repeat(levels)}${']'.repeat(levels)}}`;
    const put = (levels: number): Promise<ApiResponse> =>
      pipeline.world.until(pipeline.call('order-1', 'PUT', '/registers/deep', { body: nested(levels) }));
    const refused = await put(5_000);
    expect([refused.status, refused.body['type']]).toEqual([400, 'urn:seamproof:problem:invalid-request']);
    expect((await put(50)).status).toBe(200);
  });

  it('writes nothing to the replicas when it cancels an order that was never placed', async () => {
    const pipeline = await startPipeline({ seed: 11 });
    const leader = await pipeline.untilLed();
    const cancelled = await pipeline.world.until(
      pipeline.call(leader, 'POST', '/orders/0123456789abcdef0123/cancel', { key: 'c' }),
    );
    expect(cancelled.status).toBe(404);
    expect(
      pipeline.world.network.calls.filter(
        ({ method, path }) => method === 'POST' && path.includes('0123456789abcdef0123'),
      ),
    ).toHaveLength(1);
  });

  it('does not reach the replicas when no order can have the given id', async () => {
    const pipeline = await startPipeline({ seed: 12 });
    const looked = await pipeline.world.until(pipeline.call('order-1', 'GET', `/orders/${':'.repeat(6_000)}`));
    expect(looked.status).toBe(404);
    expect(pipeline.world.network.calls.filter(({ path }) => path.includes('read/order'))).toEqual([]);
  });
});
