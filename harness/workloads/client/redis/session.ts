/** What the functions of a target work with. It keeps account of what each operation may have changed. */
import type { Redis as Client } from 'ioredis';
import { Effects } from '../index.ts';
import { isOpen } from './connection.ts';
import { provesNothingHappened } from './refusals.ts';
import type { Command, Part, Redis } from './types.ts';

export interface Inside {
  readonly client: Client;
  readonly effects: Effects;
}

const insides = new WeakMap<Redis, Inside>();

export function insideOf(session: Redis): Inside {
  const inside = insides.get(session);
  if (inside === undefined) throw new TypeError('expected what `connect` of this client returned');
  return inside;
}

export function openSession(client: Client): Redis {
  const effects = new Effects();
  const send = <Reply>(command: Command, ask: () => Promise<Reply>): Promise<Reply> => {
    if (!isOpen(client))
      return effects.none(() => Promise.reject(new Error('the connection was lost before this command')));
    return effects.possible(ask, (error) => {
      // The Sentinels know another primary by now, or soon will.
      if (client.options.sentinels && error instanceof Error && error.message.startsWith('READONLY'))
        client.disconnect();
      return provesNothingHappened(error, command);
    });
  };
  const run = (command: string, parts: readonly Part[]): Promise<unknown> =>
    send([command, ...parts], () => client.call(command, ...parts));
  const session = new Proxy(
    {},
    {
      get: (_, name) => {
        // A value with a function `then` would be taken for a promise.
        if (typeof name !== 'string' || name === 'then') return undefined;
        if (name === 'multi')
          return (...commands: readonly Command[]) => send(['exec'], () => transaction(client, commands));
        if (name === 'call') return (...[command, ...parts]: Command) => run(command, parts);
        return (...parts: readonly Part[]) => run(name, parts);
      },
    },
  ) as Redis;
  insides.set(session, { client, effects });
  return session;
}

async function transaction(client: Client, commands: readonly Command[]): Promise<readonly unknown[] | null> {
  const batch = client.multi();
  for (const [name, ...parts] of commands) batch.call(name, ...parts);
  return (
    (await batch.exec())?.map(([error, reply]) => {
      // The other commands have happened all the same.
      if (error !== null) throw new Error(`a command of the transaction failed: ${error.message}`, { cause: error });
      return reply;
    }) ?? null
  );
}
