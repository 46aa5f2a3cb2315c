import type { Server, StorePlace } from '../kind.ts';

export async function describeServer(place: StorePlace): Promise<Server> {
  const { query } = await place.pool();
  const [, uptime] = /^uptime_in_seconds:(\d+)/m.exec(String(await query('info', ['server']))) ?? [];
  // `CLIENT INFO` needs Redis 6.2.
  const id = Number(await query('client', ['id']));
  const [, peer] = new RegExp(`^id=${id} addr=(\\S+)`, 'm').exec(String(await query('client', ['list']))) ?? [];
  // The peer of a Unix socket has the port 0.
  return { minUptimeMs: (Number(uptime) - 1) * 1000, isOverTcp: /:[1-9]\d*$/.test(peer ?? '') };
}
