/** A client of PostgreSQL begins with a request for encryption or to cancel, or with its version and its user. */
import type { FirstBytes } from '../../protocol.ts';

const headBytes = 8;
const messageBytesMax = 10_000;
const requestMajor = 1234;
const version3 = 3;

export function recognise({ fromCaller, fromCallee }: FirstBytes): boolean | undefined {
  if (fromCallee.length > 0 || (fromCaller[0] ?? 0) !== 0) return false;
  if (fromCaller.length < headBytes) return undefined;
  const length = fromCaller.readUInt32BE(0);
  const major = fromCaller.readUInt16BE(4);
  if (length < headBytes || length > messageBytesMax) return false;
  if (major === requestMajor) return true;
  if (major !== version3) return false;
  // Kafka's Metadata request has a 3 at the same place, so the parameters decide.
  const parameters = fromCaller.toString('latin1', headBytes, length);
  if (/^(?:[\w.]+\0[^\0]*\0)*user\0/.test(parameters)) return true;
  return fromCaller.length < length && /^(?:\w|$)/.test(parameters) ? undefined : false;
}
