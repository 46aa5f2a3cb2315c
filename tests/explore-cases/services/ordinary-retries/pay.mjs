// Takes charges, and works off their queue. Its poller drains the backlog after an outage.
import { db, saveOrder } from '../lib/db.mjs';
import { poll } from '../lib/poll.mjs';
import { post } from '../lib/post.mjs';
import { serve } from '../lib/serve.mjs';

serve({
  'POST /v1/:id': (_body, _id, { headers }) => saveOrder(headers['idempotency-key']).then(() => [200]),
});

await poll(async () => {
  for (const { id } of (await db.query('select id from orders where not sent')).rows) {
    await post(`http://post:8080/parcels/${id}`, {});
    await db.query('update orders set sent = true where id = $1', [id]);
  }
});
