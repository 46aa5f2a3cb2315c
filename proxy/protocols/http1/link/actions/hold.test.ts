import { once } from 'node:events';
import http from 'node:http';
import { request } from 'undici';
import { describe, expect, test } from 'vitest';
import type { RequestView } from '../../../../../core/contracts/links.ts';
import {
  answer,
  callTcp,
  deadPort,
  openPlane,
  passTime,
  readAll,
  serveHttp,
  serveLedger,
  serveTcp,
  type TestPlane,
} from '../test-support/index.ts';

const write = 'PUT /registers/a HTTP/1.1\r\nHost: a\r\nX-Fencing-Token: 7\r\nContent-Length: 5\r\n\r\nstale';

/** Holds every PUT request. `held` resolves at the first one, and `release` lets all of them continue. */
function holdWrites({ plane }: TestPlane): { readonly held: Promise<RequestView>; release(): void } {
  const held = Promise.withResolvers<RequestView>();
  const released = Promise.withResolvers<void>();
  plane.addRule({
    id: 'hold',
    decide: (view) => {
      if (view.method !== 'PUT') return undefined;
      held.resolve(view);
      return { label: 'held', does: 'hold', until: released.promise };
    },
  });
  return { held: held.promise, release: () => released.resolve() };
}

describe('a held request', () => {
  test('is delivered on release even if its caller has gone, and the response is recorded', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const { held, release } = holdWrites(plane);
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(write);
    await held;
    caller.socket.destroy();
    await caller.closed;
    expect(callee.bodies).toEqual([]);
    const releasedAt = plane.now();
    release();
    const [record] = await plane.recorded(1);
    expect(callee.bodies).toEqual(['stale']);
    expect(record).toMatchObject({ outcome: 'caller-closed', faults: ['held'], status: 200, fencingToken: 7 });
    expect(record?.forwardedAt).toBeGreaterThanOrEqual(releasedAt);
    expect(record?.respondedAt).toBeGreaterThan(record?.forwardedAt ?? Number.POSITIVE_INFINITY);
    expect(record?.responseDigest).toBeDefined();
  });

  test('is delivered on release even if its caller reset the connection', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const { held, release } = holdWrites(plane);
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(write);
    await held;
    caller.socket.resetAndDestroy();
    await caller.closed;
    release();
    expect(await plane.recorded(1)).toMatchObject([{ outcome: 'caller-closed', status: 200 }]);
    expect(callee.bodies).toEqual(['stale']);
  });

  test('keeps its connection to the callee after the caller has gone, because the callee might otherwise send no response', async () => {
    const plane = openPlane();
    const got = Promise.withResolvers<void>();
    const callee = await serveTcp((socket) => {
      socket.on('data', () => got.resolve());
      socket.on('end', () => socket.destroy());
    });
    const { held, release } = holdWrites(plane);
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(write);
    await held;
    caller.socket.destroy();
    await caller.closed;
    release();
    await got.promise;
    await passTime(plane, 20);
    callee.connections.at(-1)?.write('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n');
    const records = await plane.recorded(21);
    expect(records.find(({ method }) => method === 'PUT')).toMatchObject({ status: 200, outcome: 'caller-closed' });
  });

  test('that is very large is not read in full, so that the memory of the proxy stays limited', async () => {
    const plane = openPlane();
    const total = 256 * 1024 * 1024;
    plane.plane.addRule({
      id: 'hold',
      decide: ({ path }) =>
        path === '/big' ? { label: 'held', does: 'hold', until: new Promise<void>(() => undefined) } : undefined,
    });
    const callee = await serveLedger();
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(`PUT /big HTTP/1.1\r\nContent-Length: ${total}\r\n\r\n`);
    caller.socket.write(Buffer.alloc(total));
    await passTime(plane, 1_500);
    expect(caller.socket.writableLength).toBeGreaterThan(total / 2);
  });

  test('gets its response if the caller has waited', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const { held, release } = holdWrites(plane);
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(write);
    await held;
    release();
    await caller.until('entry 1');
    expect(await plane.recorded(1)).toMatchObject([{ outcome: 'completed', faults: ['held'] }]);
    caller.socket.write(write);
    await caller.until('entry 2');
  });

  test('that did not arrive in full is not delivered after its caller has gone', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const { held, release } = holdWrites(plane);
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(write.slice(0, -1));
    await held;
    caller.socket.destroy();
    const [record] = await plane.recorded(1);
    expect(record).toMatchObject({ outcome: 'caller-closed', faults: ['held'] });
    expect(record).not.toHaveProperty('forwardedAt');
    expect(record).not.toHaveProperty('requestDigest');
    release();
    const port = await openPlane().edgeTo(callee.port);
    await request(`http://127.0.0.1:${port}/after`, { method: 'PUT', body: 'after' });
    expect(callee.bodies).toEqual(['after']);
  });

  test('uses a new connection if the callee has closed the idle one meanwhile', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(write);
    await caller.until('entry 1');
    const { held, release } = holdWrites(plane);
    caller.socket.write(write);
    await held;
    const [idle] = callee.connections;
    if (idle === undefined) throw new Error('the callee has no connection');
    const closed = once(idle, 'close');
    callee.server.closeIdleConnections();
    await closed;
    release();
    await caller.until('entry 2');
    expect(await plane.recorded(2)).toMatchObject([
      { outcome: 'completed' },
      { outcome: 'completed', faults: ['held'] },
    ]);
    expect(callee.connections).toHaveLength(2);
  });

  test('does not get the error that the callee sends because its connection was idle', async () => {
    const plane = openPlane();
    const callee = await serveTcp((socket) => {
      if (callee.connections.length === 1) socket.write('HTTP/1.1 408 Request Timeout\r\nConnection: close\r\n\r\n');
      else socket.on('data', () => socket.write('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok'));
    });
    const released = Promise.withResolvers<void>();
    plane.plane.addRule({ id: 'hold', decide: () => ({ label: 'held', does: 'hold', until: released.promise }) });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(write);
    // The first connection ends because the proxy discards it.
    while (callee.connections.length < 1) await new Promise((resolve) => setImmediate(resolve));
    const [first] = callee.connections;
    if (first === undefined) throw new Error('the callee has no connection');
    first.resume();
    await once(first, 'end');
    released.resolve();
    await caller.until('ok');
    expect(caller.received().toString()).toBe('HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok');
    expect(await plane.recorded(1)).toMatchObject([{ status: 200, outcome: 'completed' }]);
  });

  test('is delivered on release if the callee was down before', async () => {
    const plane = openPlane();
    const port = await deadPort();
    const { held, release } = holdWrites(plane);
    const caller = await callTcp(await plane.edgeTo(port));
    caller.socket.write(write);
    await held;
    const server = http.createServer((_, response) => answer(response, 'restarted')).listen(port, '127.0.0.1');
    await once(server, 'listening');
    release();
    await caller.until('restarted');
    server.closeAllConnections();
    server.close();
  });

  test('stays held even if the callee refused the first connection', async () => {
    const plane = openPlane();
    const { held, release } = holdWrites(plane);
    const port = await plane.edgeTo(await deadPort());
    const caller = await callTcp(port);
    // The refusal arrives within a few turns of the event loop, long before the proxy stops waiting for the request.
    for (let turn = 0; turn < 10; turn += 1) await new Promise((resolve) => setImmediate(resolve));
    caller.socket.write(write);
    await held;
    // The second caller sends nothing, so the proxy resets it after a short time. By then, the same time has passed for
    // the first caller.
    const other = await plane.plane.openEdge(
      { from: 'caller', to: 'other' },
      { host: '127.0.0.1', port: await deadPort() },
    );
    const silent = await callTcp(other.port);
    await silent.closed;
    expect(caller.socket.destroyed).toBe(false);
    release();
    await caller.closed;
    expect(await plane.recorded(1)).toMatchObject([{ outcome: 'callee-refused', faults: ['held'] }]);
  });

  test('is recorded as refused when the callee is still down on release', async () => {
    const plane = openPlane();
    const { held, release } = holdWrites(plane);
    const caller = await callTcp(await plane.edgeTo(await deadPort()));
    caller.socket.write(write);
    await held;
    release();
    expect(await caller.closed).toBe('reset');
    expect(await plane.recorded(1)).toMatchObject([{ outcome: 'callee-refused', faults: ['held'] }]);
  });

  test('that is too large for the proxy to keep waits at its caller, and arrives in full', async () => {
    const plane = openPlane();
    const sizes: number[] = [];
    const callee = await serveHttp(async (message, response) => {
      sizes.push((await readAll(message)).length);
      answer(response, 'done');
    });
    const { held, release } = holdWrites(plane);
    const port = await plane.edgeTo(callee.port);
    const sent = request(`http://127.0.0.1:${port}/big`, { method: 'PUT', body: Buffer.alloc(40 * 1024 * 1024) });
    await held;
    release();
    expect((await sent).statusCode).toBe(200);
    expect(sizes).toEqual([40 * 1024 * 1024]);
  });

  test('is released when the promise that it waits for rejects', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const failing = Promise.withResolvers<void>();
    const decided = Promise.withResolvers<void>();
    plane.plane.addRule({
      id: 'hold',
      decide: () => {
        decided.resolve();
        return { label: 'held', does: 'hold', until: failing.promise };
      },
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(write);
    await decided.promise;
    failing.reject(new Error('the nemesis failed'));
    await caller.until('entry 1');
  });

  test('is delivered before the requests that are pipelined behind it', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const { held, release } = holdWrites(plane);
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(write + write.replace('stale', 'later'));
    await held;
    caller.socket.destroy();
    await caller.closed;
    release();
    expect(await plane.recorded(2)).toMatchObject([{ outcome: 'caller-closed' }, { outcome: 'caller-closed' }]);
    expect(callee.bodies).toEqual(['stale', 'later']);
  });

  test('does not delay requests on other connections of the same link', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const released = Promise.withResolvers<void>();
    const held = Promise.withResolvers<void>();
    plane.plane.addRule({
      id: 'hold-7',
      decide: ({ fencingToken }) => {
        if (fencingToken !== 7) return undefined;
        held.resolve();
        return { label: 'held', does: 'hold', until: released.promise };
      },
    });
    const port = await plane.edgeTo(callee.port);
    const stale = await callTcp(port);
    stale.socket.write(write);
    await held.promise;
    const fresh = await callTcp(port);
    fresh.socket.write(write.replace('Token: 7', 'Token: 8').replace('stale', 'fresh'));
    await fresh.until('entry 1');
    released.resolve();
    await stale.until('entry 2');
    expect(callee.bodies).toEqual(['fresh', 'stale']);
  });
});
