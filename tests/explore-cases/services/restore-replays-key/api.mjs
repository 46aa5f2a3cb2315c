// Two customers race for a seat. The idempotency key has the order's number. If a restore sets that number back while
// the stand-in keeps its keys, the stand-in replays each call and records no effect.
import { db } from '../lib/db.mjs';
import { post } from '../lib/post.mjs';
import { serve } from '../lib/serve.mjs';

const next = {
  sequence: "select nextval('order_numbers') as n",
  table: "update counters set n = n + 1 where name = 'order' returning n",
}[process.env.MODE];

serve({
  'POST /book/:id': async (_, customer) => {
    const [{ n }] = (await db.query(next)).rows;
    const pay = (path) => post(`http://pay.example${path}`, { amount: 5000 }, { 'idempotency-key': `order-${n}` });
    await pay('/charges');
    if ((await db.query("select from seats where id = 'A1' and owner is null")).rowCount === 0) {
      await pay('/refunds');
      return [409];
    }
    // The bug: whoever loses here has paid, and gets no refund.
    const { rowCount } = await db.query("update seats set owner = $1 where id = 'A1' and owner is null", [customer]);
    return [rowCount === 1 ? 201 : 409];
  },
});
