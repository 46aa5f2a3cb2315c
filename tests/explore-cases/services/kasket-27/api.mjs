// After zendesk/kasket#27. A writer deletes the cache key inside its transaction. The repair is not the upstream one.
import Redis from 'ioredis';
import { db, fixed, transaction } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

const cache = new Redis('redis://redis').on('error', () => {});

serve({
  'POST /tickets': async ({ id }) => {
    await db.query("insert into tickets values ($1, 'open') on conflict do nothing", [id]);
    return [201];
  },
  'GET /tickets/:id': async (_, id) => {
    const hit = await cache.get(`ticket:${id}`);
    if (hit) return [200, JSON.parse(hit)];
    const fill = async (client, lock = '') => {
      const [ticket] = (await client.query(`select * from tickets where id = $1 ${lock}`, [id])).rows;
      if (!ticket) return [404];
      await cache.set(`ticket:${id}`, JSON.stringify(ticket), 'EX', 3600);
      return [200, ticket];
    };
    // A lock, because a DEL after the COMMIT would still lose against a slow reader.
    return fixed ? transaction((client) => fill(client, 'for share')) : fill(db);
  },
  'PUT /tickets/:id': async ({ status }, id) => {
    await transaction(async (client) => {
      await client.query('update tickets set status = $2 where id = $1', [id, status]);
      await cache.del(`ticket:${id}`); // The bug: until the COMMIT, a reader puts the old row back.
    });
    return [200];
  },
});
