import { describe, expect, test } from 'vitest';
import { createRecorder, type Operation } from '../../../core/history/index.ts';
import { requests } from '../../../examples/reference/requests.ts';
import { type FakePipeline, startFakePipeline } from '../../../examples/reference/test-support/index.ts';
import { registry } from '../../registry.ts';
import { runClients } from '../client/index.ts';
import { limit } from '../generator/test-support/generators.ts';
import { type SimulatedCompletion, type Simulation, simulate } from '../generator/test-support/simulate.ts';
import { counter } from './counter.ts';
import type { PlaceOrderValue } from './orders/order-calls.ts';
import { orders } from './orders/orders.ts';
import { hotSkus, stock } from './orders/stock.ts';
import { createRegisters } from './registers.ts';
import { clientOf } from './test-support/index.ts';
import type { Workload } from './workload.ts';

const { workloads } = registry;

/** Completes an operation: orders are confirmed at once, and the result of any other operation is its argument. */
function complete(invocation: { f: string; value: unknown }, latencyMs = 20): SimulatedCompletion {
  if (invocation.f !== 'place-order') return { latencyMs, type: 'ok' };
  const { orderKey, amountCents } = invocation.value as PlaceOrderValue;
  return { latencyMs, type: 'ok', value: { orderId: `id-${orderKey}`, status: 'CONFIRMED', amountCents } };
}

function operationsOf(
  workload: Workload,
  count: number,
  options: Partial<Parameters<typeof simulate>[0]> = {},
): Simulation {
  return simulate({
    generator: limit(count, workload.operations(1)),
    concurrency: 20,
    complete: (invocation) => complete(invocation),
    ...options,
  });
}

const invoked = (history: readonly Operation[], f?: string): Operation[] =>
  history.filter((operation) => operation.type === 'invoke' && (f === undefined || operation.f === f));

const placed = (history: readonly Operation[]): PlaceOrderValue[] =>
  invoked(history, 'place-order').map(({ value }) => value as PlaceOrderValue);

test('counter only adds positive amounts, so that additions that happen twice cannot cancel', () => {
  const amounts = invoked(operationsOf(counter, 200).history, 'add').map(({ value }) => value);
  expect(new Set(amounts)).toEqual(new Set([1, 2, 3, 4, 5]));
});

describe('every workload', () => {
  test.each(workloads.map((workload) => [workload.name, workload] as const))(
    '%s has its default rate, or the rate that is set',
    (_, workload) => {
      const rateOf = (rate?: number): number => {
        const { generator, concurrency } = workload.load({ seed: 5, timeMs: 60_000, rate });
        return (
          invoked(simulate({ generator, concurrency, complete: (invocation) => complete(invocation) }).history).length /
          60
        );
      };
      expect(rateOf() / workload.defaults.ratePerSecond).toBeCloseTo(1, 0);
      expect(rateOf(7) / 7).toBeCloseTo(1, 0);
    },
  );

  test.each(workloads.map((workload) => [workload.name, workload] as const))(
    '%s is the same for the same seed, and different for another',
    (_, workload) => {
      const history = (seed: number): readonly Operation[] =>
        simulate({ ...workload.load({ seed, timeMs: 5000 }), complete: (invocation) => complete(invocation) }).history;
      expect(history(1)).toEqual(history(1));
      expect(history(1)).not.toEqual(history(2));
    },
  );

  test.each(workloads.map((workload) => [workload.name, workload] as const))(
    '%s begins no operation after its time, in open and closed loops',
    (_, workload) => {
      for (const arrivals of ['poisson', 'paced', 'closed'] as const) {
        const load = workload.load({ seed: 1, timeMs: 500, arrivals, concurrency: 5 });
        const times = invoked(simulate({ ...load, complete: (invocation) => complete(invocation) }).history).map(
          ({ time }) => time / 1e6,
        );
        expect(times.length).toBeGreaterThan(5);
        expect(Math.max(...times)).toBeLessThan(500);
      }
    },
  );

  test('names are unique and descriptions are sentences', () => {
    expect(new Set(workloads.map(({ name }) => name)).size).toBe(workloads.length);
    for (const { description } of workloads) expect(description).toMatch(/^[A-Z].*\.$/);
  });
});

/** The first placement under each key. */
function firstPlaced(history: readonly Operation[]): PlaceOrderValue[] {
  const seen = new Set<string>();
  return placed(history).filter(({ orderKey }) => !seen.has(orderKey) && seen.add(orderKey));
}

