/**
 * Sees every connection that a client's library opens, by wrapping `connect` of all sockets of its thread. Native
 * libraries and child processes don't pass here.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
import { type NetConnectOpts, Socket } from 'node:net';
import type { Redirects } from '../places.ts';

type Arguments = readonly unknown[];

/** Whom to tell that a connection was ended from the other side. */
const watcher = new AsyncLocalStorage<() => void>();
let watchers = 0;

/**
 * Leads connections to a node through its proxy. Clients of Kafka, MongoDB and others are told by one node where the
 * others are, and would then go around every fault of their links.
 */
export function interceptConnections(redirects: Redirects): void {
  const connect = Socket.prototype.connect as (this: Socket, ...given: Arguments) => Socket;
  Socket.prototype.connect = function intercepted(this: Socket, ...given: Arguments): Socket {
    const onEnded = watcher.getStore();
    if (onEnded !== undefined) this.once('end', onEnded).once('close', (hadError) => hadError && onEnded());
    return connect.apply(this, [...redirected(given, redirects)]);
  };
  // Some libraries look a name up first, and connect to its address.
  for (const api of [dns, dns.promises]) {
    const lookup = api.lookup as (...given: Arguments) => unknown;
    const wrapped = (name: unknown, ...rest: Arguments): unknown =>
      lookup(redirects.get(String(name).toLowerCase())?.host ?? name, ...rest);
    Object.assign(api, { lookup: Object.defineProperties(wrapped, Object.getOwnPropertyDescriptors(lookup)) });
  }
  syncBuiltinESMExports();
}

/** Runs `open`, and calls `onEnded` whenever a connection that it has opened breaks, or is ended by the other side. */
export async function watchingConnections<Result>(open: () => Result, onEnded: () => void): Promise<Awaited<Result>> {
  watchers += 1;
  try {
    return await watcher.run(onEnded, open);
  } finally {
    watchers -= 1;
    // While it is enabled, every promise of the thread is slower.
    if (watchers === 0) watcher.disable();
  }
}

/** The arguments are `(options, listener?)` or `(port, host?, listener?)`. `net.connect` passes the first as a list. */
function redirected(given: Arguments, redirects: Redirects): Arguments {
  const [first, ...rest] = Array.isArray(given[0]) ? (given[0] as Arguments) : given;
  const options: Partial<Record<'host' | 'port' | 'path', unknown>> =
    typeof first === 'object' && first !== null
      ? first
      : { port: first, host: rest.find((each) => typeof each === 'string') };
  const proxy = redirects.get(`${String(options.host || 'localhost').toLowerCase()}:${String(options.port)}`);
  if (proxy === undefined || options.path) return given;
  return [{ ...options, ...proxy } as NetConnectOpts, rest.find((each) => typeof each === 'function')];
}
