/** The action `capture`, from which a race gets the two clicks of a double click. */
import { status } from '@grpc/grpc-js';
import { describe, expect, test } from 'vitest';
import type { Deliver, InjectedResponse } from '../core/contracts/links.ts';
import {
  answer,
  callTcp,
  deadPort,
  openPlane,
  passTime,
  readAll,
  capture as request,
  serveHttp,
  serveLedger,
  toEveryPost,
} from './protocols/http1/link/test-support/index.ts';
import { http2 } from './protocols/http2/index.ts';
import { connectPayments, servePayments } from './protocols/http2/test-support/payments.ts';

/** Captures every POST. `copies` gets two for each. */
function capturing(plane = openPlane(), response?: InjectedResponse) {
  const copies: Deliver[] = [];
  const take = (two: readonly Deliver[]): void => void copies.push(...two);
  const stop = toEveryPost(plane, { label: 'duplicated', does: 'capture', take, ...(response && { response }) });
  return { plane, copies, stop };
}

describe('a captured request of HTTP/1', () => {
  async function captured(port: number, bytes = request) {
    const { plane, copies } = capturing();
    const caller = await callTcp(await plane.edgeTo(port));
    caller.socket.write(bytes);
    await plane.recorded(1);
    return { plane, copies, caller };
  }
  const post = (path: string, body: string): string =>
    `POST ${path} HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`;

  test('resets its caller, and reaches the callee only as the copies that are sent, each with a record', async () => {
    const callee = await serveLedger();
    const { plane, copies, caller } = await captured(callee.port);
    expect([await caller.closed, caller.received().length, copies.length]).toEqual(['reset', 0, 2]);
    expect(callee.bodies).toEqual([]);
    expect(await copies[1]?.()).toMatchObject({ status: 200, outcome: 'completed' });
    expect(callee.bodies).toEqual(['money']);
    expect((await copies[0]?.())?.beginning).toMatch(/^HTTP\/1.1 200 OK\r\n.*\r\n\r\nentry 2$/s);
    expect(callee.bodies).toEqual(['money', 'money']);
    const [original, ...sent] = await plane.recorded(3);
    expect(original).toMatchObject({ faults: ['duplicated'] });
    expect(original).not.toHaveProperty('forwardedAt');
    const copy = { faults: ['duplicated', 'copy'], status: 200, idempotencyKey: 'k1' };
    expect(sent).toMatchObject([copy, copy]);
    expect(sent[1]?.receivedAt).toBeGreaterThanOrEqual(sent[0]?.endedAt as number);
  });

  test('gives its caller the injected response, once its body has arrived in full', async () => {
    const callee = await serveLedger();
    const { plane, copies } = capturing(openPlane(), { status: 202, headers: {}, body: 'taken' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('POST /hook HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nmon\r\n');
    await passTime(plane, 2);
    expect([caller.received().length, copies]).toEqual([0, []]);
    caller.socket.write('2\r\ney\r\n0\r\n\r\n');
    await caller.until('taken');
    expect(caller.received().toString()).toMatch(/^HTTP\/1.1 202/);
    await expect.poll(() => copies.length).toBe(2);
    expect(callee.bodies).toEqual([]);
    await Promise.all(copies.map((send) => send()));
    expect(callee.bodies).toEqual(['money', 'money']);
  });

  test('tells only the beginning of a long response', async () => {
    const callee = await serveHttp((_, response) => answer(response, 'x'.repeat(200_000)));
    const { copies } = await captured(callee.port);
    const delivered = await copies[0]?.();
    expect([delivered?.outcome, delivered?.beginning?.length]).toEqual(['completed', 8192]);
  });

  test('tells what GraphQL has answered to each copy', async () => {
    const bodies = [{ data: { pay: { __typename: 'Order' } } }, { data: null, errors: [{}] }];
    const callee = await serveHttp((message, response) => {
      void readAll(message).then(() => answer(response, JSON.stringify(bodies.shift())));
    });
    const { copies } = await captured(callee.port, post('/graphql', JSON.stringify({ query: 'mutation Pay { pay }' })));
    expect([(await copies[0]?.())?.answer, (await copies[1]?.())?.answer]).toEqual([
      { outcome: 'ok', result: 'Order' },
      { outcome: 'no answer', error: '{}' },
    ]);
  });

  test('tells that the callee has refused a copy', async () => {
    const { copies } = await captured(await deadPort());
    expect(await copies[0]?.()).toMatchObject({ outcome: 'callee-refused' });
  });

  test('has no copies if it is too large to keep', async () => {
    const callee = await serveLedger();
    const { copies, caller } = await captured(callee.port, post('/upload', 'x'.repeat(1024 * 1024 + 1)));
    expect([await caller.closed, copies, callee.bodies]).toEqual(['reset', [], []]);
  });

  test('has no copies if its caller leaves in the middle of it', async () => {
    const { plane, copies } = capturing();
    (await callTcp(await plane.edgeTo((await serveLedger()).port))).socket.end(request.slice(0, -2));
    await plane.recorded(1);
    expect(copies).toEqual([]);
  });
});

describe('a captured call of gRPC', () => {
  async function connected() {
    const [plane, service] = [openPlane({ protocol: http2 }), await servePayments()];
    return { plane, service, client: connectPayments(await plane.edgeTo(service.port)) };
  }

  test('fails for its caller, and reaches the callee only as the copies that are sent, each with a record', async () => {
    const { plane, service, client } = await connected();
    // The headers of a second call refer to those of the first, which a new connection has not seen.
    await client.pay({ order: 0 }, { 'idempotency-key': 'k1' });
    const { copies, stop } = capturing(plane);
    const payment = { order: 1, note: 'n'.repeat(40_000) };
    await expect(client.pay(payment, { 'idempotency-key': 'k1' })).rejects.toMatchObject({ code: status.UNAVAILABLE });
    stop();
    expect([copies.length, service.payments]).toEqual([2, [{ order: 0 }]]);
    for (const send of copies) expect(await send()).toMatchObject({ status: 200, outcome: 'completed' });
    expect(service.payments).toEqual([{ order: 0 }, payment, payment]);
    const [, original, ...sent] = await plane.recorded(4);
    expect(original).not.toHaveProperty('forwardedAt');
    const copy = { name: 'shop.Payments/Pay', faults: ['duplicated', 'copy'], idempotencyKey: 'k1' };
    expect(sent).toMatchObject([copy, copy]);
    expect(await client.pay({ order: 2 })).toEqual({ order: 2 });
  });

  test('tells that the service has refused a copy', async () => {
    const { plane, client } = await connected();
    const { copies } = capturing(plane);
    await expect(client.pay({ order: 1, refuseWith: status.ALREADY_EXISTS })).rejects.toThrow();
    expect(await Promise.all(copies.map((send) => send()))).toMatchObject([{ status: 409 }, { status: 409 }]);
  });

  test('has no copies, and leaves no caller waiting, if it is larger than a window', async () => {
    const { plane, service, client } = await connected();
    const { copies } = capturing(plane);
    await expect(client.pay({ order: 1, note: 'n'.repeat(100_000) })).rejects.toMatchObject({
      code: status.UNAVAILABLE,
    });
    expect([copies, service.payments]).toEqual([[], []]);
  });
});