describe('orders', () => {
  const { history } = operationsOf(orders, 3000);

  test('places, reads and cancels in the documented shares', () => {
    const share = (f: string): number => invoked(history, f).length / 3000;
    expect(share('place-order')).toBeCloseTo(0.6, 1);
    expect(share('read-order')).toBeCloseTo(0.3, 1);
    expect(share('cancel-order')).toBeCloseTo(0.1, 1);
    const waits = placed(history).filter(({ wait }) => wait === 'terminal').length;
    expect(waits / placed(history).length).toBeCloseTo(0.25, 1);
  });

  test('orders tiny, usual and odd amounts, and the same thing twice on purpose', () => {
    const values = firstPlaced(history);
    const amounts = values.map(({ amountCents }) => amountCents);
    expect(Math.min(...amounts)).toBe(1);
    expect(Math.max(...amounts)).toBeLessThanOrEqual(2 ** 19);
    expect(new Set(amounts).size / amounts.length).toBeGreaterThan(0.5);
    const contents = values.map(({ customer, amountCents, items }) => JSON.stringify({ customer, amountCents, items }));
    expect(contents.filter((one, at) => one === contents[at - 1]).length).toBeGreaterThan(20);
  });

  test('asks for more than a target declines, and buys what is scarce, if the target says so', () => {
    const target = { orders: { declinesAboveCents: 1000, scarceSkus: ['rare-1', 'rare-2'] } };
    const values = firstPlaced(
      simulate({ generator: limit(3000, orders.operations(1, '', target)), concurrency: 20, complete }).history,
    );
    const amounts = values.map(({ amountCents }) => amountCents);
    for (const amount of [1000, 1001]) expect(amounts).toContain(amount);
    expect(amounts.some((amount) => (amount | 0) < 0)).toBe(true);
    expect(amounts.some((amount) => amount > 2 ** 32 && (amount | 0) <= 1000)).toBe(true);
    const sold = values.flatMap(({ items }) =>
      items.filter(({ sku }) => sku === 'rare-1').map(({ quantity }) => quantity),
    );
    expect(sold.reduce((sum, quantity) => sum + quantity, 0)).toBeGreaterThan(200);
  });

  test('tries again with the same key when no answer came, sometimes with one detail changed', () => {
    const silent = operationsOf(orders, 3000, { complete: () => ({ latencyMs: 3, type: 'info' }) }).history;
    const first = new Map(firstPlaced(silent).map((value) => [value.orderKey, value]));
    const seen = new Set<string>();
    const again = placed(silent).filter(({ orderKey }) => seen.has(orderKey) || !seen.add(orderKey));
    expect(again.length / placed(silent).length).toBeGreaterThan(0.25);
    const isSame = (value: PlaceOrderValue): boolean =>
      JSON.stringify(value) === JSON.stringify(first.get(value.orderKey));
    const changed = again.filter((value) => !isSame(value)).length / again.length;
    expect(changed).toBeGreaterThan(0.08);
    expect(changed).toBeLessThan(0.4);
  });

  test('changes each detail of a repeated order in 40 seconds without faults, whatever the seed', () => {
    for (let seed = 1; seed <= 60; seed++) {
      const { history } = simulate({ generator: limit(1200, orders.operations(seed)), concurrency: 20, complete });
      const first = new Map(firstPlaced(history).map((value) => [value.orderKey, value]));
      const changed = (['amountCents', 'customer', 'items'] as const).filter((detail) =>
        placed(history).some(
          (value) => JSON.stringify(value[detail]) !== JSON.stringify(first.get(value.orderKey)?.[detail]),
        ),
      );
      expect(changed, `seed ${seed}`).toHaveLength(3);
    }
  });

  test('lists each SKU only once in an order, and uses the whole catalogue', () => {
    const skus = new Set<string>();
    for (const { items } of placed(history)) {
      expect(new Set(items.map(({ sku }) => sku)).size).toBe(items.length);
      for (const { sku } of items) skus.add(sku);
    }
    expect(skus).toEqual(new Set(Array.from({ length: 50 }, (_, n) => `sku-${n + 1}`)));
  });

  test('reads and cancels only orders that a response has confirmed, and some of them long after', () => {
    const known = new Map<string, number>();
    const cancelled = new Map<string, number>();
    for (const { f, type, key = '', value, index } of history) {
      const { orderId } = (value ?? {}) as { orderId: string };
      if (f === 'place-order' && type === 'ok' && !known.has(orderId)) known.set(orderId, index);
      if (f === 'read-order' && type === 'invoke') expect(known.has(key)).toBe(true);
      if (f === 'cancel-order' && type === 'invoke') {
        expect(orderId).toBe(key);
        cancelled.set(key, index - (known.get(key) ?? Number.NaN));
      }
    }
    expect(cancelled.size).toBeGreaterThan(200);
    expect(Math.max(...cancelled.values())).toBeGreaterThan(1000);
  });

  test('reads many orders both before and after they are cancelled, because a stale read shows there', () => {
    const cancelledAt = new Map(invoked(history, 'cancel-order').map(({ key, index }) => [key, index]));
    const reads = invoked(history, 'read-order');
    const readWhen = (when: (read: number, cancel: number) => boolean): Set<string | undefined> =>
      new Set(reads.filter(({ key, index }) => when(index, cancelledAt.get(key) ?? Number.NaN)).map(({ key }) => key));
    const before = readWhen((read, cancel) => read < cancel);
    const both = [...readWhen((read, cancel) => read > cancel)].filter((key) => before.has(key));
    expect(both.length / cancelledAt.size).toBeGreaterThan(0.08);
  });

  test('places the same new orders whatever the responses are', () => {
    const failing = operationsOf(orders, 3000, { complete: () => ({ latencyMs: 3, type: 'fail' }) }).history;
    const values = firstPlaced(history);
    expect(placed(failing)).toHaveLength(3000);
    expect(firstPlaced(failing).slice(0, values.length)).toEqual(values);
  });

  test('does not cancel rejected orders', () => {
    const rejected = operationsOf(orders, 500, {
      complete: (invocation) => {
        const completion = complete(invocation);
        return { ...completion, value: { ...(completion.value as object), status: 'REJECTED' } };
      },
    }).history;
    expect(invoked(rejected, 'cancel-order')).toEqual([]);
    expect(invoked(rejected, 'read-order').length).toBeGreaterThan(50);
  });
});

