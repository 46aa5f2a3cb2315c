/** AMQP 0-9-1, as RabbitMQ speaks it. Publishes, deliveries and acknowledgements are requests. */
import { type MessageReader, messageProtocol, type ReaderContext } from '../../messages/index.ts';
import type { FirstBytes } from '../../protocol.ts';
import { AmqpReader, protocolHeader } from './reader.ts';

export const createReader = (context: ReaderContext): MessageReader => new AmqpReader(context);

export function recognise({ fromCaller, fromCallee }: FirstBytes): boolean | undefined {
  const begun = fromCaller.subarray(0, protocolHeader.length);
  if (!begun.equals(protocolHeader.subarray(0, begun.length))) return false;
  if (begun.length === protocolHeader.length) return true;
  return fromCallee.length === 0 ? undefined : false;
}

export const amqp = messageProtocol(
  {
    name: 'amqp',
    description: 'AMQP 0-9-1 (RabbitMQ), with every publish, delivery and acknowledgement as a request.',
    rewrites: ['fail', 'redeliver'],
    recognise,
  },
  createReader,
);
