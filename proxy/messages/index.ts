/** Makes a protocol of a reader that finds requests and responses among the bytes of a connection. */
import type { Rewrite } from '../../core/contracts/links.ts';
import type { LinkProtocol } from '../protocol.ts';
import { MessageConnection } from './connection.ts';
import type { MessageReader, ReaderContext } from './reader.ts';

export type { MessageReader, Part, ReaderContext, RequestHead, ResponseSummary, Rewriting } from './reader.ts';

/** The name of the protocol, and one sentence about it. `rewrites`: what it can do to some requests. */
export function messageProtocol(
  {
    rewrites = [],
    ...described
  }: Pick<LinkProtocol, 'name' | 'description' | 'recognise' | 'upgrade' | 'alpn'> & {
    readonly rewrites?: readonly (Rewrite | 'repeat' | 'capture')[];
  },
  read: (context: ReaderContext) => MessageReader,
): LinkProtocol {
  return {
    ...described,
    actions: ['hold', 'delay', 'slow', 'refuse', 'lose-response', 'silence', ...rewrites],
    hasCommands: true,
    accept: (caller, link) => {
      const connection = new MessageConnection(caller, link, described.name, read(link));
      link.opened(connection);
      return connection;
    },
  };
}
