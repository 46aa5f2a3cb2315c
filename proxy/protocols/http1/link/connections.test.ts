/** What the links record of each connection, whatever is spoken there. */
import { expect, test } from 'vitest';
import type { ConnectionRecord } from '../../../../core/evidence/index.ts';
import { tcp } from '../../tcp/index.ts';
import { callTcp, openPlane, serveTcp } from './test-support/index.ts';

test('has the bytes each way, how it ended, and what faults did to it', async () => {
  const records: ConnectionRecord[] = [];
  const plane = openPlane({ protocol: tcp, onConnection: (record) => records.push(record) });
  const callee = await serveTcp((socket) => {
    socket.pipe(socket);
    socket.write('hello;');
  });
  const port = await plane.edgeTo(callee.port);
  const [orderly, cut] = [await callTcp(port), await callTcp(port)];
  await Promise.all([orderly, cut].map((caller) => caller.until('hello;')));
  orderly.socket.end('bye;');
  expect(await orderly.closed).toBe('end');
  const partition = plane.plane.cut(() => ['request', 'response']);
  cut.socket.write('late;');
  partition.heal();
  await cut.until('late;');
  await plane.plane.close();
  expect(await cut.closed).not.toBeUndefined();
  const common = { edge: 'caller->callee', port: callee.port, protocol: 'tcp' };
  expect(records).toMatchObject([
    { ...common, requestBytes: 4, responseBytes: 10, ended: 'closed', faults: [] },
    { ...common, requestBytes: 5, responseBytes: 11, faults: ['cut'] },
  ]);
  for (const { openedAt, closedAt } of records) expect(closedAt).toBeGreaterThan(openedAt);
});
