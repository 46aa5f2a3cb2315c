import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect as connectHttp2, createSecureServer } from 'node:http2';
import { type AddressInfo, connect, type Server, type Socket } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { type ConnectionOptions, connect as connectTls, createServer, TLSSocket } from 'node:tls';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { FaultAction } from '../../core/contracts/links.ts';
import type { ConnectionRecord } from '../../core/evidence/index.ts';
import type { LinkTls } from '../opening/index.ts';
import { http1 } from '../protocols/http1/index.ts';
import { deadPort, openPlane, serveTcp } from '../protocols/http1/link/test-support/index.ts';
import { http2 } from '../protocols/http2/index.ts';
import { postgres } from '../protocols/postgres/index.ts';
import { redis } from '../protocols/redis/index.ts';
import { tcp } from '../protocols/tcp/index.ts';
import { fateOf } from '../test-support/fate.ts';
import { issueCertificate, type RunCertificate } from './certificates.ts';
import { beginsTls, wishesIn } from './client-hello.ts';
import { encrypt } from './sockets.ts';

const host = '127.0.0.1';
const incr = '*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n';
const post = 'POST /orders HTTP/1.1\r\ncontent-length: 0\r\n\r\n';
const created = 'HTTP/1.1 201 Created\r\ncontent-length: 0\r\n\r\n';

let run: RunCertificate;
beforeAll(async () => {
  run = await issueCertificate(['db-1', host]);
});
const identity = () => ({ key: run.key, cert: run.cert });

