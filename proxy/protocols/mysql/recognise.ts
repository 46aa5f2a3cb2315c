/** A MySQL server speaks first: a packet with the number 0, and in it the protocol's version and its own. */
import type { FirstBytes } from '../../protocol.ts';
import { headerBytes } from './packets.ts';

/** Too many connections, a blocked host, a host without access: the server says these instead of a greeting. */
const refusals: readonly number[] = [1040, 1129, 1130];

export function recognise({ fromCaller, fromCallee }: FirstBytes): boolean | undefined {
  if (fromCallee.length === 0) return fromCaller.length === 0 ? undefined : false;
  if ((fromCallee[2] ?? 0) !== 0 || (fromCallee[3] ?? 0) !== 0) return false;
  if (fromCallee.length < headerBytes + 3) return undefined;
  if (fromCallee[headerBytes] === 0xff) return refusals.includes(fromCallee.readUInt16LE(headerBytes + 1));
  return /^\n\d[\d.]/.test(fromCallee.toString('latin1', headerBytes, headerBytes + 3));
}
