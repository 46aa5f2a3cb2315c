/** One pool for each kind of store, from the library that the user has installed. Each replaces broken connections. */
import type { Redis } from 'ioredis';
import type * as mongodb from 'mongodb';
import type * as mysql from 'mysql2';
import type pg from 'pg';
import { defined } from '../../core/util/defined.ts';
import type { Engine, Login } from './login.ts';

export interface Pool {
  query(text: string, values: readonly unknown[]): Promise<unknown>;
  close(): unknown;
  /** The library's own, where `query` can't do everything. */
  readonly client?: unknown;
}

type Place = Login & { readonly host: string; readonly port: number };

/** The system under test needs the server's connections too. */
const poolSize = 4;
const connectMs = 5000;
const ignore = (): void => undefined;

export const engines: Readonly<Record<Engine, { library: string; open(loaded: never, place: Place): Pool }>> = {
  postgres: {
    library: 'pg',
    open(loaded: typeof pg, { host, port, user, password, database }) {
      const login = { host, port, user, password, database, ssl: false };
      const pool = new loaded.Pool({ ...login, max: poolSize }).on('error', ignore);
      return {
        query: async (text, values) => [await pool.query(text, [...values])].flat().at(-1)?.rows,
        close: () => pool.end(),
      };
    },
  },
  mysql: {
    library: 'mysql2',
    open(loaded: typeof mysql, { host, port, user, password, database }) {
      const login = { host, port, ...defined({ user, password, database }) };
      const pool = loaded.createPool({ ...login, connectionLimit: poolSize, supportBigNumbers: true }).promise();
      return { query: async (text, values) => (await pool.query(text, [...values]))[0], close: () => pool.end() };
    },
  },
  redis: {
    library: 'ioredis',
    open(Client: typeof Redis, { host, port, user: username, password, database = '0' }) {
      const login = { host, port, ...defined({ username, password }), db: Number(database) };
      const client = new Client({ ...login, maxRetriesPerRequest: 5 }).on('error', ignore);
      return {
        // The library converts replies, such as that of HGETALL, only for commands in lower case.
        query: (command, values) => client.call(command.toLowerCase(), ...values.map(String)),
        close: () => client.disconnect(),
      };
    },
  },
  mongodb: {
    library: 'mongodb',
    open({ MongoClient, BSON }: typeof mongodb, { host, port, user, password = '', database, authSource = 'admin' }) {
      const client = new MongoClient(`mongodb://${host.includes(':') ? `[${host}]` : host}:${port}`, {
        ...(user === undefined ? {} : { auth: { username: user, password }, authSource }),
        directConnection: true,
        maxPoolSize: poolSize,
        serverSelectionTimeoutMS: connectMs,
      });
      return {
        async query(name, [filter]) {
          const [, named = database, collection = name] = /^([^.]+)\.(.+)$/.exec(name) ?? [];
          if (named === undefined) throw new Error(`which database has ${name}? Name it: 'shop.${name}'`);
          const query = BSON.EJSON.deserialize(BSON.EJSON.serialize(filter)) as mongodb.Document;
          return BSON.EJSON.serialize(await client.db(named).collection(collection).find(query).toArray());
        },
        close: () => client.close(),
        client,
      };
    },
  },
};
