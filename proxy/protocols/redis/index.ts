/** The protocol of Redis (RESP 2 and 3). Each command is a request, also in a pipeline or a transaction. */
import { type MessageReader, messageProtocol, type ReaderContext } from '../../messages/index.ts';
import { Commands } from './commands.ts';
import { Meanings } from './meaning.ts';
import { recognise } from './recognise.ts';
import { Replies } from './replies.ts';

export function createReader({ connection }: Pick<ReaderContext, 'connection'>): MessageReader {
  const meanings = new Meanings(connection);
  const commands = new Commands(meanings);
  const replies = new Replies(commands);
  return {
    publishes: ['PUBLISH', 'SPUBLISH', 'XADD'],
    fromCaller: (bytes) => commands.read(bytes),
    fromCallee: (bytes) => replies.read(bytes),
    isInTransaction: () => meanings.isInTransaction,
    rest: () => ({ fromCaller: commands.kept, fromCallee: replies.kept }),
  };
}

export const redis = messageProtocol(
  { name: 'redis', description: 'Redis, with every command as a request.', recognise },
  createReader,
);
