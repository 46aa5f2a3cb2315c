/** Reads the final state of a target from its PostgreSQL database. */
import path from 'node:path';
import { defined } from '../../../../core/util/defined.ts';
import { importLibrary } from '../libraries.ts';
import { hostAndPortOf } from '../places.ts';
import { Connection } from './connection.ts';
import type { Row } from './types.ts';

type Query = (addresses: ReadonlyMap<string, string>, signal: AbortSignal) => Promise<readonly Row[]>;

/** Short, because a server that is asked to stop waits for its clients. */
const idleMs = 500;

/**
 * Reads the `records` of a `shop` from PostgreSQL. `url` is the one that the services use, with the name of the node as
 * its host: `postgres://shop:secret@db/shop`.
 */
export function postgresRows(url: string): (statement: string) => Query {
  const parts = URL.canParse(url) ? new URL(url) : undefined;
  if (parts === undefined || !/^postgres(?:ql)?:$/.test(parts.protocol) || parts.hostname === '')
    throw new TypeError(
      "postgresRows: expected a URL with the name of a node, for example postgresRows('postgres://shop:secret@db/shop')",
    );
  const part = (text: string): string | undefined => (text === '' ? undefined : decodeURIComponent(text));
  const login = defined({
    user: part(parts.username),
    password: part(parts.password),
    database: part(parts.pathname.slice(1)),
  });
  const library = (name: string): Promise<unknown> => importLibrary(name, path.resolve('package.json'));
  const idle = new IdleConnection();
  const read = async (
    connection: Connection,
    address: string,
    statement: string,
    signal: AbortSignal,
  ): Promise<readonly Row[]> => {
    const giveUp = (): void => void connection.close();
    signal.addEventListener('abort', giveUp, { once: true });
    let isAsNew = false;
    try {
      const { rows } = await connection.send(statement);
      // Even a SELECT can leave a setting or a lock behind. In an open transaction, this fails.
      isAsNew = await connection.send('discard all').then(
        () => true,
        () => false,
      );
      return rows;
    } finally {
      signal.removeEventListener('abort', giveUp);
      if (isAsNew) idle.keep(address, connection);
      else await connection.close();
    }
  };
  return (statement) => async (addresses, signal) => {
    const address = addresses.get(parts.hostname);
    if (address === undefined)
      throw new Error(`postgresRows: there is no node ${parts.hostname}, only ${[...addresses.keys()].join(', ')}`);
    signal.throwIfAborted();
    // The server may have been killed since, so only an error on a new connection counts.
    const kept = idle.take(address);
    const rows = kept && (await read(kept, address, statement, signal).catch(() => undefined));
    return (
      rows ??
      read(await Connection.open(hostAndPortOf(address), login, { signal, library }), address, statement, signal)
    );
  };
}

/** A login takes much longer than a read, and an exploration reads all records twice in each trial. */
class IdleConnection {
  #kept: { readonly address: string; readonly connection: Connection; readonly timer: NodeJS.Timeout } | undefined;

  /** One to another address is closed. */
  take(address?: string): Connection | undefined {
    const kept = this.#kept;
    this.#kept = undefined;
    clearTimeout(kept?.timer);
    if (kept?.address === address) return kept?.connection;
    void kept?.connection.close();
    return undefined;
  }

  keep(address: string, connection: Connection): void {
    this.take();
    this.#kept = { address, connection, timer: setTimeout(() => this.take(), idleMs) };
  }
}
