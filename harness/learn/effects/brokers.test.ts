import { expect, it } from 'vitest';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { allRows } from '../../system/index.ts';
import { brokerReader } from './brokers.ts';

function openReader() {
  const listeners: ((record: TrafficRecord) => void)[] = [];
  const plane = { onTraffic: (listener: (typeof listeners)[number]) => listeners.push(listener) };
  const reader = brokerReader(
    plane as never,
    String,
    () => false,
    () => 0,
  );
  return { reader, listeners };
}

it.each([
  ['kafka', []],
  // There, equal messages have one name.
  ['amqp', ['broker/unacknowledged-by-worker']],
])('in %s, a delivery of what was acknowledged before leaves %j', async (protocol, expected) => {
  const { reader, listeners } = openReader();
  const common = { protocol, from: 'worker', to: 'broker', method: '', messages: ['7'], forwardedAt: 1 };
  for (const purpose of ['delivery', 'ack', 'delivery'])
    for (const listener of listeners) listener({ ...common, purpose, effect: 'applied' } as never);
  expect((await reader.read()).tables.map(({ name }) => name)).toEqual(expected);
});

it.each([
  ['ack', { forwardedAt: 1 }, ['S/C/11@3', 'S/D/9@1']],
  ['term', { forwardedAt: 1, redelivery: { inMs: 0, left: 0 } }, ['S/C/10@2', 'S/C/11@3', 'S/D/9@1']],
  ['lost ack', {}, ['S/C/9@1', 'S/C/10@2', 'S/C/11@3', 'S/D/9@1']],
])('a cumulative %s of JetStream leaves what it does not cover', async (method, rest, expected) => {
  const { reader, listeners } = openReader();
  const tell = (record: object): void => {
    const common = { protocol: 'nats', from: 'worker', to: 'broker', method: '', outcome: 'completed', endedAt: 0 };
    for (const listener of listeners) listener({ ...common, ...record } as never);
  };
  tell({ purpose: 'ack', forwardedAt: 1 });
  for (const message of ['S/C/9@1', 'S/C/10@2', 'S/C/11@3', 'S/D/9@1'])
    tell({ purpose: 'delivery', messages: [message], redelivery: { inMs: 30_000 } });
  tell({ purpose: 'ack', method, messages: ['S/C/10@2'], isCumulative: true, ...rest });
  expect((await reader.read()).tables.flatMap((table) => [...allRows(table).keys()])).toEqual(expected);
  expect((await reader.held?.())?.map(({ key }) => key)).toEqual(expected);
});
