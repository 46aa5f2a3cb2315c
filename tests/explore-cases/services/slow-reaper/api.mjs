// A home-made queue. The repair is a reaper, which is far slower than the horizon.
import { db, fixed, saveOrder, transaction } from '../lib/db.mjs';
import { poll } from '../lib/poll.mjs';
import { serveOrders } from '../lib/serve.mjs';

const claim = `update orders set state = 'running', taken_at = now()
  where id = (select id from orders where state = 'new' limit 1 for update skip locked) returning id`;
const reap = "update orders set state = 'new' where state = 'running' and taken_at < now() - interval '10 minutes'";

serveOrders((id) => saveOrder(id));
poll(async () => {
  for (const { id } of (await db.query(claim)).rows)
    await transaction(async (tx) => {
      await tx.query('insert into payouts values ($1) on conflict do nothing', [id]);
      await tx.query("update orders set state = 'paid' where id = $1", [id]);
    });
}, 50);
if (fixed) setInterval(() => db.query(reap).catch((error) => console.log(error.message)), 45_000);
