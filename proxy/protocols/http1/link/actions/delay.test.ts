import { request } from 'undici';
import { describe, expect, test } from 'vitest';
import {
  answer,
  callTcp,
  capture,
  delay,
  openPlane,
  passTime,
  serveHttp,
  serveLedger,
  serveTcp,
  toEveryPost,
} from '../test-support/index.ts';

describe('a delay', () => {
  test('of the request forwards it to the callee only after the given time', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    plane.plane.addRule({ id: 'slow', decide: () => ({ label: 'delayed', ...delay({ requestMs: 40 }) }) });
    const { statusCode } = await request(`http://127.0.0.1:${await plane.edgeTo(callee.port)}/`, {
      method: 'PUT',
      body: 'x',
    });
    expect(statusCode).toBe(200);
    const [record] = await plane.recorded(1);
    expect((record?.forwardedAt ?? 0) - (record?.receivedAt ?? 0)).toBeGreaterThan(38e6);
    expect(record).toMatchObject({ outcome: 'completed', faults: ['delayed'] });
  });

  test.each([
    delay({ requestMs: 600_000 }),
    delay({ responseMs: 600_000 }),
    { does: 'slow' as const, transferMs: () => 600_000 },
  ])('ends when its fault is healed: %o', async (action) => {
    const plane = openPlane();
    const callee = await serveLedger();
    const healed = Promise.withResolvers<void>();
    toEveryPost(plane, { label: 'delayed', ...action, until: healed.promise });
    const answered = request(`http://127.0.0.1:${await plane.edgeTo(callee.port)}/`, { method: 'POST', body: 'x' });
    await passTime(plane);
    expect(plane.records.filter(({ edge }) => edge === 'caller->callee')).toEqual([]);
    healed.resolve();
    expect((await answered).statusCode).toBe(200);
  });

  test('keeps the connection to the callee, unless the delay was so long that the callee may be closing it', async () => {
    let skippedNs = 0;
    let skipNs = 0;
    const plane = openPlane({ now: () => performance.now() * 1e6 + skippedNs });
    const callee = await serveLedger();
    plane.plane.addRule({
      id: 'slow',
      decide: () => {
        skippedNs += skipNs;
        return { label: 'delayed', ...delay({ requestMs: 1 }) };
      },
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(capture);
    await caller.until('entry 1');
    caller.socket.write(capture);
    await caller.until('entry 2');
    expect(callee.connections).toHaveLength(1);
    skipNs = 4e9;
    caller.socket.write(capture);
    await caller.until('entry 3');
    expect(callee.connections).toHaveLength(2);
  });

  test('of the response returns it to the caller later, and the record tells when it arrived at the proxy', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    plane.plane.addRule({ id: 'slow', decide: () => ({ label: 'delayed', ...delay({ responseMs: 40 }) }) });
    const { body } = await request(`http://127.0.0.1:${await plane.edgeTo(callee.port)}/`, {
      method: 'PUT',
      body: 'x',
    });
    expect(await body.text()).toBe('entry 1');
    const [record] = await plane.recorded(1);
    expect((record?.endedAt ?? 0) - (record?.respondedAt ?? 0)).toBeGreaterThan(35e6);
  });

  test('of a response is recorded as `caller-closed` if the caller does not wait for it', async () => {
    const plane = openPlane();
    const answered = Promise.withResolvers<void>();
    const callee = await serveHttp((_, response) => {
      answer(response, 'late');
      answered.resolve();
    });
    plane.plane.addRule({ id: 'slow', decide: () => ({ label: 'delayed', ...delay({ responseMs: 60 }) }) });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
    await answered.promise;
    caller.socket.destroy();
    const [record] = await plane.recorded(1);
    expect(record).toMatchObject({ outcome: 'caller-closed', status: 200 });
    expect(record?.respondedAt).toBeDefined();
    expect(caller.received()).toHaveLength(0);
  });

  test('of a large response makes the callee wait, so that the memory of the proxy stays limited', async () => {
    const plane = openPlane();
    const total = 256 * 1024 * 1024;
    plane.plane.addRule({
      id: 'slow',
      decide: ({ path }) => (path === '/big' ? { label: 'delayed', ...delay({ responseMs: 600_000 }) } : undefined),
    });
    const callee = await serveTcp((socket) => {
      socket.on('data', () => {
        socket.write(`HTTP/1.1 200 OK\r\nContent-Length: ${total}\r\n\r\n`);
        socket.write(Buffer.alloc(total));
      });
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('GET /big HTTP/1.1\r\n\r\n');
    await passTime(plane, 1_500);
    expect(callee.connections[0]?.writableLength).toBeGreaterThan(total / 2);
  });

  test.each([
    ['with more bytes after it', 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok', 'and more'],
    ['that is malformed', 'HTTP/1.1 200 OK\r\n', 'Broken\r\n\r\n'],
  ])('of a response %s keeps its bytes in order', async (_, first, second) => {
    const plane = openPlane();
    const callee = await serveTcp((socket) => socket.on('data', () => socket.write(first, () => socket.write(second))));
    plane.plane.addRule({ id: 'slow', decide: () => ({ label: 'delayed', ...delay({ responseMs: 20 }) }) });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('GET / HTTP/1.1\r\n\r\n');
    await caller.until(second);
    expect(caller.received().toString()).toBe(first + second);
  });

  test('of a response without a length still returns all of it', async () => {
    const plane = openPlane();
    const callee = await serveTcp((socket) => socket.on('data', () => socket.end('HTTP/1.1 200 OK\r\n\r\nall of it')));
    plane.plane.addRule({ id: 'slow', decide: () => ({ label: 'delayed', ...delay({ responseMs: 20 }) }) });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('GET / HTTP/1.1\r\n\r\n');
    expect(await caller.closed).toBe('end');
    expect(caller.received().toString()).toContain('all of it');
    expect(await plane.recorded(1)).toMatchObject([{ outcome: 'completed' }]);
  });
});
