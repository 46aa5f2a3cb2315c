/** MySQL and MariaDB. */
import type * as mysql2 from 'mysql2';
import { defined } from '../../../../core/util/defined.ts';
import { mysqlDialect } from '../../../../proxy/sql/index.ts';
import { firstOf, poolSize, type StoreKind } from '../kind.ts';
import { mayRemoveRows, type Query, queryOf } from '../sql.ts';
import { together, unreadable } from '../state.ts';
import { mysqlReader } from './reader.ts';
import { saveMysql } from './save.ts';
import { describeServer } from './server.ts';

/** Not `innodb_lock_waits`: MariaDB refreshes it only after 100 ms without a read, so a poll sees stale rows. */
async function hasWaiter(query: Query): Promise<boolean> {
  const [rowLocks, otherLocks] = await Promise.all([
    query("show global status like 'Innodb_row_lock_current_waits'"),
    query(
      "select 1 from information_schema.processlist where state = 'User lock' or state like 'Waiting for table%lock'",
    ),
  ]);
  return Number(rowLocks[0]?.['Value']) > 0 || otherLocks.length > 0;
}

export const mysql: StoreKind = {
  name: 'mysql',
  usualPort: 3306,
  library: 'mysql2',
  queriedBy: 'sql',
  schemes: ['mysql:', 'mariadb:'],
  variables: /^(?:MYSQL|MARIADB)_/,
  loginOf(service, asRoot) {
    const either = (suffix: string): string | undefined => firstOf(service, `MARIADB_${suffix}`, `MYSQL_${suffix}`);
    const user = (asRoot ? undefined : either('USER')) ?? 'root';
    return { user, password: either(user === 'root' ? 'ROOT_PASSWORD' : 'PASSWORD'), database: either('DATABASE') };
  },
  connect(loaded: typeof mysql2, { host, port, user, password, database }) {
    const login = { host, port, ...defined({ user, password, database }) };
    const pool = loaded.createPool({ ...login, connectionLimit: poolSize, supportBigNumbers: true }).promise();
    return {
      query: async (text, values) => (await pool.query(text, [...values]))[0],
      close: () => pool.end(),
      client: pool,
    };
  },
  describeServer,
  mayRemoveData: (text) => mayRemoveRows(text, mysqlDialect),
  async openReader(place) {
    // Only root sees the databases of all services.
    const asRoot = await queryOf(place, { asRoot: true })('select 1').then(Boolean, () => false);
    const query = queryOf(place, { asRoot });
    const reader = { ...mysqlReader(query, place), hasWaiter: () => hasWaiter(query) };
    const reason = "root can't log in with the service's variables, and other users see only their own databases";
    return asRoot
      ? { ...reader, save: () => saveMysql(place) }
      : together([reader, unreadable(`${place.store}/other-databases`, reason)]);
  },
};
