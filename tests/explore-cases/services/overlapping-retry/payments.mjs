// Looks the payment up, and inserts it later. So a retry is safe only once the first try has ended. The repair is a
// lock.
import { fixed, transaction } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

serve({
  'POST /payments': ({ id }) =>
    transaction(async (db) => {
      if (fixed) await db.query('select pg_advisory_xact_lock(hashtext($1))', [id]);
      const { rowCount } = await db.query('select 1 from payments where order_id = $1', [id]);
      if (rowCount === 0) await db.query('insert into payments (order_id) values ($1)', [id]);
      return [201];
    }),
});
