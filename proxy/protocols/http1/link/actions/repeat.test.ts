import { describe, expect, test } from 'vitest';
import {
  answer,
  callTcp,
  capture,
  deadPort,
  openPlane,
  passTime,
  readAll,
  serveHttp,
  serveLedger,
  serveTcp,
  toEveryPost,
} from '../test-support/index.ts';

describe('a duplicated request', () => {
  test('is delivered again after its response, over a new connection, and the caller gets only the first response', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    toEveryPost(plane, { label: 'duplicated', does: 'repeat', when: 'afterwards' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    const [first, second] = await plane.recorded(2);
    expect(callee.bodies).toEqual(['money', 'money']);
    expect(callee.connections).toHaveLength(2);
    expect(caller.received().toString()).toContain('entry 1');
    expect(caller.received().toString()).not.toContain('entry 2');
    expect(first).toMatchObject({ outcome: 'completed', faults: ['duplicated'], status: 200 });
    expect(second).toMatchObject({
      outcome: 'completed',
      faults: ['duplicated', 'copy'],
      status: 200,
      idempotencyKey: 'k1',
      attempt: 1,
    });
    expect(second?.requestDigest).toBe(first?.requestDigest);
    expect(second?.forwardedAt).toBeGreaterThan(first?.respondedAt ?? Number.POSITIVE_INFINITY);
    expect(second?.receivedAt).toBeGreaterThanOrEqual(first?.endedAt ?? Number.POSITIVE_INFINITY);
  });

  test('can be delivered again while the first delivery is in progress', async () => {
    const plane = openPlane();
    const bothThere = Promise.withResolvers<void>();
    let arrived = 0;
    const callee = await serveHttp(async (message, response) => {
      await readAll(message);
      arrived += 1;
      if (arrived === 2) bothThere.resolve();
      await bothThere.promise;
      answer(response, 'done');
    });
    toEveryPost(plane, { label: 'duplicated', does: 'repeat', when: 'meanwhile' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    await caller.until('done');
    expect(await plane.recorded(2)).toMatchObject([{ status: 200 }, { status: 200 }]);
    expect(arrived).toBe(2);
  });

  test('can have another body the second time, whether the first had a length or chunks', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    toEveryPost(plane, {
      label: 'mutated',
      does: 'repeat-changed',
      change: (body) => Buffer.from(`${body.toString()} and more`),
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    await plane.recorded(2);
    caller.socket.write(
      'POST /c HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\nIdempotency-Key: k2\r\n\r\n3\r\nmon\r\n2\r\ney\r\n0\r\n\r\n',
    );
    const records = await plane.recorded(4);
    expect(callee.bodies).toEqual(['money', 'money and more', 'money', 'money and more']);
    expect(records[1]?.requestDigest).not.toBe(records[0]?.requestDigest);
    expect(records[3]).toMatchObject({ idempotencyKey: 'k2', requestDigest: records[1]?.requestDigest ?? '' });
  });

  test('is not delivered with another body if the callee refused the first delivery, or if the fault gives no other body', async () => {
    const plane = openPlane();
    let status = 503;
    const bodies: string[] = [];
    const callee = await serveHttp(async (message, response) => {
      bodies.push((await readAll(message)).toString());
      response.writeHead(status, { 'content-length': 0 }).end();
    });
    const mutateBody = (body: Buffer): Buffer | undefined =>
      body.toString() === 'money' ? Buffer.from('more money') : undefined;
    const stop = toEveryPost(plane, { label: 'mutated', does: 'repeat-changed', change: mutateBody });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    await plane.recorded(1);
    status = 200;
    caller.socket.write(capture.replace('money', 'other'));
    await plane.recorded(2);
    stop();
    caller.socket.write('GET /read HTTP/1.1\r\nHost: a\r\n\r\n');
    await plane.recorded(3);
    expect(bodies).toEqual(['money', 'other', '']);
    stop();
  });

  test('is delivered again even if its caller has gone and the callee never responded', async () => {
    const plane = openPlane();
    const arrived = Promise.withResolvers<void>();
    const callee = await serveTcp((socket) =>
      socket.on('data', () => {
        if (callee.connections.length === 1) arrived.resolve();
        else socket.write('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n');
      }),
    );
    toEveryPost(plane, { label: 'duplicated', does: 'repeat', when: 'afterwards' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    await arrived.promise;
    caller.socket.destroy();
    await caller.closed;
    callee.connections[0]?.destroy();
    expect(await plane.recorded(2)).toMatchObject([
      { outcome: 'caller-closed' },
      { outcome: 'completed', faults: ['duplicated', 'copy'] },
    ]);
  });

  test('is not delivered again if the first delivery failed to connect', async () => {
    const plane = openPlane();
    toEveryPost(plane, { label: 'duplicated', does: 'repeat', when: 'afterwards' });
    const caller = await callTcp(await plane.edgeTo(await deadPort()));
    caller.socket.write(capture);
    await caller.closed;
    expect(await plane.recorded(1)).toMatchObject([{ outcome: 'callee-refused', faults: ['duplicated'] }]);
  });

  test('is not delivered again once the proxies are being closed', async () => {
    const plane = openPlane();
    const arrived = Promise.withResolvers<void>();
    const callee = await serveTcp((socket) => socket.on('data', () => arrived.resolve()));
    toEveryPost(plane, { label: 'duplicated', does: 'repeat', when: 'afterwards' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    await arrived.promise;
    await plane.plane.close();
    await passTime(openPlane());
    expect(plane.records).toMatchObject([{ outcome: 'dropped', faults: ['duplicated'] }]);
    expect(callee.connections).toHaveLength(1);
  });

  test('ends when the proxies are closed, and is recorded with what has happened so far', async () => {
    const plane = openPlane();
    const again = Promise.withResolvers<void>();
    const callee = await serveTcp((socket) =>
      socket.on('data', () => {
        if (callee.connections.length === 1) socket.write('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n');
        else again.resolve();
      }),
    );
    toEveryPost(plane, { label: 'duplicated', does: 'repeat', when: 'afterwards' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    await again.promise;
    await plane.plane.close();
    expect(await plane.recorded(2)).toMatchObject([
      { outcome: 'completed' },
      { outcome: 'dropped', faults: ['duplicated', 'copy'] },
    ]);
  });
});
