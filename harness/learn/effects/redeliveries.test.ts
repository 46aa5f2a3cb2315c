import { expect, it } from 'vitest';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { Redeliveries } from './redeliveries.ts';

function following(protocol = 'nats') {
  let now = 0;
  const redeliveries = new Redeliveries(() => now);
  const usual = { protocol, from: 'worker-1', to: 'broker-1', outcome: 'completed', forwardedAt: 0, messages: ['m'] };
  const add = (record: Partial<TrafficRecord>): void =>
    redeliveries.add({ ...usual, endedAt: now, ...record } as TrafficRecord, 'broker', 'broker/open');
  function heldAt(seconds: number): readonly string[] {
    now = seconds * 1e9;
    return redeliveries.held.map(({ key, due }) => `${key} ${due}`);
  }
  return { redeliveries, add, heldAt };
}

it('holds a message until its time, and then has it due until it is acknowledged', () => {
  const { add, heldAt } = following();
  add({ purpose: 'delivery', redelivery: { inMs: 30_000 } });
  expect([heldAt(30), heldAt(33)]).toEqual([['m later'], ['m now']]);
  add({ purpose: 'ack', forwardedAt: undefined as never });
  expect(heldAt(34)).toEqual(['m now']);
  add({ purpose: 'ack' });
  expect(heldAt(35)).toEqual([]);
});

it('drops a message once its last delivery is over', () => {
  const { redeliveries, add, heldAt } = following();
  add({ purpose: 'delivery', redelivery: { inMs: 1000, left: 0 } });
  expect([heldAt(1), redeliveries.isDropped('m')]).toEqual([['m later'], false]);
  expect([heldAt(4), redeliveries.isDropped('m')]).toEqual([[], true]);
});

it('counts the deliveries of a message that circles through a delay, and forgets one that stays away', () => {
  const { redeliveries, add, heldAt } = following('amqp');
  const rejected = { purpose: 'ack', redelivery: { inMs: 1000, isUncertain: true } } as const;
  for (const record of [rejected, { purpose: 'delivery' }, rejected, { purpose: 'delivery' }, rejected] as const)
    add(record);
  expect(redeliveries.held).toMatchObject([{ key: 'm', due: 'later', deliveries: 2 }]);
  expect(heldAt(4)).toEqual([]);
});

it('tells delayed messages apart by their route and their delay', () => {
  const { redeliveries, add } = following('amqp');
  add({ name: 'publish later reminder', messages: ['a'], redelivery: { inMs: 60_000, isUncertain: true } });
  add({ name: 'publish later invoice', messages: ['b'], redelivery: { inMs: 5000, isUncertain: true } });
  expect(redeliveries.held).toMatchObject([
    { key: 'publish later reminder', delayMs: 60_000 },
    { key: 'publish later invoice', delayMs: 5000 },
  ]);
});

it('takes no message for dropped that comes again after its supposed limit', () => {
  const { redeliveries, add, heldAt } = following('amqp');
  add({ purpose: 'work', redelivery: { inMs: 0, left: 0 } });
  add({ purpose: 'delivery' });
  expect([heldAt(4), redeliveries.isDropped('m')]).toEqual([[], false]);
});

it('waits for a session of Kafka after a consumer has ended, and not after another node', () => {
  const { redeliveries, add, heldAt } = following('kafka');
  add({ purpose: 'delivery' });
  redeliveries.nodeEnded('api-1');
  expect(heldAt(1)).toEqual([]);
  redeliveries.nodeEnded('worker-1');
  expect([heldAt(46), heldAt(49)]).toEqual([['unseen later'], []]);
});
