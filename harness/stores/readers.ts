/** One reader for each kind of store. */

import type { MongoClient } from 'mongodb';
import { within } from '../../core/util/deadline.ts';
import { messageOf } from '../../core/util/message-of.ts';
import type { Stores } from './index.ts';
import type { Engine } from './login.ts';
import { documentReader } from './mongodb/reader.ts';
import { keyValueReader } from './redis/reader.ts';
import { mysqlDialect, postgresDialect, type Query, sqlReader } from './sql.ts';
import type { Row, StoreReader } from './state.ts';

export interface StorePlace {
  readonly stores: Stores;
  readonly store: string;
  /** For the names of its tables, where another store may have the same. */
  readonly prefix: string;
  isIgnored(name: string): boolean;
}

const readMs = 30_000;
/** A service may hold the lock of a row for ever. */
const ageMs = 3000;

const sqlOf =
  ({ stores, store }: StorePlace, login: Parameters<Stores['query']>[1] = {}): Query =>
  (text, values = []) =>
    stores.query({ kind: 'sql', store, text, values }, login) as Promise<Row[]>;

const unreadable = (name: string, reason: string): StoreReader => ({
  read: () => Promise.resolve({ tables: [], unread: [{ name, reason }] }),
  age: () => Promise.resolve(0),
});

export const storeKinds: Readonly<
  Record<Engine, { readonly port: number; open(place: StorePlace): Promise<StoreReader> | StoreReader }>
> = {
  postgres: {
    port: 5432,
    async open(place) {
      const all =
        'select datname, datname = current_database() as is_usual from pg_database where datallowconn and not datistemplate';
      const readers = (await sqlOf(place)(all)).map(({ datname, is_usual }) =>
        sqlReader(
          sqlOf(place, { database: String(datname) }),
          postgresDialect,
          `${place.prefix}${is_usual ? '' : `${datname}.`}`,
          place.isIgnored,
        ),
      );
      return together(readers);
    },
  },
  mysql: {
    port: 3306,
    async open(place) {
      // Only root sees the databases of all services.
      const asRoot = await sqlOf(place, { asRoot: true })('select 1').then(Boolean, () => false);
      const reader = sqlReader(sqlOf(place, { asRoot }), mysqlDialect, place.prefix, place.isIgnored);
      const reason = "root can't log in with the service's variables, and other users see only their own databases";
      return asRoot ? reader : together([reader, unreadable(`${place.store}/other-databases`, reason)]);
    },
  },
  redis: {
    port: 6379,
    open: ({ stores, store, isIgnored }) =>
      keyValueReader(
        store,
        (database, text, ...values) => stores.query({ kind: 'redis', store, text, values }, { database }),
        isIgnored,
      ),
  },
  mongodb: {
    port: 27_017,
    open: ({ stores, store, prefix, isIgnored }) =>
      documentReader(
        async () => (await stores.pool({ kind: 'mongo', store })).client as MongoClient,
        prefix,
        isIgnored,
      ),
  },
};

/** Never rejects: a store that fails is unread. One that fails at first stays so, or all its rows would look new. */
export async function openStore(engine: Engine, place: StorePlace): Promise<StoreReader> {
  const failed = (error: unknown): StoreReader => unreadable(place.store, messageOf(error));
  try {
    const reader = await storeKinds[engine].open(place);
    await within(readMs, reader.read());
    return {
      read: () => within(readMs, reader.read()).catch((error) => failed(error).read()),
      age: (rows) => within(ageMs, reader.age(rows)).catch(() => 0),
    };
  } catch (error) {
    return failed(error);
  }
}

export function together(readers: readonly StoreReader[]): StoreReader {
  return {
    async read() {
      const all = await Promise.all(readers.map(({ read }) => read()));
      return { tables: all.flatMap(({ tables }) => tables), unread: all.flatMap(({ unread }) => unread) };
    },
    age: async (rows) => (await Promise.all(readers.map(({ age }) => age(rows)))).reduce((sum, one) => sum + one, 0),
  };
}
