import { once } from 'node:events';
import net, { type AddressInfo, type Socket } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { OwnClient, PerformOperation } from '../definition.ts';
import { type Redirects, redirectsOf } from '../places.ts';
import { postgres } from '../postgres/index.ts';
import { redis } from '../redis/index.ts';
import { perform } from './perform.ts';
import { Sessions } from './sessions.ts';
import { interceptConnections } from './sockets.ts';

/** Performs operations of one logical client. */
function performerOf<Session>(own: OwnClient<Session>) {
  const client = own as OwnClient;
  const sessions = new Sessions(client, [], () => undefined);
  onTestFinished(() => sessions.closeAll());
  return async (read: PerformOperation<Session>, signal = new AbortController().signal): Promise<string> => {
    const reply = await perform(
      { client, sessions, operations: { read: read as PerformOperation<unknown> } },
      {
        does: 'invoke',
        id: 1,
        operation: { f: 'read', value: null, process: 0 },
        endpoint: { node: 'db-1', url: 'http://127.0.0.1:1' },
      },
      { workload: 'any', options: {}, signal, library: (name) => import(name) },
    );
    return reply.says === 'failed' ? `${reply.error.code}: ${reply.error.message}` : reply.says;
  };
}

const throws = (): never => {
  throw new Error('closed state');
};

const closable: OwnClient<{ isClosed: boolean }> = {
  connect: () => ({ isClosed: false }),
  close: (session) => Object.assign(session, { isClosed: true }),
};

test.each([
  ['returns', () => 1, 'done'],
  ['throws', throws, 'timeout: closed state'],
])('a read that %s after its deadline closes only its own connection', async (_, end, expected) => {
  const run = performerOf(closable);
  const [deadline, events] = [new AbortController(), new EventTarget()];
  const used: { isClosed: boolean }[] = [];
  const began = once(events, 'began');
  const late = run(async (_operation, session) => {
    used.push(session);
    events.dispatchEvent(new Event('began'));
    await once(events, 'answer');
    return end();
  }, deadline.signal);
  await began;
  deadline.abort();
  await run((_operation, session) => used.push(session));
  events.dispatchEvent(new Event('answer'));
  expect(await late).toBe(expected);
  expect(used).toEqual([{ isClosed: true }, { isClosed: false }]);
});

test('an operation that returned is no refusal, even if its result is no data', async () => {
  const run = performerOf({ ...closable, isRefusal: () => true });
  expect(await run(() => Number.NaN)).toBe('unexpected-response: the operation returned NaN');
});

test('an operation that lost its connection before it did anything was not served', async () => {
  const run = performerOf({ ...closable, isRefusal: () => true, isOpen: ({ isClosed }) => !isClosed });
  expect(await run(throws)).toBe('refused: closed state');
  expect(await run((_operation, session) => closable.close?.(session) && throws())).toBe('unavailable: closed state');
});

describe('connections of a client', () => {
  function intercept(redirects: Redirects): void {
    const { connect } = net.Socket.prototype;
    onTestFinished(() => void Object.assign(net.Socket.prototype, { connect }));
    interceptConnections(redirects);
  }

  /** A server that ends a connection as soon as it gets a byte. */
  async function serve(): Promise<number> {
    const server = net.createServer((socket) => socket.on('data', () => socket.end()).on('error', () => undefined));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    return (server.address() as AddressInfo).port;
  }

  async function open(port: number): Promise<Socket> {
    const socket = net.connect(port, '127.0.0.1').resume();
    await once(socket, 'connect');
    return socket;
  }

  async function lose(socket: Socket): Promise<void> {
    socket.write('x');
    await once(socket, 'close');
  }

  test('an error says whether the connection of the session had ended', async () => {
    intercept(new Map());
    const port = await serve();
    const run = performerOf({ connect: () => open(port), close: (socket) => socket.destroy() });
    const connected = 'unexpected-response: the client threw: closed state';
    expect(await run(throws)).toBe(connected);

    await run((_operation, socket) => lose(socket));
    expect(await run(throws)).toBe(
      'unexpected-response: the client threw after its connection had ended: closed state',
    );

    await run((_operation, socket) => lose(socket));
    await run(() => 1);
    expect(await run(throws), 'the session has worked since').toBe(connected);

    expect(await run(() => open(port).then(lose).then(throws)), 'a connection for one request').toBe(connected);
  });

  test('lead to the proxy of a node under each of its names, and elsewhere as they are', async () => {
    const [node, proxy, other] = [await serve(), await serve(), await serve()];
    const endpoints = [{ node: 'db-1', url: `http://127.0.0.1:${proxy}` }];
    intercept(redirectsOf(new Map([['db-1', `http://127.0.0.1:${node}`]]), endpoints, () => '127.0.0.2'));
    const reached = (connect: (listener: () => void) => Socket): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        const socket = connect(() => {
          resolve(socket.remotePort);
          socket.destroy();
        }).on('error', reject);
      });
    expect(await reached((listener) => net.connect({ host: '127.0.0.2', port: node }, listener))).toBe(proxy);
    expect(await reached((listener) => net.connect(node, undefined, listener))).toBe(proxy);
    expect(await reached((listener) => new net.Socket().connect(node, '127.0.0.1', listener))).toBe(proxy);
    expect(await reached((listener) => new net.Socket().connect({ host: 'LOCALHOST', port: node }, listener))).toBe(
      proxy,
    );
    expect(await reached((listener) => net.connect(other, '127.0.0.1', listener))).toBe(other);
  });
});

test.each([
  [redis(), new Error('READONLY You cannot write against a replica.'), 'unavailable'],
  [redis(), new Error('WRONGTYPE Operation against a key'), 'refused'],
  [postgres(), Object.assign(new Error('lock timeout'), { code: '55P03' }), 'unavailable'],
  [postgres(), Object.assign(new Error('read-only transaction'), { code: '25006' }), 'unavailable'],
  [postgres(), Object.assign(new Error('could not serialize'), { code: '40001' }), 'refused'],
])('a refusal is an answer only if it is about the request (%#)', async (client, error, code) => {
  const run = performerOf({
    ...closable,
    isRefusal: () => true,
    isOutage: (thrown) => client.isOutage?.(thrown) === true,
  });
  expect(await run(() => Promise.reject(error))).toBe(`${code}: ${error.message}`);
});
