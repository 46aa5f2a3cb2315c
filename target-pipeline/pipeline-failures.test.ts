/** One failure at a time, at every point where it can come: leaders, effects, consumers. */

import { describe, expect, it } from 'vitest';
import { cases } from '../tests/test-support/cases.ts';
import { parseStamp } from './events/hybrid-logical-clock.ts';
import { defined } from './runtime/defined.ts';
import { seededRandom } from './runtime/virtual/random.ts';
import type { CallPlan } from './runtime/virtual.ts';
import { settleAndAudit } from './test-support/audit.ts';
import { basket, cancelFor, isEffect, place, placeFor } from './test-support/customer.ts';
import { type ApiResponse, namesOf, startPipeline } from './test-support/pipeline.ts';

describe('a leader that crashes', () => {
  /**
   * Places an order (and cancels it, when told to), and crashes the leader right after its `nth` call since; was there
   * an nth?
   */
  async function crashAfterCall(nth: number, cancels: boolean): Promise<boolean> {
    const pipeline = await startPipeline({ seed: nth });
    const { world } = pipeline;
    const leader = await pipeline.untilLed();
    let sent = 0;
    world.network.planCall = ({ from, path }) => {
      if (from === leader && !path.includes('lease')) sent += 1;
      return {};
    };
    const done = (async () => {
      const placed = await placeFor(pipeline, 'k1');
      if (cancels) await cancelFor(pipeline, String(placed.body['orderId']));
      return placed;
    })();
    let over = false;
    void done.then(() => {
      over = true;
    });
    let quietMs = 0;
    while (sent < nth && quietMs < 400) {
      await world.advance(0.25);
      quietMs = over ? quietMs + 0.25 : 0;
    }
    const crashed = sent >= nth;
    if (crashed) await pipeline.restart(leader);
    const placed = await world.until(done);
    expect(placed.status).toBe(201);
    const audit = await settleAndAudit(pipeline);
    expect(audit.violations, `crashed after call ${nth}`).toEqual([]);
    expect(audit.orders.map(({ status }) => status)).toEqual([cancels ? 'CANCELLED' : 'CONFIRMED']);
    return crashed;
  }

  it.each([
    ['confirms', false],
    ['cancels', true],
  ] as const)(
    'after any of its calls leaves a successor that %s the order, doing nothing twice',
    async (_what, cancels) => {
      let nth = 1;
      while (await crashAfterCall(nth, cancels)) nth += 1;
      expect(nth - 1).toBeGreaterThanOrEqual(cancels ? 39 : 30);
    },
  );

  it('leaves a backlog that its successor goes on with a few at a time, and finishes', async () => {
    const pipeline = await startPipeline({ seed: 14 });
    const { world } = pipeline;
    const leader = await pipeline.untilLed();
    world.network.planCall = (call) => (isEffect(call) ? { fate: 'request-dropped' } : {});
    await world.until(
      Promise.all(
        Array.from({ length: 40 }, (_, n) =>
          place(pipeline, leader, `k${n}`, { ...basket, amountCents: n + 1 }, false),
        ),
      ),
    );
    pipeline.crash(leader);
    const callMs = 100;
    world.network.planCall = (call) => (isEffect(call) ? { requestMs: callMs / 2, responseMs: callMs / 2 } : {});
    const successor = await pipeline.untilLed();
    await world.advance(3_000);
    const sentAtMs = world.network.calls
      .filter((call) => call.from === successor && isEffect(call))
      .map(({ atMs }) => atMs);
    const atOnce = sentAtMs.map((atMs) => sentAtMs.filter((other) => other >= atMs && other < atMs + callMs).length);
    expect(Math.max(...atOnce)).toBe(16);
    await pipeline.start(leader);
    const audit = await settleAndAudit(pipeline);
    expect([audit.violations, audit.orders.length, new Set(audit.orders.map(({ status }) => status))]).toEqual([
      [],
      40,
      new Set(['CONFIRMED']),
    ]);
  });

  it('leaves compensations that cannot be done yet, which do not hold up other orders', async () => {
    const pipeline = await startPipeline({ seed: 15 });
    const { world } = pipeline;
    const leader = await pipeline.untilLed();
    const ids = await Promise.all(
      Array.from({ length: 20 }, async (_, n) =>
        String((await world.until(place(pipeline, leader, `k${n}`))).body['orderId']),
      ),
    );
    const noRelease = (call: { readonly path: string }): CallPlan =>
      call.path.endsWith('/release') ? { fate: 'request-dropped' } : {};
    world.network.planCall = noRelease;
    const cancels = ids.map((id) =>
      pipeline.call(leader, 'POST', `/orders/${id}/cancel`, { key: `c-${id}`, deadlineMs: 1_000 }),
    );
    await world.until(Promise.allSettled(cancels));
    world.network.planCall = (call) => (isEffect(call) ? { fate: 'request-dropped' } : {});
    const placed = await world.until(place(pipeline, leader, 'other', basket, false));
    pipeline.crash(leader);
    world.network.planCall = noRelease;
    const successor = await pipeline.untilLed();
    await world.advance(20_000);
    const status = async (id: string): Promise<unknown> =>
      (await world.until(pipeline.call(successor, 'GET', `/orders/${id}`))).body['status'];
    expect([await status(String(placed.body['orderId'])), await status(ids[0] as string)]).toEqual([
      'CONFIRMED',
      'CANCELLING',
    ]);
    world.network.planCall = () => ({});
    await pipeline.start(leader);
    const audit = await settleAndAudit(pipeline);
    expect([audit.violations, audit.orders.filter((order) => order.status === 'CANCELLED').length]).toEqual([[], 20]);
  });

  it('gives its office up in order when it is stopped, and its successor leads soon', async () => {
    const pipeline = await startPipeline({ seed: 12 });
    const leader = await pipeline.untilLed();
    const stoppedAtMs = pipeline.world.nowMs();
    await pipeline.stop(leader);
    expect(await pipeline.untilLed()).not.toBe(leader);
    expect(pipeline.world.nowMs() - stoppedAtMs).toBeLessThan(400);
  });
});

