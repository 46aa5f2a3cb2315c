/** Clients treat a reset and an orderly end differently, so a proxy must pass on each as what it is. */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { bytes } from './bytes/protocol.ts';
import { LinkSocket } from './link-socket.ts';
import type { LinkProtocol } from './protocol.ts';
import { http1 } from './protocols/http1/index.ts';
import { openPlane } from './protocols/http1/link/test-support/index.ts';
import { redis } from './protocols/redis/index.ts';
import { fateOf } from './test-support/fate.ts';

/** Both ends are sockets of the proxies' own kind, because ordinary ones would misread the reset too. */
async function connected(protocol: LinkProtocol, now = (): number => 0) {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { plane, edgeTo, recorded } = openPlane({ protocol, now });
  const port = await edgeTo((server.address() as AddressInfo).port);
  const caller = new LinkSocket().connect({ host: '127.0.0.1', port });
  const [[accepted]] = (await Promise.all([once(server, 'connection'), once(caller, 'connect')])) as [
    [Socket],
    unknown,
  ];
  const callee = LinkSocket.takeOver(accepted);
  server.close();
  onTestFinished(() => {
    for (const socket of [caller, callee]) socket.destroy();
  });
  const exchange = async (request: string, response: string): Promise<void> => {
    caller.write(request);
    await once(callee, 'data');
    callee.write(response);
    await once(caller, 'data');
  };
  return { caller, callee, plane, recorded, exchange };
}

const links = [
  { protocol: bytes, request: 'ping', response: 'pong' },
  { protocol: redis, request: '*1\r\n$4\r\nPING\r\n', response: '+PONG\r\n' },
  { protocol: http1, request: 'GET / HTTP/1.1\r\n\r\n', response: 'HTTP/1.1 204 No Content\r\n\r\n' },
];

describe.each(links)('on a link of $protocol.name', ({ protocol, request, response }) => {
  describe.each(['reset', 'end'] as const)('the %s right after data', (how) => {
    const leave = (socket: Socket, text: string): void => {
      socket.write(text);
      if (how === 'reset') socket.resetAndDestroy();
      else socket.end();
    };

    it('of a callee arrives as such, after the data', async () => {
      const { caller, callee } = await connected(protocol);
      caller.write(request);
      await once(callee, 'data');
      leave(callee, response);
      expect(await fateOf(caller)).toEqual({ text: response, how });
    });

    it('of a caller arrives as such', async () => {
      const { caller, callee, exchange } = await connected(protocol);
      await exchange(request, response);
      leave(caller, request.slice(0, 2));
      expect((await fateOf(callee)).how).toBe(how);
    });
  });

  it('a connection is closed as idle only between its requests, in an orderly way and on both sides', async () => {
    let nowNs = 0;
    const { caller, callee, plane, exchange } = await connected(protocol, () => nowNs);
    expect(plane.closeIdle(() => true)).toBe(0);
    await exchange(request, response);
    caller.write(request);
    await once(callee, 'data');
    expect(plane.closeIdle(() => true)).toBe(0);
    callee.write(response);
    await once(caller, 'data');
    if (protocol === bytes) nowNs += 100e6;
    const fates = Promise.all([fateOf(caller), fateOf(callee)]);
    expect([false, true, true].map((isChosen) => plane.closeIdle(() => isChosen))).toEqual([0, 1, 0]);
    expect(await fates).toMatchObject([{ how: 'end' }, { how: 'end' }]);
  });
});

describe.each(links.filter(({ protocol }) => protocol !== bytes))('in $protocol.name', ({ protocol, request }) => {
  it('a held request that is lost never arrives', async () => {
    const { caller, callee, plane, recorded } = await connected(protocol);
    plane.addRule({
      id: 'a',
      decide: () => ({ label: 'a', does: 'hold', until: Promise.resolve(), isLost: () => true }),
    });
    const fates = Promise.all([fateOf(caller), fateOf(callee)]);
    caller.write(request);
    expect(await fates).toMatchObject([{ how: 'reset' }, { text: '' }]);
    expect(await recorded(1)).toMatchObject([{ outcome: 'dropped', effect: 'none' }]);
  });
});

it('a connection in a transaction is not idle', async () => {
  const { plane, exchange } = await connected(redis);
  await exchange('*1\r\n$5\r\nMULTI\r\n', '+OK\r\n');
  expect(plane.closeIdle(() => true)).toBe(0);
  await exchange('*1\r\n$7\r\nDISCARD\r\n', '+OK\r\n');
  expect(plane.closeIdle(() => true)).toBe(1);
});
