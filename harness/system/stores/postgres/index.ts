import type pg from 'pg';
import { postgresDialect } from '../../../../proxy/sql/index.ts';
import { firstOf, type OtherLogin, poolSize, type StoreKind } from '../kind.ts';
import { mayRemoveRows } from '../sql.ts';
import { databasesReader } from './databases.ts';
import { describeServer, serverQueryOf } from './server.ts';

function lifetimeOf({ idleMs }: OtherLogin): pg.PoolConfig {
  if (idleMs === undefined) return {};
  return idleMs === 0 ? { maxUses: 1 } : { idleTimeoutMillis: idleMs };
}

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
  connect(loaded: typeof pg, { host, port, user, password, database, ...other }) {
    const login = { host, port, user, password, database, ssl: false };
    const limits = { max: poolSize, ...lifetimeOf(other as OtherLogin) };
    const pool = new loaded.Pool({ ...login, ...limits }).on('error', () => undefined);
    return {
      query: async (text, values) => [await pool.query(text, [...values])].flat().at(-1)?.rows,
      close: () => pool.end(),
      client: pool,
    };
  },
  mayRemoveData: (text) => mayRemoveRows(text, postgresDialect),
  describeServer,
  serverOf: async (place) =>
    JSON.stringify(await serverQueryOf(place)('select extract(epoch from pg_postmaster_start_time())::text')),
  openReader: databasesReader,
};
