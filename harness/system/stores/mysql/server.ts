import type { Server, StorePlace } from '../kind.ts';
import { queryOf } from '../sql.ts';

export async function describeServer(place: StorePlace): Promise<Server> {
  const query = queryOf(place);
  const [uptime] = await query("show global status like 'Uptime'");
  const [own] = await query('select host as peer from information_schema.processlist where id = connection_id()');
  // A connection through a Unix socket comes from `localhost`, without a port.
  return { minUptimeMs: (Number(uptime?.['Value']) - 1) * 1000, isOverTcp: /:\d+$/.test(String(own?.['peer'])) };
}
