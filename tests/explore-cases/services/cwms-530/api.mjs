// After USACE/cwms-data-api#530. A connection is taken from the pool, a statement that prepares its session fails, and
// nobody gives it back.
import { connect, fixed } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

const db = connect({ max: Number(process.env.POOL), connectionTimeoutMillis: 2000 });

async function asOffice(office, work) {
  const client = await db.connect();
  try {
    if (process.env.LOOKUP === 'on') await client.query('select name from offices where name = $1', [office]);
    await client.query("select set_config('app.office', $1, false)", [office]);
  } catch (error) {
    if (fixed) client.release(true); // The bug: without this, the pool is one smaller for ever.
    throw error;
  }
  let failure;
  try {
    return await work(client);
  } catch (error) {
    failure = error;
    throw error;
  } finally {
    client.release(failure);
  }
}

serve({
  'POST /readings': async ({ id, level }) => {
    await asOffice('north', (client) =>
      client.query("insert into readings values ($1, current_setting('app.office'), $2) on conflict do nothing", [
        id,
        level,
      ]),
    );
    return [201];
  },
  'GET /readings/:id': async (_, id) => {
    const { rows } = await asOffice('north', (client) => client.query('select * from readings where id = $1', [id]));
    return rows.length ? [200, rows[0]] : [404];
  },
});