describe('registers', () => {
  test('mixes reads, writes and compare-and-sets on five keys', () => {
    const { history } = operationsOf(createRegisters(), 2000);
    const share = (f: string): number => invoked(history, f).length / 2000;
    expect(share('read')).toBeCloseTo(0.5, 1);
    expect(share('write')).toBeCloseTo(0.25, 1);
    expect(share('cas')).toBeCloseTo(0.25, 1);
    expect(new Set(history.map(({ key }) => key))).toEqual(new Set(['r-1', 'r-2', 'r-3', 'r-4', 'r-5']));
    for (const { value } of invoked(history, 'cas')) expect(value).toEqual([expect.any(Number), expect.any(Number)]);
  });

  test('with unique writes, writes no value twice, and a cas expects only values that earlier operations read or wrote', () => {
    const { history } = operationsOf(createRegisters({ uniqueWrites: true, keyCount: 2 }), 1000);
    const written = invoked(history).flatMap(({ f, value }) =>
      f === 'read' ? [] : [f === 'cas' ? (value as [unknown, unknown])[1] : value],
    );
    expect(new Set(written).size).toBe(written.length);
    const seen = new Set<unknown>([null]);
    for (const { type, f, value } of history) {
      const after = f === 'cas' ? (value as [unknown, unknown])[1] : value;
      if (type === 'invoke' && f === 'cas') expect(seen).toContain((value as [unknown, unknown])[0]);
      if (type === 'ok') seen.add(after);
    }
  });
});

describe('stock', () => {
  test('orders more of the hot SKUs than there are, and reads their stock', () => {
    const { history } = operationsOf(stock, 1500);
    const wanted = new Map<string, number>();
    for (const { items, wait } of placed(history)) {
      expect(wait).toBe('terminal');
      for (const { sku, quantity } of items) wanted.set(sku, (wanted.get(sku) ?? 0) + quantity);
    }
    expect([...wanted.keys()].sort()).toEqual(hotSkus);
    for (const quantity of wanted.values()) expect(quantity).toBeGreaterThan(200);
    expect(new Set(invoked(history, 'read-stock').map(({ key }) => key))).toEqual(new Set(hotSkus));
    const keys = placed(history).map(({ orderKey }) => orderKey);
    expect(new Set(keys).size).toBe(keys.length);
  });
});

