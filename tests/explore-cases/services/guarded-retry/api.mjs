// Correct. Without faults, no stack of a payment passes queries.mjs, and none at all passes keys.mjs.
import { db } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';
import { keyOf } from './keys.mjs';
import { addOrder, payAgain } from './queries.mjs';

serve({
  'POST /orders/:id': (_, id) => addOrder(id).then(() => [201]),
  async 'POST /payments/:id'(_, id) {
    await db
      .query('insert into payments (account, key) values ($1, $2)', [id, keyOf(id)])
      .catch(() => payAgain(id, keyOf(id)));
    return [201];
  },
});
