/** Breaks real connections through real proxies. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { openPlane, serveTcp } from '../proxy/protocols/http1/link/test-support/index.ts';
import { tcp } from '../proxy/protocols/tcp/index.ts';
import { lostConnection } from './faults/lost-connection.ts';
import type { PlannedFault } from './nemesis.ts';
import { allHold, createWorld } from './test-support/index.ts';

/** The link `order-1->replica-1`, to a callee that echoes. */
async function openLink(ports: ReadonlyMap<string, readonly number[]> = new Map()) {
  const { plane, now } = openPlane({ protocol: tcp });
  const callee = await serveTcp((socket) => socket.pipe(socket));
  const { port } = await plane.openEdge({ from: 'order-1', to: 'replica-1' }, { host: '127.0.0.1', port: callee.port });
  /** Returns the function that heals the fault. */
  const start = (options: PlannedFault['options']) => {
    const lasting = Promise.withResolvers<void>();
    const world = createWorld({ target: { ports } });
    const context = { ...world.context, plane, now, sleep: () => lasting.promise };
    const record = lostConnection.inject(
      { id: 'lost-connection-1', nemesis: 'lost-connection', atMs: 0, options },
      context,
      world.signal,
    );
    return async () => {
      lasting.resolve();
      return record;
    };
  };
  /** `result` resolves with what came back, or with the error of the connection. */
  const open = () => {
    const socket = connect({ port, host: '127.0.0.1' });
    onTestFinished(() => void socket.destroy());
    const failed = new Promise((resolve) => socket.on('error', ({ message }) => resolve(message)));
    return { socket, failed, result: Promise.race([failed, once(socket, 'data').then(([bytes]) => String(bytes))]) };
  };
  const call = async (): Promise<unknown> => {
    const { socket, result } = open();
    socket.write('hello');
    return result;
  };
  const openSilent = async () => {
    const before = callee.connections.length;
    const connection = open();
    await expect.poll(() => callee.connections.length).toBe(before + 1);
    return connection;
  };
  return { start, call, openSilent };
}

/** Injects the fault on a link without connections. It lasts until `healed` is called. */
async function inject(options: PlannedFault['options'], ports?: ReadonlyMap<string, readonly number[]>) {
  const { start, call } = await openLink(ports);
  return { call, healed: start(options) };
}

test('the first new connections are lost, and later ones pass', async () => {
  const { start, call } = await openLink();
  await call();
  const healed = start({ to: 'replica', onlyNew: true, count: 2 });
  for (const _ of [1, 2]) expect(await call()).toMatch(/ECONNRESET|EPIPE/);
  expect(await call()).toBe('hello');
  const record = await healed();
  expect(allHold(record)).toBe(true);
  expect(record).toMatchObject({
    targets: ['order-1->replica-1'],
    facts: { brokenConnections: 2 },
    proofs: [{ detail: '2 of 2 connections' }],
  });
});

test('the reset of connections that never carried a byte proves nothing', async () => {
  const { start, call, openSilent } = await openLink();
  const silent = await openSilent();
  const healed = start({});
  expect(await silent.failed).toMatch(/ECONNRESET/);
  for (const _ of [1, 2]) expect(await call()).toMatch(/ECONNRESET|EPIPE/);
  expect((await healed()).proofs).toMatchObject([
    { holds: false, detail: '3 of 3 connections; 3 of them had never carried a byte' },
  ]);
});

test.each([{}, { count: 1 }])('with %j, a connection in use is a proof, also beside a silent one', async (options) => {
  const { start, openSilent } = await openLink();
  await openSilent();
  const used = await openSilent();
  used.socket.write('hello');
  await used.result;
  const healed = start(options);
  expect(await used.failed).toMatch(/ECONNRESET/);
  expect(allHold(await healed())).toBe(true);
});

test('a connection that breaks after its first bytes is a proof', async () => {
  const { start, openSilent } = await openLink();
  const healed = start({ afterBytes: 2, direction: 'request' });
  const { socket } = await openSilent();
  socket.write('hello');
  await expect.poll(() => socket.destroyed).toBe(true);
  expect(allHold(await healed())).toBe(true);
});

test('after healing, connections pass', async () => {
  const { call, healed } = await inject({});
  expect(await call()).toMatch(/ECONNRESET|EPIPE/);
  await healed();
  expect(await call()).toBe('hello');
});

test.each([
  [{ from: 'payment' }, 'could not aim: there were no such connections'],
  [{ port: '1' }, 'could not aim: there were no such connections'],
  [{ afterBytes: 1000 }, '0 of 1 connections'],
])('with %j nothing breaks, and the proof says so', async (options, detail) => {
  const { call, healed } = await inject(options);
  expect(await call()).toBe('hello');
  expect((await healed()).proofs).toMatchObject([{ holds: false, detail }]);
});

test('a port can have a name', async () => {
  const ports = new Map([
    ['client', [1]],
    ['peer', [2]],
  ]);
  const { call } = await inject({ port: 'peer' }, ports);
  expect(await call()).toBe('hello');
  await expect((await inject({ port: 'pear' }, ports)).healed()).rejects.toThrow(
    'lost-connection: port=pear; expected a number, or one of client, peer',
  );
});

test.each([
  [{ direction: 'both' }, 'direction=both; expected request or response'],
  [{ afterBytes: -1 }, 'afterBytes=-1; expected a whole number, 0 or more'],
  [{ port: 'main' }, 'port=main; expected a number, since the target names no `ports`'],
])('%j is refused', async (options, message) => {
  await expect((await inject(options)).healed()).rejects.toThrow(message);
});
