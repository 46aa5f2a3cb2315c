/**
 * The protocol between NATS and its clients, with JetStream. Publishes, deliveries and acknowledgements are requests.
 */
import { type MessageReader, messageProtocol, type ReaderContext } from '../../messages/index.ts';
import type { FirstBytes } from '../../protocol.ts';
import { createConsumers } from './consumers.ts';
import { NatsReader } from './reader.ts';

const greeting = 'INFO {';

export const createReader = ({ shared }: Pick<ReaderContext, 'shared'>): MessageReader =>
  new NatsReader(shared(createConsumers));

export function recognise({ fromCaller, fromCallee }: FirstBytes): boolean | undefined {
  const begun = fromCallee.toString('latin1', 0, greeting.length);
  if (begun === '') return fromCaller.length === 0 ? undefined : false;
  return greeting.startsWith(begun) && (begun === greeting || undefined);
}

export const nats = messageProtocol(
  {
    name: 'nats',
    description: 'NATS and JetStream, with every publish, delivery and acknowledgement as a request.',
    rewrites: ['fail', 'redeliver'],
    recognise,
    // After the greeting, the client simply begins its handshake.
    upgrade: () => ({ fromCaller: 0, fromCallee: 0 }),
  },
  createReader,
);
