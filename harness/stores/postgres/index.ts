import type pg from 'pg';
import { postgresDialect } from '../../../proxy/sql/index.ts';
import { firstOf, poolSize, type StoreKind } from '../kind.ts';
import { mayRemoveRows, queryOf } from '../sql.ts';
import { together } from '../state.ts';
import { postgresReader } from './reader.ts';
import { describeServer } from './server.ts';

const databases =
  'select datname, datname = current_database() as is_usual from pg_database where datallowconn and not datistemplate';

/** Of all databases, and for locks of any kind. */
const waiters = 'select from pg_locks where not granted limit 1';

export const postgres: StoreKind = {
  name: 'postgres',
  usualPort: 5432,
  library: 'pg',
  queriedBy: 'sql',
  schemes: ['postgres:', 'postgresql:'],
  variables: /^POSTGRES_/,
  loginOf(service) {
    const user = firstOf(service, 'POSTGRES_USER') ?? 'postgres';
    return { user, password: firstOf(service, 'POSTGRES_PASSWORD'), database: firstOf(service, 'POSTGRES_DB') ?? user };
  },
  connect(loaded: typeof pg, { host, port, user, password, database }) {
    const login = { host, port, user, password, database, ssl: false };
    const pool = new loaded.Pool({ ...login, max: poolSize }).on('error', () => undefined);
    return {
      query: async (text, values) => [await pool.query(text, [...values])].flat().at(-1)?.rows,
      close: () => pool.end(),
      client: pool,
    };
  },
  mayRemoveData: (text) => mayRemoveRows(text, postgresDialect),
  describeServer,
  serverOf: async (place) =>
    JSON.stringify(await queryOf(place)('select extract(epoch from pg_postmaster_start_time())::text')),
  async openReader(place) {
    const readers = (await queryOf(place)(databases)).map(({ datname, is_usual }) => {
      const prefix = `${place.prefix}${is_usual ? '' : `${datname}.`}`;
      return postgresReader({ ...place, prefix }, String(datname));
    });
    const hasWaiter = async (): Promise<boolean> => (await queryOf(place)(waiters)).length > 0;
    return { ...together(await Promise.all(readers)), hasWaiter };
  },
};
