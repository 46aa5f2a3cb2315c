import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer, text } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { freePorts } from '../../core/util/ports.ts';
import { Door } from './door.ts';
import { splice } from './splice.ts';
import { Tunnel } from './tunnel.ts';

/** Two ends whose bytes arrive in pieces. The far one connects to the port that it is asked for. */
function tunnels(pieceBytes = 70_001) {
  const pass = (to: () => Tunnel) => (bytes: Buffer) => {
    for (let at = 0; at < bytes.length; at += pieceBytes) to().feed(bytes.subarray(at, at + pieceBytes));
  };
  const near: Tunnel = new Tunnel({ side: 'harness', write: pass(() => far), accept: () => undefined });
  const far: Tunnel = new Tunnel({
    side: 'relay',
    write: pass(() => near),
    accept(wish, socket) {
      const callee = connect({ host: '127.0.0.1', port: (wish as { port: number }).port, allowHalfOpen: true });
      splice(callee, socket);
      callee.on('connect', () => socket.confirm());
    },
  });
  onTestFinished(() => {
    near.close();
    far.close();
  });
  return { near, call: (port: number) => near.socket().open({ port }) };
}

async function serve(handle: (socket: Socket) => void, port = 0) {
  const server = createServer({ allowHalfOpen: true }, (socket) => handle(socket.on('error', String)));
  await once(server.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { server, port: (server.address() as AddressInfo).port };
}

/** What a socket receives, and how it ends. */
async function fateOf(socket: Socket) {
  let received = '';
  socket.on('data', (bytes) => {
    received += bytes;
  });
  const how = await once(socket, 'end').then(
    () => 'end',
    ({ code }) => code,
  );
  return [received, how];
}

const digest = (bytes: Buffer) => createHash('sha256').update(bytes).digest('hex');

it('carries more than its window both ways unchanged, and a half-close', async () => {
  const { port } = await serve(
    (socket) => void buffer(socket.iterator({ destroyOnReturn: false })).then((all) => socket.end(all)),
  );
  const sent = randomBytes(5_000_000);
  expect(digest(await buffer(tunnels().call(port).end(sent)))).toBe(digest(sent));
});

it('reads frames that arrive byte by byte', async () => {
  const { port } = await serve((socket) => socket.pipe(socket));
  expect(await text(tunnels(1).call(port).end('hello'))).toBe('hello');
});

it('reports a closed port as a refusal', async () => {
  const [port = 0] = await freePorts(1);
  expect(await fateOf(tunnels().call(port))).toEqual(['', 'ECONNREFUSED']);
});

it.each([
  ['end', (socket: Socket) => socket.end('last')],
  ['ECONNRESET', (socket: Socket) => socket.write('last', () => socket.resetAndDestroy())],
])('passes on the last bytes and then %s, each time', async (how, finish) => {
  const { port } = await serve((socket) => socket.once('data', () => finish(socket)));
  const { call } = tunnels();
  for (let round = 0; round < 30; round += 1) {
    const socket = call(port);
    socket.write('go');
    expect(await fateOf(socket)).toEqual(['last', how]);
    socket.destroy();
  }
});

it.each([
  ['resetAndDestroy', 'ECONNRESET'],
  ['destroy', 'end'],
] as const)('lets the callee see %s as %s', async (verb, how) => {
  const { server, port } = await serve(() => undefined);
  const socket = tunnels().call(port);
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')]);
  socket[verb]();
  expect(await fateOf(accepted)).toEqual(['', how]);
});

it('holds up neither memory nor other connections for a reader that has stalled', async () => {
  const flood = Buffer.alloc(1 << 20);
  const pump = (socket: Socket): void => void socket.write(flood, (error) => error ?? pump(socket));
  const [flooding, echo] = [await serve(pump), await serve((socket) => socket.pipe(socket))];
  const { call } = tunnels();
  const stalled = call(flooding.port);
  await vi.waitFor(() => expect(stalled.bytesRead).toBeGreaterThanOrEqual(1 << 20));
  for (let round = 0; round < 30; round += 1) expect(await text(call(echo.port).end('free'))).toBe('free');
  expect(stalled.bytesRead).toBeLessThan(2 << 20);
});

it('resets what is open or opened later once it is closed, and refuses bytes that are no frames', async () => {
  const { port } = await serve(() => undefined);
  const { near, call } = tunnels();
  const open = call(port);
  await once(open, 'connect');
  near.close();
  expect(await Promise.all([fateOf(open), fateOf(call(port))])).toEqual(Array(2).fill(['', 'ECONNRESET']));
  expect(() => near.feed(Buffer.from('OCI runtime exec failed'))).toThrow('something else');
});

it('keeps a door open only while the port behind it is', async () => {
  const [port = 0, doorPort = 0] = await freePorts(2);
  const { call } = tunnels();
  const door = new Door({ host: '127.0.0.1', port: doorPort }, () => call(port));
  onTestFinished(() => door.close());
  const knock = () => fateOf(connect(doorPort, '127.0.0.1'));
  expect(await knock()).toEqual(['', 'ECONNREFUSED']);
  const { server } = await serve((socket) => socket.end('in'), port);
  await expect.poll(knock).toEqual(['in', 'end']);
  server.close();
  await expect.poll(knock).toEqual(['', 'ECONNREFUSED']);
});
