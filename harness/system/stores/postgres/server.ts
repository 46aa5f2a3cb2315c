import type { Server, StorePlace } from '../kind.ts';
import { serverQueryOf } from './databases.ts';

const about = `select extract(epoch from clock_timestamp() - pg_postmaster_start_time()) as uptime,
  inet_client_addr() is not null as is_over_tcp`;

export async function describeServer(place: StorePlace): Promise<Server> {
  const [row] = await serverQueryOf(place)(about);
  return { minUptimeMs: Number(row?.['uptime']) * 1000, isOverTcp: row?.['is_over_tcp'] === true };
}
