import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { connect as connectTls } from 'node:tls';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { ConnectionRecord } from '../../core/evidence/index.ts';
import { bytes } from '../bytes/protocol.ts';
import type { LinkProtocol } from '../protocol.ts';
import { http1 } from '../protocols/http1/index.ts';
import { deadPort, openPlane, serveTcp } from '../protocols/http1/link/test-support/index.ts';
import { http2 } from '../protocols/http2/index.ts';
import { postgres } from '../protocols/postgres/index.ts';
import { redis } from '../protocols/redis/index.ts';
import { tcp } from '../protocols/tcp/index.ts';

const get = 'GET /orders HTTP/1.1\r\nhost: a\r\n\r\n';
const ok = 'HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n';
const incr = '*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n';
const greets: LinkProtocol = {
  ...bytes,
  name: 'greets',
  recognise: ({ fromCallee }) => (fromCallee.length < 5 ? undefined : fromCallee.toString().startsWith('HELLO')),
};

/** A callee that keeps what it gets, and says nothing unless the test does. */
async function linked(protocol = tcp, port?: number) {
  const connections: ConnectionRecord[] = [];
  const known = [http1, http2, postgres, redis, greets];
  const links = openPlane({ protocol, known, onConnection: (one) => connections.push(one) });
  let received = '';
  const callee = await serveTcp((socket) => {
    socket.on('data', (part: Buffer) => (received += part.toString('latin1'))).on('end', () => socket.end());
  });
  const proxyPort = await links.edgeTo(port ?? callee.port);
  const dial = (): Socket => {
    const socket = connect({ port: proxyPort, host: '127.0.0.1', noDelay: true }).on('error', () => undefined);
    onTestFinished(() => void socket.destroy());
    return socket;
  };
  return {
    ...links,
    dial,
    connections,
    arrived: (text: string) => expect.poll(() => received, { interval: 1 }).toBe(text),
    async calleeSocket(index = 0): Promise<Socket> {
      await expect.poll(() => callee.connections.length, { interval: 1 }).toBeGreaterThan(index);
      return callee.connections[index] as Socket;
    },
    recordedAs: (...records: readonly Partial<ConnectionRecord>[]) =>
      expect
        .poll(() => connections.map(({ protocol: name, dark }) => ({ protocol: name, dark })), { interval: 1 })
        .toEqual(records),
  };
}