describe('a leader that was stopped', () => {
  it('begins no effect when it wakes after its lease, and its successor finishes the order', async () => {
    const pipeline = await startPipeline({ seed: 13 });
    const { world } = pipeline;
    const leader = await pipeline.untilLed();
    let reserving = false;
    world.network.planCall = ({ from, path }) => {
      reserving ||= from === leader && path.endsWith('/reserve');
      return {};
    };
    const placed = placeFor(pipeline, 'k1');
    while (!reserving) await world.advance(0.25);
    world.node(leader).pause();
    await world.advance(5_000);
    const wokenAtMs = world.nowMs();
    world.node(leader).resume();
    await world.until(placed);
    const audit = await settleAndAudit(pipeline);
    expect([audit.violations, audit.orders[0]?.status]).toEqual([[], 'CONFIRMED']);
    expect(
      world.network.calls.filter((call) => call.from === leader && isEffect(call) && call.atMs >= wokenAtMs),
    ).toEqual([]);
  });
});

describe('effects', () => {
  it('are never doubled by answers that are lost and calls that are', async () => {
    for (const seed of cases(25)) {
      const pipeline = await startPipeline({ seed });
      const { world } = pipeline;
      await pipeline.untilLed();
      const random = seededRandom(seed, 'losses');
      const fates = ['response-dropped', 'response-broken', 'duplicated', 'request-broken'] as const;
      world.network.planCall = (call): CallPlan =>
        isEffect(call) && random.uniform() < 0.35
          ? { fate: fates[Math.floor(random.uniform() * fates.length)] ?? 'duplicated' }
          : {};
      const customers = [0, 1, 2, 3].map(async (n) => {
        const placed = await placeFor(pipeline, `k${n}`, { ...basket, amountCents: n === 3 ? 100_001 : 500 });
        if (n === 1) await cancelFor(pipeline, String(placed.body['orderId']));
      });
      await world.until(Promise.all(customers), 120_000);
      const audit = await settleAndAudit(pipeline);
      expect(audit.violations, `seed ${seed}`).toEqual([]);
      expect(audit.orders.map(({ status }) => status).sort()).toEqual([
        'CANCELLED',
        'CONFIRMED',
        'CONFIRMED',
        'REJECTED',
      ]);
    }
  });

  it('that come after their compensation do nothing: a late reserve finds a tombstone, a late capture is voided', async () => {
    for (const step of ['reserve', 'capture']) {
      const pipeline = await startPipeline({ seed: 21 });
      const { world } = pipeline;
      const leader = await pipeline.untilLed();
      let late = 0;
      world.network.planCall = ({ path }) => {
        if (!path.endsWith(`/${step}`)) return {};
        late += 1;
        return { requestMs: 4_000 };
      };
      const placed = await world.until(place(pipeline, leader, 'k1', basket, false));
      await world.advance(100);
      const cancelled = await world.until(cancelFor(pipeline, String(placed.body['orderId'])), 30_000);
      expect(cancelled.body['status']).toMatch(/CANCELL/);
      await world.advance(10_000);
      expect(late).toBeGreaterThan(0);
      const audit = await settleAndAudit(pipeline);
      expect([audit.violations, audit.orders[0]?.status]).toEqual([[], 'CANCELLED']);
      expect(audit.stock.map(({ available, initial }) => available === initial)).not.toContain(false);
    }
  });

  const fenceHeaders = (token: number) => ({ 'x-fencing-scope': 'orders', 'x-fencing-token': String(token) });
  const cause = '0190f2a4c000.0000.test';

  it('are refused without key or token, with another body under the same key, and under a token that was superseded', async () => {
    const pipeline = await startPipeline({ seed: 22 });
    const { world } = pipeline;
    await pipeline.untilLed();
    const capture = (headers: Record<string, string>, amountCents: unknown, key?: string): Promise<ApiResponse> =>
      world.until(
        pipeline.call('payment-1', 'POST', '/payments/o1/capture', {
          headers,
          body: { amountCents, cause },
          ...defined({ key }),
        }),
      );
    expect((await capture(fenceHeaders(7), 5)).body['type']).toBe('urn:seamproof:problem:missing-idempotency-key');
    expect((await capture({}, 5, 'c')).body['detail']).toContain('X-Fencing-Token');
    expect((await capture(fenceHeaders(7), -5, 'c')).body['detail']).toContain('amountCents');
    expect((await capture(fenceHeaders(7), 5, 'c')).body).toMatchObject({ outcome: 'captured', amountCents: 5 });
    expect((await capture(fenceHeaders(7), 5, 'c')).body).toMatchObject({ outcome: 'captured', amountCents: 5 });
    expect((await capture(fenceHeaders(7), 6, 'c')).status).toBe(422);
    expect(await capture(fenceHeaders(6), 5, 'd')).toMatchObject({ status: 412, body: { highest: 7 } });
    const reserve = (token: number, sku: string, quantity: number): Promise<ApiResponse> =>
      world.until(
        pipeline.call('inventory-1', 'POST', `/stock/${sku}/reserve`, {
          headers: fenceHeaders(token),
          body: { orderId: 'o1', quantity, cause },
          key: 'r',
        }),
      );
    expect((await reserve(7, 'apple', 3)).body).toMatchObject({ outcome: 'reserved' });
    expect((await reserve(7, 'apple', 3)).body).toMatchObject({ outcome: 'reserved' });
    expect((await reserve(7, 'apple', 4)).status).toBe(422);
    expect((await reserve(6, 'apple', 3)).status).toBe(412);
    expect((await reserve(7, 'nothing', 3)).status).toBe(404);
    const { body } = await world.until(pipeline.call('order-1', 'GET', '/stock/apple'));
    expect(body).toEqual({ sku: 'apple', initial: 100, available: 97, reserved: 3, sold: 0 });
  });

  it('whose cause lies far in the future come after it, and leave the clock of whoever carries them out alone', async () => {
    const pipeline = await startPipeline({ seed: 23 });
    const capture = async (orderId: string, since: string): Promise<string> => {
      const { body } = await pipeline.world.until(
        pipeline.call('payment-1', 'POST', `/payments/${orderId}/capture`, {
          headers: fenceHeaders(7),
          key: orderId,
          body: { amountCents: 5, cause: since },
        }),
      );
      return String(body['hlc']);
    };
    expect(await capture('o1', 'ffffffff0000.0000.test')).toBe('ffffffff0000.0001.payment-1');
    expect(parseStamp(await capture('o2', cause)).wallMs).toBeLessThanOrEqual(
      pipeline.world.node('payment-1').runtime.clock.wallMs(),
    );
    expect(await pipeline.world.node('payment-1').runtime.metrics.expose()).toMatch(/^clock_far_ahead_total 1$/m);
    expect(pipeline.world.logs.filter(({ event }) => event === 'clock.far-ahead')).toHaveLength(1);
  });
});

