/** A client that wants TLS replies to the greeting with its capabilities alone. No login is that short. */
import type { LinkProtocol } from '../../protocol.ts';

const headerBytes = 4;
const sslRequestBytes = 32;

export const upgrade: NonNullable<LinkProtocol['upgrade']> = ({ fromCaller }) =>
  fromCaller.length < headerBytes
    ? undefined
    : fromCaller.readUIntLE(0, 3) === sslRequestBytes && { fromCaller: headerBytes + sslRequestBytes, fromCallee: 0 };
