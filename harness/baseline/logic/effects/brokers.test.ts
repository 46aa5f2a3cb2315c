import { expect, it } from 'vitest';
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import { brokerReader } from './brokers.ts';

it.each([
  ['kafka', []],
  // There, equal messages have one name.
  ['amqp', ['broker/unacknowledged-by-worker']],
])('in %s, a delivery of what was acknowledged before leaves %j', async (protocol, expected) => {
  const listeners: ((record: TrafficRecord) => void)[] = [];
  const plane = { onTraffic: (listener: (typeof listeners)[number]) => listeners.push(listener) };
  const reader = brokerReader(
    plane as never,
    String,
    () => false,
    () => 0,
  );
  const common = { protocol, from: 'worker', to: 'broker', method: '', messages: ['7'], forwardedAt: 1 };
  for (const purpose of ['delivery', 'ack', 'delivery'])
    for (const listener of listeners) listener({ ...common, purpose, effect: 'applied' } as never);
  expect((await reader.read()).tables.map(({ name }) => name)).toEqual(expected);
});
