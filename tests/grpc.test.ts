/** A gRPC service and its client, with a proxy between them that can hit single calls. */
import { once } from 'node:events';
import { status } from '@grpc/grpc-js';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { TrafficRecord } from '../core/evidence/index.ts';
import { createProxyPlane, type FaultAction, type ProxyPlane } from '../proxy/index.ts';
import { http2 } from '../proxy/protocols/http2/index.ts';
import {
  connectPayments,
  type PaymentsClient,
  type PaymentsService,
  servePayments,
} from '../proxy/protocols/http2/test-support/payments.ts';

const forEver = new Promise<void>(() => undefined);

describe('a gRPC service behind a proxy', () => {
  let plane: ProxyPlane;
  let records: TrafficRecord[];
  let service: PaymentsService;
  let client: PaymentsClient;

  beforeEach(async () => {
    records = [];
    plane = createProxyPlane({
      protocol: http2,
      now: () => Math.round(performance.now() * 1e6),
      onRecord: (record) => records.push(record),
    });
    onTestFinished(() => plane.close());
    service = await servePayments();
    const link = await plane.openEdge({ from: 'shop', to: 'payments' }, { host: '127.0.0.1', port: service.port });
    client = connectPayments(link.port);
  });

  /** Hits the next call of this method. */
  const hitNext = (method: string, action: FaultAction): void => {
    const remove = plane.addRule({
      id: action.label,
      decide: ({ path }) => {
        if (path !== `/shop.Payments/${method}`) return undefined;
        remove();
        return action;
      },
    });
  };

  it('answers late when a fault delays the call', async () => {
    await client.pay({ order: 1 });
    hitNext('Pay', { label: 'late', does: 'delay', requestMs: 200, responseMs: 100, until: forEver });
    const beganAt = performance.now();
    await client.pay({ order: 2 });
    expect(performance.now() - beganAt).toBeGreaterThan(290);
    expect(records.map(({ faults }) => faults)).toEqual([[], ['late']]);
  });

  it('is cut off while a stream is open, and gets late what was sent meanwhile', async () => {
    const stream = client.follow();
    const echoes: number[] = [];
    stream.on('data', ({ order }: { readonly order: number }) => echoes.push(order));
    stream.write({ order: 1 });
    await once(stream, 'data');

    const cut = plane.cut(() => ['request', 'response']);
    stream.write({ order: 2 });
    // Calls that don't pass through the proxy show that the service works, and that time has passed for it.
    const direct = connectPayments(service.port);
    for (let order = 10; order < 20; order += 1) await direct.pay({ order });
    expect(echoes).toEqual([1]);

    expect(cut.heal()).toBe(1);
    await once(stream, 'data');
    expect(echoes).toEqual([1, 2]);
    stream.end();
    await once(stream, 'status');
    expect(records).toMatchObject([{ path: '/shop.Payments/Follow', status: 200, outcome: 'completed' }]);
  });

  it('has done the work although the client got an error, when a response is lost', async () => {
    hitNext('Pay', { label: 'response-dropped', does: 'lose-response' });
    await expect(client.pay({ order: 1 })).rejects.toMatchObject({ code: status.UNAVAILABLE });
    expect(service.payments).toEqual([{ order: 1 }]);
    expect(records).toMatchObject([{ status: 200, outcome: 'dropped', faults: ['response-dropped'] }]);

    await client.pay({ order: 2 });
    expect(service.payments).toEqual([{ order: 1 }, { order: 2 }]);
  });

  it('serves many calls and streams at once', async () => {
    const note = 'n'.repeat(5000);
    const list = async (order: number): Promise<void> => {
      let received = 0;
      for await (const payment of client.list({ order, note })) {
        expect(payment).toEqual({ order, note });
        received += 1;
      }
      expect(received).toBe(order);
    };
    const orders = Array.from({ length: 50 }, (_, index) => index + 1);
    await Promise.all(orders.flatMap((order) => [client.pay({ order, note }), list(order)]));
    expect(records).toHaveLength(100);
    for (const record of records) expect(record).toMatchObject({ status: 200, outcome: 'completed' });
  });
});