async function listening(server: Server): Promise<number> {
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

function serveTls(serve: (socket: TLSSocket) => void): Promise<number> {
  return listening(createServer(identity(), (socket) => serve(socket.on('error', () => undefined))));
}

const answering = (answer: string) => (socket: Socket) => void socket.on('data', () => socket.write(answer));

async function linkTo(calleePort: number, tls: LinkTls = { identity: identity() }) {
  const connections: ConnectionRecord[] = [];
  const known = [http1, http2, postgres, redis];
  const links = openPlane({ protocol: tcp, known, onConnection: (one) => connections.push(one) });
  const { port, url } = await links.plane.openEdge({ from: 'api', to: 'db' }, { host, port: calleePort }, { tls });
  const kept = <One extends Socket>(socket: One): One => {
    onTestFinished(() => void socket.destroy());
    return socket.on('error', () => undefined);
  };
  return {
    ...links,
    port,
    url,
    connections,
    plain: () => kept(connect({ host, port })),
    secure: (options: ConnectionOptions = {}) => kept(connectTls({ host, port, ca: run.ca, ...options })),
    always: (action: FaultAction) => links.plane.addRule({ id: 'always', decide: () => action }),
  };
}

describe("a link that has the server's key", () => {
  it('reads the requests inside TLS, and names the server as the caller did', async () => {
    const link = await linkTo(
      await serveTls((socket) => socket.on('data', () => socket.end(`+${socket.servername}\r\n`))),
    );
    const caller = link.secure({ servername: 'db-1' });
    caller.write(incr);
    expect(await text(caller)).toBe('+db-1\r\n');
    expect(link.records).toMatchObject([{ protocol: 'redis', outcome: 'completed' }]);
    await expect.poll(() => link.connections).toMatchObject([{ protocol: 'redis', ended: 'closed' }]);
    expect(link.connections[0]).not.toHaveProperty('dark');
  });

  it('passes many bytes unaltered, also after the caller has ended its side', async () => {
    const server = createServer({ ...identity(), allowHalfOpen: true }, (socket) => socket.pipe(socket));
    const link = await linkTo(await listening(server));
    const sent = Buffer.concat([Buffer.from('\xff'), randomBytes(3_000_000)]);
    expect((await buffer(link.secure().end(sent))).equals(sent)).toBe(true);
  });

  it('offers the caller the protocol that the callee has chosen', async () => {
    const link = await linkTo(await listening(createSecureServer(identity(), (_, response) => response.end('two'))));
    const session = connectHttp2(`https://${host}:${link.port}`, { ca: run.ca });
    onTestFinished(() => session.destroy());
    expect(await text(session.on('error', () => undefined).request({ ':path': '/a' }))).toBe('two');
    expect(await link.recorded(1)).toMatchObject([{ protocol: 'http2', path: '/a' }]);
  });

  describe.each([
    ['Redis', incr, ':1\r\n'],
    ['HTTP/1', post, created],
  ])('with %s', (_, request, response) => {
    it.each([
      ['reset', 'reset'],
      ['close', 'end'],
    ] as const)('loses a response by %s', async (how, seen) => {
      const link = await linkTo(await serveTls(answering(response)));
      const caller = link.secure();
      caller.write(request);
      await once(caller, 'data');
      link.always({ does: 'lose-response', label: 'lost', loss: { how } });
      caller.write(request);
      expect(await fateOf(caller)).toEqual({ text: '', how: seen });
      expect(link.records[1]).toMatchObject({ outcome: 'dropped', forwardedAt: expect.any(Number) });
      await expect.poll(() => link.connections).toHaveLength(1);
    });

    it("passes on the callee's reset, after its response", async () => {
      const callee = await serveTcp((raw) => {
        const socket = new TLSSocket(raw, { isServer: true, ...identity() }).on('error', () => undefined);
        socket.on('data', () => socket.write(response, () => raw.resetAndDestroy()));
      });
      const link = await linkTo(callee.port);
      // A socket of this process, because an ordinary one would misread the reset.
      const caller = encrypt(link.plane.connect(link.url) as Socket, { alpn: [] });
      caller.write(request);
      expect(await fateOf(caller)).toEqual({ text: response, how: 'reset' });
    });
  });

  it('encrypts a second delivery too', async () => {
    const link = await linkTo(await serveTls(answering(created)));
    link.always({ does: 'repeat', label: 'twice', when: 'afterwards' });
    link.secure().write(post);
    expect(await link.recorded(2)).toMatchObject([{ status: 201 }, { status: 201 }]);
  });

  it('shakes hands only after a cut has healed', async () => {
    const callee = await serveTcp((raw) => answering(':1\r\n')(new TLSSocket(raw, { isServer: true, ...identity() })));
    const link = await linkTo(callee.port);
    const raw = link.plane.connect(link.url) as Socket;
    const cut = link.plane.cut(() => ['request', 'response']);
    const caller = encrypt(raw, { alpn: [] }).on('error', () => undefined);
    caller.write(incr);
    await expect.poll(() => raw.bytesWritten > 0 && callee.connections.length > 0, { interval: 1 }).toBe(true);
    expect(raw.bytesRead).toBe(0);
    expect(cut.heal()).toBe(1);
    expect(String(await once(caller, 'data'))).toBe(':1\r\n');
  });

  it('says why a caller and the proxy did not agree', async () => {
    const link = await linkTo(await serveTls(() => undefined));
    link.secure({ maxVersion: 'TLSv1.2', ciphers: 'AES128-SHA' });
    await expect.poll(() => link.connections).toMatchObject([{ tlsProblem: 'with the caller: no shared cipher' }]);
  });

  it('resets a caller whose callee refuses', async () => {
    const link = await linkTo(await deadPort());
    expect((await fateOf(link.secure())).how).toBe('reset');
  });

  it('leaves plain connections plain', async () => {
    const link = await linkTo((await serveTcp(answering(':1\r\n'))).port);
    link.plain().write(incr);
    expect(await link.recorded(1)).toMatchObject([{ outcome: 'completed' }]);
  });

  it.each(['S', 'N'])("reads PostgreSQL after the server's %s to the request for TLS", async (consent) => {
    const ready = 'Z\0\0\0\x05I';
    const callee = await serveTcp((raw) =>
      raw.once('data', () => {
        raw.write(consent);
        answering(ready)(
          consent === 'S' ? new TLSSocket(raw, { isServer: true, ...identity() }).on('error', () => undefined) : raw,
        );
      }),
    );
    const link = await linkTo(callee.port);
    const raw = link.plain();
    raw.write('\0\0\0\x08\x04\xd2\x16\x2f', 'latin1');
    expect(String(await once(raw, 'data'))).toBe(consent);
    const caller = consent === 'S' ? link.secure({ socket: raw }) : raw;
    for (const message of ['\0\0\0\x12\0\x03\0\0user\0ann\0\0', 'Q\0\0\0\x0bCOMMIT\0']) {
      caller.write(message);
      expect(String(await once(caller, 'data'))).toBe(ready);
    }
    expect(await link.recorded(1)).toMatchObject([{ protocol: 'postgres', kind: 'COMMIT' }]);
  });
});

describe('a link that adds TLS', () => {
  it('lets a plain caller reach the callee, also with a torn request line', async () => {
    const link = await linkTo(await serveTls(answering(created)), { encrypts: true });
    const caller = link.plane.connect(link.url) as Socket;
    caller.write(post.slice(0, 3));
    await new Promise(setImmediate);
    caller.write(post.slice(3));
    expect(String(await once(caller, 'data'))).toBe(created);
    expect(await link.recorded(1)).toMatchObject([{ protocol: 'http1', status: 201 }]);
  });

  it('lets the TLS of a caller pass', async () => {
    const link = await linkTo(await serveTls(answering(created)), { encrypts: true });
    const caller = link.secure();
    caller.write(post);
    expect(String(await once(caller, 'data'))).toBe(created);
    expect(link.records).toEqual([]);
  });

  it('says so if the callee speaks none', async () => {
    const link = await linkTo((await serveTcp(answering(created))).port, { encrypts: true });
    link.plain().write(post);
    await expect.poll(() => link.connections).toMatchObject([{ tlsProblem: 'with the callee: wrong version number' }]);
  });
});

it('a ClientHello is read once it is complete, and a damaged one does no harm', async () => {
  const callee = await serveTcp(() => undefined);
  const caller = connectTls({ host, port: callee.port, servername: 'db-1', ALPNProtocols: ['h2', 'http/1.1'] });
  await expect.poll(() => callee.connections, { interval: 1 }).toHaveLength(1);
  const [hello] = (await once(callee.connections[0] as Socket, 'data')) as [Buffer];
  caller.destroy();
  expect(wishesIn(hello)).toEqual({ serverName: 'db-1', alpn: ['h2', 'http/1.1'] });
  for (let at = 0; at < hello.length; at += 1) {
    expect([beginsTls(hello.subarray(0, at)), wishesIn(hello.subarray(0, at))]).toEqual([
      at > 5 || undefined,
      undefined,
    ]);
    for (const byte of [0, 255]) expect(() => wishesIn(Buffer.from(hello).fill(byte, at, at + 1))).not.toThrow();
  }
});