describe('a port without a declared protocol', () => {
  it.each([
    ['http1', get],
    ['http2', 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'],
    ['redis', incr],
    ['postgres', '\0\0\0\x20\0\x03\0\0database\0shop\0user\0ann\0\0'],
    ['postgres', '\0\0\0\x08\x04\xd2\x16\x2f'],
  ])('recognises %s', async (protocol, first) => {
    const link = await linked();
    link.dial().end(first, 'latin1');
    await link.arrived(first);
    await link.recordedAs({ protocol });
  });

  it.each([
    ['http1', get, 'GET /orders HTTP/1'.length, ok],
    ['redis', incr, 4, ':1\r\n'],
  ])(
    'reads a first request of %s that comes byte by byte, and sends no byte twice',
    async (protocol, text, torn, answer) => {
      const link = await linked();
      const caller = link.dial();
      for (let at = 0; at < torn; at += 1) {
        caller.write(text.charAt(at));
        await link.arrived(text.slice(0, at + 1));
      }
      caller.write(text.slice(torn));
      await link.arrived(text);
      (await link.calleeSocket()).end(answer);
      expect((await buffer(caller)).toString()).toBe(answer);
      expect(link.records).toMatchObject([{ protocol, outcome: 'completed', requestBytes: text.length }]);
    },
  );

  it('recognises a callee that speaks first', async () => {
    const link = await linked();
    const caller = link.dial();
    const callee = await link.calleeSocket();
    callee.write('HEL');
    await once(caller, 'readable');
    callee.end('LO');
    expect((await buffer(caller)).toString()).toBe('HELLO');
    await link.recordedAs({ protocol: 'greets' });
  });

  it('passes a request that is too short to tell, and a fault can lose its turn', async () => {
    const link = await linked();
    link.plane.addRule({ id: 'turn', decide: () => undefined, decideTurn: () => ({ how: 'close' }) });
    const caller = link.dial();
    caller.write('ruok');
    await link.arrived('ruok');
    (await link.calleeSocket()).write('imok');
    expect(await buffer(caller)).toHaveLength(0);
    await link.recordedAs({ protocol: 'tcp', dark: 'unknown' });
    expect(link.connections[0]?.faults).toEqual(['turn-lost']);
  });

  it('remembers its protocol for connections that begin in no known way, but still tells another one', async () => {
    const link = await linked();
    const records: Partial<ConnectionRecord>[] = [];
    for (const [first, protocol] of [
      [incr, 'redis'],
      ['', 'redis'],
      [get, 'http1'],
    ] as const) {
      link.dial().end(first).resume();
      records.push({ protocol });
      await link.recordedAs(...records);
    }
  });

  it('records the request that a callee refuses', async () => {
    const link = await linked(tcp, await deadPort());
    link.dial().write(incr);
    expect(await link.recorded(1)).toMatchObject([{ protocol: 'redis', outcome: 'callee-refused' }]);
  });

  it('keeps the first bytes behind a cut, also those that are too short to tell', async () => {
    const link = await linked();
    const caller = link.dial();
    const callee = await link.calleeSocket();
    const cut = link.plane.cut(() => ['request']);
    caller.write('ruok');
    // What the callee sends afterwards reaches the proxy later, and so shows that the proxy has read the request.
    await new Promise((resolve) => caller.write('', resolve));
    callee.write('?');
    await once(caller, 'data');
    await link.arrived('');
    expect(cut.heal()).toBe(1);
    await link.arrived('ruok');
  });

  it.each([
    ['/chat', ''],
    ['/_next/hmr?id=1', 'pong'],
  ])('has turns on the WebSocket %s, unless it is for hot reload', async (path, passed) => {
    const link = await linked();
    link.plane.addRule({ id: 'turn', decide: () => undefined, decideTurn: () => ({ how: 'close' }) });
    const caller = link.dial();
    const upgrade = 'connection: upgrade\r\nupgrade: websocket\r\n\r\n';
    const request = `GET ${path} HTTP/1.1\r\n${upgrade}`;
    const response = `HTTP/1.1 101 Switching Protocols\r\n${upgrade}`;
    caller.write(request);
    await link.arrived(request);
    const callee = await link.calleeSocket();
    callee.write(response);
    await once(caller, 'readable');
    caller.write('ping');
    await link.arrived(`${request}ping`);
    callee.end('pong');
    expect((await buffer(caller)).toString()).toBe(response + passed);
  });

  it('says that an upgrade to a WebSocket hides no requests', async () => {
    const link = await linked();
    const caller = link.dial();
    const upgrade = 'connection: upgrade\r\nupgrade: websocket\r\n\r\n';
    caller.write(`GET / HTTP/1.1\r\n${upgrade}`);
    await link.arrived(`GET / HTTP/1.1\r\n${upgrade}`);
    (await link.calleeSocket()).end(`HTTP/1.1 101 Switching Protocols\r\n${upgrade}frames`);
    await buffer(caller);
    await link.recordedAs({ protocol: 'http1' });
  });
});

describe('a declared protocol', () => {
  it('wins', async () => {
    const link = await linked(http2);
    link.dial().end(incr);
    await link.recordedAs({ protocol: 'http2', dark: 'unknown' });
  });

  it('reads nothing and is not dark if it is `bytes`', async () => {
    const link = await linked(bytes);
    link.dial().end(get);
    await link.recordedAs({ protocol: 'bytes' });
    expect(link.records).toEqual([]);
  });
});

it.each([tcp, http1, redis])(
  'TLS on a port of $name is dark, and a fault that it hides from learns why',
  async (protocol) => {
    const link = await linked(protocol);
    const reasons: string[] = [];
    link.plane.addRule({ id: 'aimed', decide: () => undefined, passedOver: (_, spoken) => reasons.push(spoken) });
    const caller = connectTls({ socket: link.dial() }).on('error', () => undefined);
    await expect.poll(() => reasons[0]).toMatch(/^TLS.*give the server's key/);
    caller.destroy();
    await link.recordedAs({ protocol: protocol.name, dark: 'tls' });
  },
);
