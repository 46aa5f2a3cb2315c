/** Reads the final state of a target from its PostgreSQL database. */
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import { importLibrary } from '../libraries.ts';
import { hostAndPortOf } from '../places.ts';
import { Connection } from './connection.ts';
import type { Row } from './types.ts';

type Query = (addresses: ReadonlyMap<string, string>, signal: AbortSignal) => Promise<readonly Row[]>;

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
  return (statement) => async (addresses, signal) => {
    const address = addresses.get(parts.hostname);
    if (address === undefined)
      throw new Error(`postgresRows: there is no node ${parts.hostname}, only ${[...addresses.keys()].join(', ')}`);
    const connection = await Connection.open(hostAndPortOf(address), login, { signal, library });
    const giveUp = (): void => void connection.close();
    signal.addEventListener('abort', giveUp, { once: true });
    try {
      return (await connection.send(statement)).rows;
    } finally {
      signal.removeEventListener('abort', giveUp);
      await connection.close();
    }
  };
}