describe('over real HTTP', () => {
  async function drive(workload: Workload, pipeline: FakePipeline, operations: number): Promise<readonly Operation[]> {
    const began = process.hrtime.bigint();
    const now = (): number => Number(process.hrtime.bigint() - began);
    const recorder = createRecorder({ now });
    try {
      await runClients({
        ...workload.load({ seed: 3, timeMs: 30_000, arrivals: 'closed', opDeadlineMs: 2000, concurrency: 4 }),
        generator: limit(operations, workload.operations(3)),
        client: clientOf(workload, pipeline.endpoints, requests),
        recorder,
        now,
        signal: new AbortController().signal,
      });
    } finally {
      await pipeline.close();
    }
    return recorder.operations;
  }

  test('orders are placed, read and cancelled as the API describes', async () => {
    const pipeline = await startFakePipeline();
    const history = await drive(orders, pipeline, 200);
    expect(history).toHaveLength(400);
    expect(history.filter(({ type }) => type !== 'invoke' && type !== 'ok')).toEqual([]);
    expect(new Set(history.flatMap(({ node }) => node ?? []))).toEqual(new Set(['order-1', 'order-2', 'order-3']));
    expect(pipeline.orders.size).toBe(firstPlaced(history).length);
    for (const { key, type, f, value } of history) {
      if (f !== 'place-order' || type !== 'ok') continue;
      expect(value).toMatchObject({
        orderId: `id-of-${key}`,
        status: 'CONFIRMED',
        amountCents: pipeline.orders.get(`id-of-${key}`)?.['amountCents'],
      });
    }
    expect(pipeline.paths.filter((path) => path === 'POST /orders?wait=terminal').length).toBeGreaterThan(10);
    expect(
      pipeline.paths.filter((path) => /^POST \/orders\/id-of-order-3-\d+\/cancel$/.test(path)).length,
    ).toBeGreaterThan(5);
  });

  test('registers are read, written and compared as the API describes', async () => {
    const history = await drive(createRegisters(), await startFakePipeline(), 300);
    const completions = history.filter(({ type }) => type !== 'invoke');
    const kinds = new Set(completions.map(({ f, type, error }) => `${f} ${type} ${error?.code ?? ''}`.trim()));
    expect(kinds).toEqual(new Set(['read ok', 'write ok', 'cas ok', 'cas fail cas-mismatch']));
    for (const { type, f, value } of completions) {
      if (f === 'read') expect([null, 0, 1, 2, 3, 4]).toContain(value);
      if (f === 'cas') expect(value, `${f} ${type}`).toEqual([expect.any(Number), expect.any(Number)]);
    }
  });

  test('stock is ordered and read as the API describes', async () => {
    const history = await drive(stock, await startFakePipeline(), 50);
    expect(history.filter(({ type }) => type !== 'invoke' && type !== 'ok')).toEqual([]);
    const read = history.find(({ f, type }) => f === 'read-stock' && type === 'ok');
    expect(read?.value).toEqual({ sku: read?.key, initial: 200, available: 200, reserved: 0, sold: 0 });
  });

  test.each([
    ['cut-off JSON', '{"orderId":"a","value":'],
    ['a response of another form', '{"id":7}'],
    ['an order in a status that does not exist', '{"orderId":"a","status":"LOST","amountCents":1}'],
  ])('%s makes the outcome of placements and writes unknown, and reads fail', async (_, text) => {
    const invalidResponses = (): Promise<FakePipeline> =>
      startFakePipeline((_request, response) => {
        response.writeHead(200, { 'content-type': 'application/json' }).end(text);
        return true;
      });
    const outcomes = (history: readonly Operation[], f: string): Set<string> =>
      new Set(
        history.filter((o) => o.f === f && o.type !== 'invoke').map(({ type, error }) => `${type} ${error?.code}`),
      );
    expect(outcomes(await drive(orders, await invalidResponses(), 30), 'place-order')).toEqual(
      new Set(['info unexpected-response']),
    );
    const registers = await drive(createRegisters(), await invalidResponses(), 30);
    expect(outcomes(registers, 'read')).toEqual(new Set(['fail unexpected-response']));
    expect(outcomes(registers, 'write')).toEqual(new Set(['info unexpected-response']));
    expect(outcomes(registers, 'cas')).toEqual(new Set(['info unexpected-response']));
    expect(outcomes(await drive(stock, await invalidResponses(), 30), 'read-stock')).toEqual(
      new Set(['fail unexpected-response']),
    );
  });

  test('a response lost after the effect makes the outcome of an order unknown, because the order may exist', async () => {
    const lossy = await startFakePipeline((request) => {
      if (request.method === 'GET') return false;
      request.socket.resetAndDestroy();
      return true;
    });
    const history = await drive(orders, lossy, 30);
    const outcomes = history.filter(({ type }) => type !== 'invoke').map(({ type, error }) => `${type} ${error?.code}`);
    expect(new Set(outcomes)).toEqual(new Set(['info connection-lost']));
    expect(lossy.orders.size).toBe(firstPlaced(history).length);
  });
});
