/** Makes a protocol of a reader that finds requests and responses among the bytes of a connection. */
import type { LinkProtocol } from '../protocol.ts';
import { MessageConnection } from './connection.ts';
import type { MessageReader } from './reader.ts';

export type { MessageReader, Part, RequestHead, ResponseSummary } from './reader.ts';

/** `described`: the name of the protocol, and one sentence about it. */
export function messageProtocol(
  described: Pick<LinkProtocol, 'name' | 'description'>,
  read: () => MessageReader,
): LinkProtocol {
  return {
    ...described,
    actions: ['hold', 'delay', 'slow', 'refuse', 'lose-response', 'silence'],
    hasCommands: true,
    accept: (caller, link) => {
      const connection = new MessageConnection(caller, link, read());
      link.opened(connection);
      return connection;
    },
  };
}
