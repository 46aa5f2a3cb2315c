/** Faults break connections, whatever is spoken there. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { ConnectionFault } from '../../../../core/contracts/links.ts';
import type { ConnectionRecord } from '../../../../core/evidence/index.ts';
import type { LinkProtocol } from '../../../protocol.ts';
import { redis } from '../../redis/index.ts';
import { tcp } from '../../tcp/index.ts';
import { http1 } from '../index.ts';
import { callTcp, openPlane, passTime, serveTcp } from './test-support/index.ts';

const all = {
  direction: 'response',
  afterBytes: 0,
  oneWay: false,
  chooses: ({ edge }) => edge.from === 'caller',
  broke: () => undefined,
} satisfies ConnectionFault;

const spoken: [string, LinkProtocol, string, string][] = [
  ['bytes', tcp, 'ask;', 'the answer'],
  ['HTTP/1', http1, 'GET / HTTP/1.1\r\nHost: a\r\n\r\n', 'HTTP/1.1 200 OK\r\nContent-Length: 10\r\n\r\nthe answer'],
  ['HTTP/1 that turns out to be something else', http1, '\0\0\0\u0004ask;', 'the answer'],
  ['Redis', redis, '*1\r\n$4\r\nPING\r\n', '$10\r\nthe answer\r\n'],
];

describe.each(spoken)('a connection with %s', (_, protocol, ask, answer) => {
  async function open() {
    const connections: ConnectionRecord[] = [];
    const plane = openPlane({ protocol, onConnection: (record) => connections.push(record) });
    const asked = { bytes: 0 };
    const callee = await serveTcp((socket) =>
      socket.on('data', (bytes: Buffer) => {
        asked.bytes += bytes.length;
        if (socket.writable) socket.write(answer);
      }),
    );
    const port = await plane.edgeTo(callee.port);
    return { plane, callee, port, asked, connections };
  }

  /** Asks once, and gets the answer. The connection can then end in one direction only. */
  async function askOnce(port: number) {
    const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true, noDelay: true });
    onTestFinished(() => void socket.destroy());
    let received = '';
    socket.on('data', (bytes: Buffer) => (received += bytes.toString('latin1')));
    socket.on('error', () => undefined);
    socket.write(ask);
    while (received.length < answer.length) await once(socket, 'data');
    return { socket, received: () => received };
  }

  test('is reset on both sides', async () => {
    const { plane, callee, port, connections } = await open();
    const caller = await callTcp(port);
    caller.socket.write(ask);
    await caller.until('the answer');
    const calleeFailed = new Promise((resolve) => callee.connections[0]?.on('error', resolve));
    const heal = plane.plane.breakConnections(all);
    expect(await caller.closed).toBe('reset');
    expect(await calleeFailed).toMatchObject({ code: 'ECONNRESET' });
    heal();
    await askOnce(port);
    expect(connections).toMatchObject([{ ended: 'reset', faults: ['reset'] }]);
  });

  test('is reset in the middle of a response', async () => {
    const { plane, port } = await open();
    const caller = await callTcp(port);
    let broken = 0;
    plane.plane.breakConnections({ ...all, afterBytes: answer.length + 7, broke: () => (broken += 1) });
    caller.socket.write(ask);
    await caller.until('the answer');
    expect(broken).toBe(0);
    caller.socket.write(ask);
    await caller.closed;
    expect(caller.received().toString('latin1')).toBe(answer + answer.slice(0, 7));
    expect(broken).toBe(1);
  });

  test('can end for the caller alone, which still reaches the callee', async () => {
    const { plane, port, asked, connections } = await open();
    const { socket, received } = await askOnce(port);
    plane.plane.breakConnections({ ...all, oneWay: true, afterBytes: 3 });
    const ended = once(socket, 'end');
    socket.write(ask);
    await ended;
    socket.write(ask);
    while (asked.bytes < 3 * ask.length) await passTime(plane, 1);
    expect(received()).toBe(answer + answer.slice(0, 3));
    socket.destroy();
    while (connections.every(({ faults }) => faults.length === 0)) await passTime(plane, 1);
    expect(connections.find(({ faults }) => faults.length > 0)).toMatchObject({ faults: ['half-closed'] });
  });

  test('can end for the callee alone, which can still answer', async () => {
    const { plane, callee, port } = await open();
    const { socket, received } = await askOnce(port);
    const [atCallee] = callee.connections;
    const ended = new Promise((resolve) => atCallee?.on('end', resolve));
    plane.plane.breakConnections({ ...all, oneWay: true, direction: 'request' });
    await ended;
    const before = received();
    atCallee?.write(answer);
    while (received().length < before.length + answer.length) await once(socket, 'data');
  });

  test('never reaches the callee if it is new', async () => {
    const { plane, callee, port } = await open();
    const before = await askOnce(port);
    let left = 2;
    plane.plane.breakConnections({ ...all, chooses: ({ isNew }) => isNew && left-- > 0 });
    for (let attempt = 0; attempt < 2; attempt += 1) {
      const lost = connect({ port, host: '127.0.0.1' });
      lost.write(ask);
      expect(await new Promise((resolve) => lost.on('error', resolve))).toMatchObject({
        code: expect.stringMatching(/ECONNRESET|EPIPE/) as string,
      });
    }
    await askOnce(port);
    expect(callee.connections).toHaveLength(2);
    expect(before.socket.destroyed).toBe(false);
  });
});

test.each(spoken.filter(([, { actions }]) => actions.length > 0).filter(([name]) => !name.includes('else')))(
  'a response that a broken connection keeps from the caller counts as lost: %s',
  async (_, protocol, ask, answer) => {
    const plane = openPlane({ protocol });
    const callee = await serveTcp((socket) => socket.on('data', () => socket.write(answer)));
    const socket = connect({ port: await plane.edgeTo(callee.port), host: '127.0.0.1', allowHalfOpen: true });
    onTestFinished(() => void socket.destroy());
    socket.resume();
    plane.plane.breakConnections({ ...all, oneWay: true, afterBytes: 4 });
    socket.write(ask);
    const [record] = await plane.recorded(1);
    expect(record).toMatchObject({ outcome: 'dropped', status: 200 });
    expect(record?.respondedAt).toBeDefined();
  },
);

test('a request may have been carried out if its connection was reset before the response', async () => {
  const plane = openPlane();
  const callee = await serveTcp((socket) => void socket.resume());
  const caller = await callTcp(await plane.edgeTo(callee.port));
  caller.socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
  while ((callee.connections[0]?.bytesRead ?? 0) === 0) await passTime(plane, 1);
  plane.plane.breakConnections(all);
  expect((await plane.recorded(1)).find(({ from }) => from === 'caller')).toMatchObject({ outcome: 'callee-closed' });
});
