import type { MongoClient } from 'mongodb';
import type { Server, StorePlace } from '../kind.ts';

export async function describeServer(place: StorePlace): Promise<Server> {
  const admin = ((await place.pool()).client as MongoClient).db('admin');
  const { uptimeMillis } = await admin.command({ serverStatus: 1 });
  const { you: peer } = await admin.command({ whatsmyuri: 1 });
  // The peer of a Unix socket is `anonymous unix socket`, with the server's port.
  return { minUptimeMs: Number(uptimeMillis), isOverTcp: /^[\da-f.:[\]]+:\d+$/i.test(String(peer)) };
}
