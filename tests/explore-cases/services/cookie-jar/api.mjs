// Logs a customer in by a cookie, and takes a payment. Without FIX, it repeats a failed write that has no key.
import { db, fixed } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

const pay = (user) =>
  db.query('insert into payments (payer, once) values ($1, $2) on conflict do nothing', [user, fixed ? true : null]);

serve({
  'POST /users': async ({ name }) => {
    const { rows } = await db.query('insert into users (name) values ($1) returning id', [name]);
    return [201, {}, { 'set-cookie': `user=${rows[0].id}` }];
  },
  'POST /payments': async (_body, _id, { headers }) => {
    const user = headers.cookie.split('=')[1];
    await pay(user).catch(() => pay(user));
    return [201];
  },
});
