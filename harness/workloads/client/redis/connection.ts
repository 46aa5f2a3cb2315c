/**
 * Opens a connection that sends each command once. Usually `ioredis` repeats what failed, and keeps for later what it
 * can't send.
 */
import type { Redis as Client, RedisOptions as ClientOptions } from 'ioredis';
import type { CallContext, ClientPlace } from '../index.ts';
import type { RedisOptions } from './types.ts';

const once = {
  retryStrategy: () => null,
  enableOfflineQueue: false,
  autoResendUnfulfilledCommands: false,
  maxRetriesPerRequest: 0,
  lazyConnect: true,
  maintNotifications: 'disabled',
} as const satisfies ClientOptions;

export async function openConnection(
  place: ClientPlace,
  { sentinel, ...login }: RedisOptions,
  { signal, library }: CallContext,
): Promise<Client> {
  const { default: Redis } = (await library('ioredis')) as { readonly default: typeof Client };
  const client = new Redis({
    ...once,
    ...login,
    ...(sentinel === undefined ? addressOf(place) : throughSentinels(place, sentinel)),
  });
  // Without a listener, the death of an idle connection would be an error that nobody catches.
  client.on('error', () => undefined);
  const giveUp = (): void => client.disconnect();
  signal.addEventListener('abort', giveUp, { once: true });
  try {
    signal.throwIfAborted();
    await client.connect();
    return client;
  } catch (error) {
    client.disconnect();
    throw error;
  } finally {
    signal.removeEventListener('abort', giveUp);
  }
}

/** The status of `ioredis` is still `ready` for a moment after its socket has ended. */
export function isOpen({ status, stream }: Client): boolean {
  return status === 'ready' && stream.writable;
}

function addressOf({ host, port }: ClientPlace) {
  return { host, port };
}

function throughSentinels({ nodes }: ClientPlace, { role, name }: NonNullable<RedisOptions['sentinel']>) {
  const sentinels = nodes.filter((node) => node.role === role).map(({ host, port }) => ({ host, port }));
  if (sentinels.length === 0) throw new Error(`the target has no nodes of the role ${role}, which should be Sentinels`);
  return {
    sentinels,
    name,
    sentinelRetryStrategy: () => null,
    updateSentinels: false,
    // Sentinels know the nodes by their own addresses, but clients reach them through proxies.
    natMap: (address: string) => {
      const node = nodes.find((known) => known.address === address);
      return node === undefined ? null : { host: node.host, port: node.port };
    },
  };
}
