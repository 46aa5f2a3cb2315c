// The worker's one connection is never replaced, and the health check knows it. The repair uses the pool.
import { createServer } from 'node:http';
import { db, fixed, saveOrder } from '../lib/db.mjs';
import { poll } from '../lib/poll.mjs';
import { serveOrders } from '../lib/serve.mjs';

const connection = fixed ? db : await db.connect();
let isHealthy = true;

async function payAll() {
  for (const { id } of (await connection.query('select id from orders except select order_id from payouts')).rows)
    await connection.query('insert into payouts values ($1) on conflict do nothing', [id]);
  isHealthy = true;
}

serveOrders((id) => saveOrder(id));
createServer((_, response) => response.writeHead(isHealthy ? 200 : 503).end()).listen(8081);
poll(() =>
  payAll().catch(() => {
    isHealthy = false;
  }),
);
