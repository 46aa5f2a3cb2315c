/** A client asks for each kind of encryption with eight bytes, and the server says yes or no with one. */
import type { LinkProtocol } from '../../protocol.ts';

const requestBytes = 8;
const encryptionRequests: readonly number[] = [80877103, 80877104];

export const upgrade: NonNullable<LinkProtocol['upgrade']> = ({ fromCaller }) => {
  if (fromCaller.length < requestBytes) return undefined;
  let at = 0;
  while (at + requestBytes <= fromCaller.length && encryptionRequests.includes(fromCaller.readUInt32BE(at + 4)))
    at += requestBytes;
  return at > 0 && { fromCaller: at, fromCallee: at / requestBytes };
};
