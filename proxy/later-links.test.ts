import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { bytes } from './bytes/protocol.ts';
import { createProxyPlane } from './plane.ts';
import { socketPair } from './socket-pair.ts';

async function setUp() {
  const received: string[] = [];
  const server = createServer((socket) => socket.on('data', (data) => received.push(String(data))).on('error', String));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const plane = createProxyPlane({ protocol: bytes, now: () => 0, onRecord: () => undefined });
  onTestFinished(async () => {
    await plane.close();
    server.close();
  });
  const callee = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
  const send = (from: string) => {
    const [caller, accepted] = socketPair();
    plane.link({ from, to: 'db' }, callee).admit(accepted);
    caller.on('error', String).write(from);
  };
  return { plane, callee, received, send };
}

it('cuts a link that is first used during a cut, and no longer after it', async () => {
  const { plane, received, send } = await setUp();
  const cut = plane.cut(({ from }) => (from === 'free' ? [] : ['request', 'response']));
  send('cut');
  send('free');
  await vi.waitFor(() => expect(received).toEqual(['free']));
  expect(cut.links).toEqual(['cut->db']);
  expect(cut.heal()).toBe(1);
  send('later');
  await vi.waitFor(() => expect(received.toSorted()).toEqual(['cut', 'free', 'later']));
});

it('reaches a callee through its own way of dialling, from each listener of the link', async () => {
  const { plane, callee, received } = await setUp();
  const dial = () => {
    const socket = connect({ ...callee, allowHalfOpen: true });
    return { socket, connect: () => socket };
  };
  const link = plane.link({ from: 'client', to: 'db' }, { host: 'db.example', port: 5432, dial });
  for (const word of ['one', 'two'])
    connect(await link.listen())
      .on('error', String)
      .end(word);
  await vi.waitFor(() => expect(received.toSorted()).toEqual(['one', 'two']));
});
