import { describe, expect, test } from 'vitest';
import {
  answer,
  callTcp,
  capture,
  openPlane,
  passTime,
  readAll,
  serveHttp,
  serveLedger,
  serveTcp,
  toEveryPost,
} from '../test-support/index.ts';

describe('a dropped response', () => {
  test('is recorded in full before the proxy resets the caller', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const stop = toEveryPost(plane, { label: 'response-dropped', does: 'lose-response' });
    const port = await plane.edgeTo(callee.port);
    const caller = await callTcp(port);
    caller.socket.write(capture);
    expect(await caller.closed).toBe('reset');
    expect(caller.received()).toHaveLength(0);
    const [dropped] = await plane.recorded(1);
    expect(callee.bodies).toEqual(['money']);
    expect(dropped).toMatchObject({
      outcome: 'dropped',
      faults: ['response-dropped'],
      status: 200,
      idempotencyKey: 'k1',
    });
    expect(dropped?.respondedAt).toBeGreaterThan(dropped?.forwardedAt ?? Number.POSITIVE_INFINITY);
    expect(dropped?.responseBytes).toBeGreaterThan(0);
    stop();
    const again = await callTcp(port);
    again.socket.write(capture);
    await again.until('entry 2');
    const [, second] = await plane.recorded(2);
    expect(second?.requestDigest).toBe(dropped?.requestDigest);
    expect(second?.responseDigest).not.toBe(dropped?.responseDigest);
    expect(dropped?.responseDigest).toMatch(/^[0-9a-f]{16}$/);
  });

  test('can be one without a length, which ends with the connection', async () => {
    const plane = openPlane();
    const callee = await serveTcp((socket) => socket.on('data', () => socket.end('HTTP/1.1 200 OK\r\n\r\nall of it')));
    toEveryPost(plane, { label: 'response-dropped', does: 'lose-response' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    expect(await caller.closed).toBe('reset');
    expect(caller.received()).toHaveLength(0);
    expect(await plane.recorded(1)).toMatchObject([
      { outcome: 'dropped', status: 200, responseDigest: expect.any(String) as string },
    ]);
  });

  test('is not recorded if the callee closed the connection in the middle of its response', async () => {
    const plane = openPlane();
    const callee = await serveTcp((socket) =>
      socket.on('data', () => socket.end('HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf')),
    );
    toEveryPost(plane, { label: 'response-dropped', does: 'lose-response' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    await caller.closed;
    const [record] = await plane.recorded(1);
    expect(record).toMatchObject({ outcome: 'callee-closed' });
    expect(record).not.toHaveProperty('respondedAt');
  });

  test('that is malformed resets the caller, which gets none of its bytes', async () => {
    const plane = openPlane();
    const callee = await serveTcp((socket) =>
      socket.on('data', () => socket.write('HTTP/1.1 200 OK\r\nBroken\r\n\r\n')),
    );
    toEveryPost(plane, { label: 'response-dropped', does: 'lose-response' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    expect(await caller.closed).toBe('reset');
    expect(caller.received()).toHaveLength(0);
  });

  test('is still recorded if the caller has gone before it arrives', async () => {
    const plane = openPlane();
    const arrived = Promise.withResolvers<void>();
    const finish = Promise.withResolvers<void>();
    const callee = await serveHttp(async (message, response) => {
      await readAll(message);
      arrived.resolve();
      await finish.promise;
      answer(response, 'late');
    });
    toEveryPost(plane, { label: 'response-dropped', does: 'lose-response' });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    await arrived.promise;
    caller.socket.destroy();
    await caller.closed;
    finish.resolve();
    expect(await plane.recorded(1)).toMatchObject([
      { outcome: 'caller-closed', status: 200, faults: ['response-dropped'] },
    ]);
  });

  test('that begins after the fault was healed passes', async () => {
    const plane = openPlane();
    const respond = Promise.withResolvers<void>();
    const callee = await serveHttp((_, response) => void respond.promise.then(() => answer(response, 'late')));
    let isHealed = false;
    toEveryPost(plane, { label: 'response-dropped', does: 'lose-response', isHealed: () => isHealed });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    while (callee.connections.length === 0) await passTime(plane, 1);
    isHealed = true;
    respond.resolve();
    await caller.until('late');
    expect((await plane.recorded(1)).find(({ from }) => from === 'caller')).toMatchObject({
      outcome: 'completed',
      faults: [],
    });
  });
});

test('a response that never ends is lost too, and its caller learns that', async () => {
  const plane = openPlane();
  const callee = await serveTcp((socket) =>
    socket.on('data', () => socket.write('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nfirst\r\n')),
  );
  toEveryPost(plane, { label: 'response-dropped', does: 'lose-response' });
  const caller = await callTcp(await plane.edgeTo(callee.port));
  caller.socket.write(capture);
  expect(await caller.closed).toBe('reset');
  expect(caller.received()).toHaveLength(0);
  const [record] = await plane.recorded(1);
  expect(record).toMatchObject({ outcome: 'dropped', status: 200 });
  expect(record).not.toHaveProperty('respondedAt');
});
