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
async function connected(protocol: LinkProtocol): Promise<{ readonly caller: Socket; readonly callee: Socket }> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const port = await openPlane({ protocol }).edgeTo((server.address() as AddressInfo).port);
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
  return { caller, callee };
}

describe.each([
  { protocol: bytes, request: 'ping', response: 'pong' },
  { protocol: redis, request: '*1\r\n$4\r\nPING\r\n', response: '+PONG\r\n' },
  { protocol: http1, request: 'GET / HTTP/1.1\r\n\r\n', response: 'HTTP/1.1 204 No Content\r\n\r\n' },
])('on a link of $protocol.name', ({ protocol, request, response }) => {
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
      const { caller, callee } = await connected(protocol);
      caller.write(request);
      await once(callee, 'data');
      callee.write(response);
      await once(caller, 'data');
      leave(caller, request.slice(0, 2));
      expect((await fateOf(callee)).how).toBe(how);
    });
  });
});
