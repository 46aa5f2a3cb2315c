import type { Server, StorePlace } from '../kind.ts';
import { type Query, queryOf } from '../sql.ts';

const about = `select extract(epoch from clock_timestamp() - pg_postmaster_start_time()) as uptime,
  inet_client_addr() is not null as is_over_tcp`;

/** Its session ends at once, since it would keep a database from being dropped. */
export const serverQueryOf = (place: StorePlace): Query => queryOf(place, { idleMs: 0 });

export async function describeServer(place: StorePlace): Promise<Server> {
  const [row] = await serverQueryOf(place)(about);
  return { minUptimeMs: Number(row?.['uptime']) * 1000, isOverTcp: row?.['is_over_tcp'] === true };
}
