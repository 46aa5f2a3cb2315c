/** How connections with messages are cut, delayed and closed, between real sockets. */
import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import {
  callTcp,
  deadPort,
  forEver,
  openPlane,
  passTime,
  serveTcp,
} from '../protocols/http1/link/test-support/index.ts';
import { openLines, serveLines, streams, to } from './test-support/lines.ts';

describe('a connection', () => {
  test('is cut both ways, and what was sent arrives after healing', async () => {
    const plane = openLines();
    const callee = await serveLines();
    const caller = await callTcp(await plane.edgeTo(callee.port));
    const released = Promise.withResolvers<void>();
    to(plane, 'write', { label: 'held', does: 'hold', until: released.promise });
    caller.socket.write('read a\nwrite a\n');
    await caller.until('read a');
    const cut = plane.plane.cut(({ from }) => (from === 'caller' ? ['request', 'response'] : []));
    // Another fault releases a request during the cut.
    released.resolve();
    caller.socket.write('read b\n');
    await passTime(openPlane());
    expect(callee.heard).toEqual(['read a']);
    expect(cut.heal()).toBe(1);
    await caller.until('read b');
    expect(callee.heard).toEqual(['read a', 'write a', 'read b']);
  });

  test('keeps the order of what was delayed when it was cut, and of what came during the cut', async () => {
    const plane = openLines();
    const callee = await serveLines();
    const caller = await callTcp(await plane.edgeTo(callee.port));
    const released = Promise.withResolvers<void>();
    to(plane, 'write', { label: 'held', does: 'hold', until: released.promise });
    caller.socket.write('read a\nwrite a\n');
    await caller.until('read a');
    const cut = plane.plane.cut(({ from }) => (from === 'caller' ? ['request', 'response'] : []));
    caller.socket.write('read b\n');
    await passTime(openPlane());
    released.resolve();
    await passTime(openPlane());
    cut.heal();
    await caller.until('read b');
    expect(callee.heard).toEqual(['read a', 'write a', 'read b']);
  });

  test('whose caller has left in the middle of a delayed request ends for the callee too', async () => {
    const plane = openPlane({ protocol: streams });
    const ended = Promise.withResolvers<void>();
    const callee = await serveTcp((socket) => socket.on('end', () => ended.resolve()).resume());
    plane.plane.addRule({
      id: 'late',
      decide: () => ({ label: 'late', does: 'delay', requestMs: 1, responseMs: 1, until: forEver }),
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.end('copy a');
    await ended.promise;
    for (const socket of callee.connections) socket.destroy();
    expect(await plane.recorded(1)).toMatchObject([{ outcome: 'caller-closed', faults: ['late'] }]);
  });

  test('ends for the callee too when the caller has left and a delayed request is never answered', async () => {
    const plane = openLines();
    const ended = Promise.withResolvers<void>();
    // A blocking command: as long as the caller seems to be there, it gets what others need.
    const callee = await serveTcp((socket) => socket.on('end', () => ended.resolve()).resume());
    to(plane, 'pop', { label: 'late', does: 'delay', requestMs: 1, responseMs: 1, until: forEver });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.end('pop a\n');
    await ended.promise;
  });

  test('ends for the callee too when a request was held, and the protocol can no longer tell what answers it', async () => {
    const plane = openLines();
    const ended = Promise.withResolvers<void>();
    const callee = await serveTcp((socket) => socket.on('end', () => ended.resolve()).resume());
    to(plane, 'write', { label: 'held', does: 'hold', until: Promise.resolve() });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.end('write a\n?what\n');
    await ended.promise;
  });

  test('passes no beginning of a message on after a request that gets silence', async () => {
    const plane = openLines();
    const heard: Buffer[] = [];
    const closed = Promise.withResolvers<void>();
    const callee = await serveTcp((socket) =>
      socket
        .on('data', (bytes: Buffer) => heard.push(bytes))
        .on('end', () => socket.end())
        .on('close', () => closed.resolve()),
    );
    to(plane, 'pay', { label: 'silenced', does: 'silence', until: forEver });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.end('pay a\nunfin');
    await closed.promise;
    expect(Buffer.concat(heard).toString()).toBe('');
  });

  test('reads a large response to its end although the caller stopped reading, and left', async () => {
    const plane = openPlane({ protocol: streams });
    const size = 30_000_000;
    const callee = await serveTcp((socket) =>
      socket.once('data', () => {
        socket.write(Buffer.alloc(size, 'x'));
        socket.write('\n');
      }),
    );
    plane.plane.addRule({ id: 'held', decide: () => ({ label: 'held', does: 'hold', until: Promise.resolve() }) });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('read a\n');
    await once(caller.socket, 'data');
    caller.socket.pause();
    // By then, all buffers between the two are full.
    await passTime(openPlane(), 50);
    caller.socket.destroy();
    expect(await plane.recorded(1)).toMatchObject([
      { outcome: 'caller-closed', faults: ['held'], responseBytes: size + 1 },
    ]);
  });

  test('ends for the callee too when the caller has left, and the response to a held request takes too long', async () => {
    const plane = openLines();
    const arrived = Promise.withResolvers<void>();
    let isOver = false;
    const callee = await serveTcp((socket) => {
      socket.once('data', () => arrived.resolve());
      socket.on('end', () => {
        isOver = true;
      });
    });
    to(plane, 'pop', { label: 'held', does: 'hold', until: Promise.resolve() });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('pop a\n');
    await arrived.promise;
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    caller.socket.end();
    while (!isOver) {
      vi.advanceTimersByTime(1000);
      await nextTurn();
    }
  });

  test('ends as the callee ends it, and requests without a response are recorded', async () => {
    const plane = openLines();
    const callee = await serveTcp((socket) =>
      socket.on('data', (bytes: Buffer) => (bytes.includes('reset') ? socket.resetAndDestroy() : socket.end())),
    );
    const port = await plane.edgeTo(callee.port);
    for (const how of ['end', 'reset']) {
      const caller = await callTcp(port);
      caller.socket.write(`${how} a\n`);
      expect(await caller.closed).toBe(how);
    }
    const [end, reset] = await plane.recorded(2);
    for (const record of [end, reset]) expect(record).toMatchObject({ outcome: 'callee-closed' });
    expect(end).toHaveProperty('forwardedAt');
  });

  test('is reset if the callee refuses it, and the attempt is recorded', async () => {
    const plane = openLines();
    const caller = await callTcp(await plane.edgeTo(await deadPort()));
    caller.socket.write('pay a\n');
    expect(await caller.closed).toBe('reset');
    const [pay] = await plane.recorded(1);
    expect(pay).toMatchObject({ outcome: 'callee-refused' });
    expect(pay).not.toHaveProperty('forwardedAt');
  });

  test('is closed with the proxies, which record its requests', async () => {
    const plane = openLines();
    const arrived = Promise.withResolvers<void>();
    const callee = await serveTcp((socket) => socket.on('data', () => arrived.resolve()));
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('pay a\n');
    await arrived.promise;
    await plane.plane.close();
    await caller.closed;
    expect(plane.records).toMatchObject([{ outcome: 'dropped' }]);
  });
});
