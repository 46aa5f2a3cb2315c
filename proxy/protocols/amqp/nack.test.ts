/** The nack of a fault, between real sockets. */
import { expect, it } from 'vitest';
import { callTcp, openPlane, serveTcp } from '../http1/link/test-support/index.ts';
import { amqp } from './index.ts';
import { ack, broker, client, heartbeat, nack, opening, publish, selectConfirms } from './test-support/frames.ts';

const nowhere = 'amq.seamproof.nowhere';

/** Publishes, and a fault fails those with the key `fail`. The broker responds once it has all, up to a heartbeat. */
async function exchange(publishes: readonly Buffer[][], confirms: Buffer) {
  const plane = openPlane({ protocol: amqp });
  plane.plane.addRule({
    id: 'nack',
    decide: ({ key }) => (key === 'fail' ? { label: 'failed', does: 'fail' } : undefined),
  });
  let heard = Buffer.alloc(0);
  const callee = await serveTcp((socket) =>
    socket.on('data', (bytes: Buffer) => {
      heard = Buffer.concat([heard, bytes]);
      if (heard.includes(heartbeat)) socket.end(confirms);
    }),
  );
  const caller = await callTcp(await plane.edgeTo(callee.port));
  const before = client(opening.bytes, selectConfirms()).bytes;
  caller.socket.write(client(before, ...publishes, heartbeat).bytes);
  const records = (await plane.recorded(publishes.length + 2)).filter(({ method }) => method === 'publish');
  await caller.closed;
  return {
    heard: heard.subarray(before.length, -heartbeat.length),
    told: caller.received(),
    records: records.map(({ effect, faults }) => [effect, ...faults].join(' ')),
  };
}

it('sends the message to no queue, where it is not returned, and turns its ack into a nack', async () => {
  expect(await exchange([publish('fail', { isMandatory: true }), publish('a')], broker(ack(1), ack(2)).bytes)).toEqual({
    heard: client(publish(nowhere), publish('a')).bytes,
    told: broker(nack(1), ack(2)).bytes,
    records: ['none failed', 'applied'],
  });
});

it.each([
  [
    ['a', 'fail', 'b'],
    [nack(2), ack(3, true)],
  ],
  [
    ['a', 'fail', 'fail'],
    [nack(2), nack(3), ack(1, true)],
  ],
  [
    ['fail', 'fail', 'fail'],
    [nack(1), nack(2), nack(3)],
  ],
])('splits one ack for the publishes %j', async (keys, expected) => {
  const { told, records } = await exchange(
    keys.map((key) => publish(key)),
    ack(3, true),
  );
  expect(told).toEqual(broker(expected).bytes);
  expect(records).toEqual(keys.map((key) => (key === 'fail' ? 'none failed' : 'applied')));
});

it('spares a message whose headers route it too, since a queue would get it all the same', async () => {
  const copied = publish('fail', { table: '\x02CCA\x00\x00\x00\x00' });
  expect(await exchange([copied], ack(1))).toEqual({ heard: client(copied).bytes, told: ack(1), records: ['applied'] });
});
