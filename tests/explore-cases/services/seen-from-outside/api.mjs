// Its stores always end up right, and each request succeeds. But after a retry, its memory has the order twice.
// MODE=read shows that in a GET, and MODE=check only in a header, which the customer's script checks.
import { db, fixed, saveOrder } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

const counts = new Map();

serve({
  async 'POST /orders'({ id }) {
    const place = async () => {
      counts.set(id, fixed ? 1 : (counts.get(id) ?? 0) + 1);
      await saveOrder(id);
      await db.query('insert into notes values ($1) on conflict do nothing', [id]);
    };
    await place().catch(place);
    return [201, {}, process.env.MODE === 'check' ? { 'x-count': counts.get(id) } : {}];
  },
  'GET /counts/:id': (_, id) => [200, { items: counts.get(id) ?? 0 }],
  'GET /orders/:id': (_, id) => [200, process.env.MODE === 'read' ? { items: counts.get(id) } : {}],
});