describe('an inventory whose clock was ahead for a while', () => {
  it('has not forgotten what it sold before: the order can be cancelled, and others still find the stock', async () => {
    const pipeline = await startPipeline({ seed: 24 });
    const { world } = pipeline;
    await pipeline.untilLed();
    const sold = await world.until(placeFor(pipeline, 'k1'));
    expect((await settleAndAudit(pipeline)).violations).toEqual([]);
    for (const name of namesOf('inventory')) world.node(name).stepWallClock(600_000);
    await world.until(placeFor(pipeline, 'k2'));
    await world.advance(1_000);
    for (const name of namesOf('inventory')) {
      world.node(name).stepWallClock(-600_000);
      await pipeline.restart(name);
    }
    const cancelled = await world.until(cancelFor(pipeline, String(sold.body['orderId'])), 30_000);
    expect(cancelled.body['status']).toBe('CANCELLED');
    const leader = await pipeline.untilLed();
    expect((await world.until(place(pipeline, leader, 'k3'))).body['status']).toBe('CONFIRMED');
  });
});

describe('the consumer', () => {
  it('that crashes between processing and committing its offset sells nothing twice', async () => {
    for (const seed of cases(10)) {
      const pipeline = await startPipeline({ seed });
      const { world } = pipeline;
      const leader = await pipeline.untilLed();
      let victim: string | undefined;
      world.network.planCall = ({ from, path }) => {
        if (victim !== undefined || !path.startsWith('/replica/accept/offset')) return {};
        victim = from;
        return { fate: 'request-dropped' };
      };
      await world.until(place(pipeline, leader, 'k1'));
      while (victim === undefined) await world.advance(0.5);
      const { body } = await world.until(pipeline.call('order-1', 'GET', '/stock/apple'));
      expect(body).toMatchObject({ sold: 2, reserved: 0 });
      await pipeline.restart(victim);
      await world.until(place(pipeline, leader, 'k2'));
      const audit = await settleAndAudit(pipeline);
      expect([audit.violations, audit.stock[0]?.sold]).toEqual([[], 4]);
    }
  });

  it('catches up over many segments, and says how far it is behind until it has', async () => {
    // Replicas compact their logs early: the disk copies a file with each append, and most of the time went into large
    // ones.
    const pipeline = await startPipeline({
      seed: 31,
      environment: { CATALOGUE: 'apple=1000', COMPACT_BYTES: '65536' },
    });
    const { world } = pipeline;
    const leader = await pipeline.untilLed();
    world.network.planCall = ({ from, path }) =>
      from.startsWith('inventory') && path.includes('offset') ? { fate: 'refused' } : {};
    const body = { ...basket, items: [{ sku: 'apple', quantity: 1 }] };
    for (let n = 0; n < 150; n += 10)
      await world.until(Promise.all(Array.from({ length: 10 }, (_, m) => place(pipeline, leader, `k${n + m}`, body))));
    await world.advance(2_000);
    let behind = 0;
    world.network.planCall = ({ from, path }) =>
      from.startsWith('inventory') && path.includes('accept/offset') ? { fate: 'refused' } : {};
    for (let look = 0; look < 40 && behind < 150; look += 1) {
      await world.advance(100);
      for (const name of namesOf('inventory')) {
        const text = await world.node(name).runtime.metrics.expose();
        behind = Math.max(behind, Number(/^consumer_lag_events\{[^}]*\} (\d+)/m.exec(text)?.[1] ?? 0));
      }
    }
    expect(behind).toBe(150);
    world.network.planCall = () => ({});
    const audit = await settleAndAudit(pipeline);
    expect([audit.violations, audit.stock[0]?.sold]).toEqual([[], 150]);
    await world.advance(2_000);
    const texts = await Promise.all(namesOf('inventory').map((name) => world.node(name).runtime.metrics.expose()));
    expect(texts.join('')).toMatch(/^consumer_lag_events\{[^}]*\} 0$/m);
  });

  it('says how far behind it is only while it leads: of what its successor has consumed it knows nothing', async () => {
    const pipeline = await startPipeline({ seed: 33 });
    const { world } = pipeline;
    const leader = await pipeline.untilLed();
    const lagOf = async (name: string): Promise<number> =>
      Number(/^consumer_lag_events\{[^}]*\} (\d+)/m.exec(await world.node(name).runtime.metrics.expose())?.[1] ?? 0);
    world.network.planCall = ({ path }) => (path.includes('accept/offset') ? { fate: 'refused' } : {});
    await world.until(place(pipeline, leader, 'k1'));
    let lagging: string | undefined;
    while (lagging === undefined) {
      await world.advance(50);
      for (const name of namesOf('inventory')) if ((await lagOf(name)) > 0) lagging = name;
    }
    world.node(lagging).pause();
    await world.advance(3_000);
    world.node(lagging).resume();
    world.network.planCall = () => ({});
    expect((await settleAndAudit(pipeline)).violations).toEqual([]);
    await world.advance(2_000);
    expect(await Promise.all(namesOf('inventory').map(lagOf))).toEqual([0, 0]);
  });

  it('sells what an event tells whose stamp is far ahead, and says how long it has been waiting', async () => {
    const pipeline = await startPipeline({ seed: 32 });
    const { world } = pipeline;
    const leader = await pipeline.untilLed();
    world.network.planCall = ({ path }) => (path.includes('accept/offset') ? { fate: 'refused' } : {});
    world.node(leader).stepWallClock(600_000);
    await world.until(place(pipeline, leader, 'k1'));
    await world.advance(5_000);
    const { body } = await world.until(pipeline.call(leader, 'GET', '/stock/apple'));
    expect(body).toMatchObject({ sold: 2, reserved: 0 });
    const texts = await Promise.all(namesOf('inventory').map((name) => world.node(name).runtime.metrics.expose()));
    const seconds = texts.map((text) => Number(/^consumer_lag_seconds\{[^}]*\} ([\d.]+)/m.exec(text)?.[1] ?? 0));
    expect(Math.max(...seconds)).toBeGreaterThan(4);
    expect(Math.max(...seconds)).toBeLessThan(6);
  });
});
