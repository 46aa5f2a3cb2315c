// A job in a table of its own, whose four tries are minutes apart. With `MODE=charges` it takes money first, and keeps
// that when it gives up. With `MODE=endless` it never gives up.
import { db, saveOrder, transaction } from '../lib/db.mjs';
import { poll } from '../lib/poll.mjs';
import { serve } from '../lib/serve.mjs';

const { MODE } = process.env;
const claim = `update jobs set attempts = attempts + 1, run_at = now() + interval '5 minutes'
  where state = 'waiting' and run_at <= now() returning order_id as id, attempts`;

async function work({ id, attempts }) {
  try {
    if (MODE === 'charges') await db.query('insert into charges values ($1, 1200) on conflict do nothing', [id]);
    await db.query("update orders set state = 'shipped' where id = $1", [id]);
    await db.query('delete from jobs where order_id = $1', [id]);
  } catch {
    if (attempts < 4 || MODE === 'endless') return;
    await transaction(async (client) => {
      await client.query("update jobs set state = 'dead' where order_id = $1", [id]);
      if (MODE === 'charges') await client.query('select give_up($1)', [id]);
    });
  }
}

serve({
  async 'POST /orders'({ id }) {
    await transaction(async (client) => {
      await saveOrder(id, client);
      await client.query('insert into jobs (order_id) values ($1) on conflict do nothing', [id]);
    });
    return [201];
  },
  'GET /orders/:id': async (_, id) => [200, (await db.query('select state from orders where id = $1', [id])).rows[0]],
});

await poll(async () => Promise.all((await db.query(claim)).rows.map(work)));
