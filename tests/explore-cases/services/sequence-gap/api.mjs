// A correct service, after Synapse: each message is stored once, and a cursor names the newest one. A retry uses up a
// number of the sequence. With MODE=total it has a bug: it also adds to a total, and does so again for a retry.
import { db } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

const store = `with m as (insert into messages (key) values ($1) on conflict do nothing returning id)
  update stream set newest = greatest(newest, m.id) from m`;

serve({
  'POST /messages': async ({ key }) => {
    if (process.env.MODE === 'total') await db.query('update totals set bytes = bytes + 5');
    await db.query(store, [key]);
    return [201];
  },
});
