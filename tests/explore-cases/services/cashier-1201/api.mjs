// After laravel/cashier-stripe#1201. A provider sends `created` (incomplete), and then `updated` (active).
import { db, fixed } from '../lib/db.mjs';
import { post } from '../lib/post.mjs';
import { serve } from '../lib/serve.mjs';

const subscribe = (customer) => post('http://pay.example/subscriptions', { customer }, { 'idempotency-key': customer });

serve({
  'POST /subscriptions': async ({ id }) => [202, await subscribe(id)],
  // The bug: whichever event arrives last wins, also if it is the older one.
  'POST /webhook': async ({ at, subscription: { id, customer, status } }) => {
    await db.query(
      `insert into subscriptions values ($1, $2, $3, $4) on conflict (id) do update set status = $3, event_at = $4
       ${fixed ? 'where subscriptions.event_at < $4' : ''}`,
      [id, customer, status, at],
    );
    return [200];
  },
});
