/** A cut of a link reaches whatever is spoken on it. */
import { describe, expect, test } from 'vitest';
import type { Direction } from '../../../../core/contracts/links.ts';
import {
  answer,
  callTcp,
  openPlane,
  passTime,
  serveHttp,
  serveLedger,
  serveTcp,
  type TestPlane,
} from './test-support/index.ts';

const bothWays: readonly Direction[] = ['request', 'response'];
const read = 'GET /read HTTP/1.1\r\nHost: a\r\n\r\n';

function cutCaller({ plane }: TestPlane, directions = bothWays) {
  return plane.cut(({ from }) => (from === 'caller' ? directions : []));
}

describe('a cut', () => {
  test('holds what is sent on open connections, and delivers it after healing', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(read);
    await caller.until('entry 1');
    const cut = cutCaller(plane);
    expect(cut.links).toEqual(['caller->callee']);
    caller.socket.write(read);
    await passTime(plane);
    expect(callee.bodies).toHaveLength(1);
    expect(cut.heal()).toBe(1);
    await caller.until('entry 2');
    const [, second] = (await plane.recorded(12)).filter(({ from }) => from === 'caller');
    expect(second).toMatchObject({ outcome: 'completed', faults: [] });
  });

  test('silences an event stream, and lets the events follow late', async () => {
    const plane = openPlane();
    let send: (event: string) => void = () => undefined;
    const callee = await serveHttp((_, response) => {
      send = (event) => response.write(`data: ${event}\n\n`);
      send('first');
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(read);
    await caller.until('first');
    const cut = cutCaller(plane);
    send('second');
    await passTime(plane);
    expect(caller.received().toString()).not.toContain('second');
    cut.heal();
    await caller.until('second');
  });

  test.each<[string, string]>([
    ['bytes that are not HTTP', '\0\0\0\x08hello'],
    ['HTTP/2', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'],
    ['an upgraded connection', 'GET / HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: echo\r\n\r\n'],
  ])('holds %s, both ways', async (_, opening) => {
    const plane = openPlane();
    const callee = await serveTcp((socket) => {
      socket.once('data', () => {
        socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: upgrade\r\nUpgrade: echo\r\n\r\nready');
        socket.on('data', (bytes: Buffer) => socket.write(`heard ${bytes.toString()}`));
      });
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(opening);
    await caller.until('ready');
    const cut = cutCaller(plane);
    callee.connections[0]?.write('news');
    caller.socket.write('one');
    await passTime(plane);
    expect(caller.received().toString()).toMatch(/ready$/);
    cut.heal();
    await caller.until('news');
    await caller.until('heard one');
    caller.socket.write('two');
    await caller.until('heard two');
  });

  test.each<[Direction, string]>([
    ['request', 'the callee speaks'],
    ['response', 'the caller sends something else'],
  ])('of one direction (%s) loses nothing when %s without a request', async (direction) => {
    const plane = openPlane();
    let heard = '';
    const callee = await serveTcp((socket) =>
      socket.on('data', (bytes: Buffer) => (heard += bytes.toString('latin1'))),
    );
    const caller = await callTcp(await plane.edgeTo(callee.port));
    while (callee.connections.length === 0) await passTime(plane, 1);
    const cut = cutCaller(plane, [direction]);
    const [atCallee] = callee.connections;
    if (direction === 'request') {
      caller.socket.write('\0held');
      await passTime(plane);
      atCallee?.write('news');
      await caller.until('news');
    } else {
      atCallee?.write('held');
      await passTime(plane);
      caller.socket.write('\0news');
      while (!heard.includes('news')) await passTime(plane, 1);
    }
    cut.heal();
    while (!`${heard}${caller.received().toString('latin1')}`.includes('held')) await passTime(plane, 1);
  });

  test('of one direction lets the other pass', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const caller = await callTcp(await plane.edgeTo(callee.port));
    const cut = cutCaller(plane, ['response']);
    caller.socket.write(read);
    while (callee.bodies.length === 0) await passTime(plane, 1);
    await passTime(plane);
    expect(caller.received()).toHaveLength(0);
    cut.heal();
    await caller.until('entry 1');
  });

  test('hides from the callee that a caller has gone, until it is healed', async () => {
    const plane = openPlane();
    const callee = await serveHttp((_, response) => answer(response, 'ok'));
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write(read);
    await caller.until('ok');
    const cut = cutCaller(plane);
    let isClosed = false;
    const closed = new Promise<void>((resolve) => callee.connections[0]?.on('close', () => resolve()));
    void closed.then(() => (isClosed = true));
    caller.socket.destroy();
    await passTime(plane);
    expect(isClosed).toBe(false);
    cut.heal();
    await closed;
  });
});

describe('a caller that connects during a cut', () => {
  test('gets silence, and its request arrives after healing', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const port = await plane.edgeTo(callee.port);
    const cut = cutCaller(plane);
    const caller = await callTcp(port);
    caller.socket.write(read);
    await passTime(plane);
    expect(callee.connections).toHaveLength(0);
    cut.heal();
    await caller.until('entry 1');
    caller.socket.write(read);
    await caller.until('entry 2');
  });

  test('never reaches the callee if it has left before healing', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const port = await plane.edgeTo(callee.port);
    const cut = cutCaller(plane);
    const caller = await callTcp(port);
    caller.socket.end(read);
    await passTime(plane);
    cut.heal();
    expect(await caller.closed).toBe('end');
    await passTime(plane);
    expect(callee.connections).toHaveLength(0);
  });

  test('is closed with the proxies', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const port = await plane.edgeTo(callee.port);
    cutCaller(plane);
    const caller = await callTcp(port);
    await passTime(plane, 1);
    await plane.plane.close();
    await caller.closed;
  });
});

describe('a link has had something waiting', () => {
  test.each([
    { isUsed: false, sent: '', links: 0 },
    { isUsed: false, sent: read, links: 1 },
    { isUsed: true, sent: '', links: 1 },
  ])('only if a byte was ever sent on it: %j', async ({ isUsed, sent, links }) => {
    const plane = openPlane();
    const port = await plane.edgeTo((await serveLedger()).port);
    if (isUsed) {
      const earlier = await callTcp(port);
      earlier.socket.write(read);
      await earlier.until('entry 1');
    }
    const cut = cutCaller(plane);
    (await callTcp(port)).socket.write(sent);
    await passTime(plane);
    expect(cut.heal()).toBe(links);
  });

  test('if its first bytes are a greeting of the callee', async () => {
    const plane = openPlane();
    const callee = await serveTcp((socket) => socket.write('welcome'));
    const port = await plane.edgeTo(callee.port);
    const cut = cutCaller(plane, ['response']);
    await callTcp(port);
    await expect.poll(() => callee.connections.length).toBe(1);
    await passTime(plane);
    expect(cut.heal()).toBe(1);
  });
});
