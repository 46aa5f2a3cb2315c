import { messageProtocol } from '../../messages/index.ts';
import type { FirstBytes } from '../../protocol.ts';
import { headerOf, lengthOfRequest, requestHeaderBytes } from './message.ts';
import { KafkaReader } from './reader.ts';

/** So much of the client's id is looked at. */
const clientIdBytes = 8;

/**
 * Kafka has no greeting, so a plausible header has to do. The start of PostgreSQL reads like Metadata in version 0, but
 * has text where the correlation id and the length of the client's id would be.
 */
export function recognise({ fromCaller, fromCallee }: FirstBytes): boolean | undefined {
  if (fromCaller.length === 0 && fromCallee.length > 0) return false;
  if ([0, 4, 6].some((at) => (fromCaller[at] ?? 0) !== 0)) return false;
  if (fromCaller.length < requestHeaderBytes) return undefined;
  const { key, version, end } = headerOf(fromCaller);
  // A length and zeros would be Produce in version 0, which no client sends any more, and many other protocols.
  if (lengthOfRequest(fromCaller, 0) === undefined || (key === 0 && version === 0)) return false;
  const wanted = Math.min(end, requestHeaderBytes + clientIdBytes);
  if (fromCaller.subarray(requestHeaderBytes, wanted).some((byte) => byte < 0x20)) return false;
  return fromCaller.length < wanted ? undefined : true;
}

export const kafka = messageProtocol(
  {
    name: 'kafka',
    description: 'Kafka, with every call of an API as a request, such as Produce or OffsetCommit.',
    rewrites: ['fail', 'redeliver'],
    recognise,
  },
  (context) => new KafkaReader(context),
);
