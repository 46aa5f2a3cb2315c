import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import type { ConnectionRecord } from '../../../core/evidence/index.ts';
import { createProxyPlane } from '../../index.ts';
import { tcp } from './index.ts';

async function linkTo(serve: (caller: Socket) => void) {
  const server = createServer({ allowHalfOpen: true }, serve).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const connections: ConnectionRecord[] = [];
  const plane = createProxyPlane({
    protocol: tcp,
    now: () => 0,
    onRecord: () => undefined,
    onConnection: (one) => connections.push(one),
  });
  onTestFinished(async () => {
    await plane.close();
    server.close();
  });
  const { port } = await plane.openEdge(
    { from: 'caller', to: 'callee' },
    { host: '127.0.0.1', port: (server.address() as AddressInfo).port },
  );
  return { plane, connections, dial: () => connect({ port, host: '127.0.0.1', noDelay: true }) };
}

test('the bytes of several connections arrive unaltered and are counted, also where the receiver falls behind', async () => {
  // More than the buffers of the operating system take before the receiver reads.
  const length = 16 * 1024 * 1024;
  const { connections, dial } = await linkTo((caller) => {
    const parts: Buffer[] = [];
    caller.on('data', (part: Buffer) => parts.push(part)).on('end', () => caller.end(Buffer.concat(parts)));
  });
  const [slow, fast] = [randomBytes(length), randomBytes(length)];
  const late = dial().end(slow);
  await once(late, 'readable');
  expect((await buffer(dial().end(fast))).equals(fast)).toBe(true);
  expect((await buffer(late)).equals(slow)).toBe(true);
  const counted = { requestBytes: length, responseBytes: length, ended: 'closed' };
  await expect.poll(() => connections).toMatchObject([counted, counted]);
});

test('bytes that no fault touches wait behind those that one delays', async () => {
  const { plane, dial } = await linkTo((caller) => caller.pipe(caller));
  const caller = dial();
  caller.write('0');
  await once(caller, 'data');
  caller.pause();
  let heal = (): void => undefined;
  const until = new Promise<void>((resolve) => {
    heal = resolve;
  });
  let seen = 0;
  plane.addRule({
    id: 'first-piece',
    decide: () => undefined,
    decideBytes: (_, direction) => {
      if (direction === 'response') return undefined;
      seen += 1;
      return seen === 1 ? { does: 'delay', ms: 3_600_000, until, passed: () => undefined } : undefined;
    },
  });
  for (const piece of [1, 2]) {
    caller.write(String(piece));
    await expect.poll(() => seen).toBe(piece);
  }
  heal();
  expect((await buffer(caller.end())).toString()).toBe('12');
});
