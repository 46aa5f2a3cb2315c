import { request } from 'undici';
import { describe, expect, test } from 'vitest';
import { callTcp, capture, openPlane, passTime, serveLedger, toEveryPost } from '../test-support/index.ts';

describe('an injected response', () => {
  test('comes from the proxy without the callee, and the connection stays open', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    toEveryPost(plane, {
      label: 'injected',
      does: 'answer',
      response: { status: 503, headers: { 'retry-after': '1' }, body: 'come back later' },
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(`${capture}GET /read HTTP/1.1\r\nHost: a\r\n\r\n`);
    await caller.until('entry 1');
    expect(caller.received().toString()).toMatch(
      /^HTTP\/1\.1 503 Service Unavailable\r\nretry-after: 1\r\ncontent-length: 15\r\n\r\ncome back laterHTTP\/1\.1 200 OK/,
    );
    expect(callee.bodies).toEqual(['']);
    const [record] = await plane.recorded(2);
    expect(record).toMatchObject({ outcome: 'completed', status: 503, faults: ['injected'], responseBytes: 0 });
    for (const name of ['forwardedAt', 'respondedAt', 'responseDigest']) expect(record).not.toHaveProperty(name);
  });

  test('without a body has no length either', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    toEveryPost(plane, { label: 'injected', does: 'answer', response: { status: 204, headers: {}, body: '' } });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(`${capture}GET /read HTTP/1.1\r\nHost: a\r\n\r\n`);
    await caller.until('entry 1');
    expect(caller.received().toString()).toMatch(/^HTTP\/1\.1 204 No Content\r\n\r\nHTTP\/1\.1 200 OK/);
  });

  test('is sent only after the whole request has arrived, so that the caller can finish sending', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const decided = Promise.withResolvers<void>();
    plane.plane.addRule({
      id: 'fault',
      decide: () => {
        decided.resolve();
        return { label: 'injected', does: 'answer', response: { status: 429, headers: {}, body: '' } };
      },
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture.slice(0, -1));
    await decided.promise;
    for (let turn = 0; turn < 20; turn += 1) await new Promise((resolve) => setImmediate(resolve));
    expect(caller.received()).toHaveLength(0);
    caller.socket.write('y');
    await caller.until('429 Too Many Requests');
    expect(await plane.recorded(1)).toMatchObject([{ status: 429, requestDigest: expect.any(String) as string }]);
  });

  test("keeps the caller's connection usable even if the callee has closed its own", async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    toEveryPost(plane, {
      label: 'injected',
      does: 'answer',
      response: { status: 503, headers: {}, body: '' },
      afterMs: 50,
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    while (callee.connections.length === 0) await new Promise((resolve) => setImmediate(resolve));
    callee.connections[0]?.destroy();
    await caller.until('503');
    caller.socket.write('GET /read HTTP/1.1\r\nHost: a\r\n\r\n');
    await caller.until('entry 1');
  });

  test('works for a request of any size, because the proxy keeps none of its bytes', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    toEveryPost(plane, { label: 'injected', does: 'answer', response: { status: 503, headers: {}, body: '' } });
    const port = await plane.edgeTo(callee.port);
    const { statusCode } = await request(`http://127.0.0.1:${port}/`, {
      method: 'POST',
      body: Buffer.alloc(40 * 1024 * 1024),
    });
    expect(statusCode).toBe(503);
  });

  test('is not recorded if the request never arrived in full', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    toEveryPost(plane, { label: 'injected', does: 'answer', response: { status: 503, headers: {}, body: '' } });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture.slice(0, -1));
    await passTime(plane);
    caller.socket.destroy();
    const records = await plane.recorded(11);
    expect(records.at(-1)).toMatchObject({ outcome: 'caller-closed', faults: ['injected'] });
    expect(records.at(-1)).not.toHaveProperty('status');
  });

  test('is not recorded if the caller has gone before it was sent', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    toEveryPost(plane, {
      label: 'injected',
      does: 'answer',
      response: { status: 503, headers: {}, body: '' },
      afterMs: 600_000,
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    caller.socket.destroy();
    const [record] = await plane.recorded(1);
    expect(record).toMatchObject({ outcome: 'caller-closed' });
    expect(record).not.toHaveProperty('status');
  });
});
