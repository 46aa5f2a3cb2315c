// A saga that charges and reserves, and refunds if it can't reserve. Each call has two tries.
import { randomUUID } from 'node:crypto';
import { db } from '../lib/db.mjs';
import { post } from '../lib/post.mjs';
import { serve } from '../lib/serve.mjs';

const { MODE } = process.env;

function call(url, id, keyOf) {
  const once = () => post(url, { id, cents: 1250 }, { 'idempotency-key': keyOf() });
  return once().catch(once);
}

const finish = (id, state) => db.query('update orders set state = $2 where id = $1', [id, state]);

async function placeOrder(id) {
  await db.query('insert into orders (id) values ($1) on conflict do nothing', [id]);
  try {
    await call('http://pay.example/charges', id, () => `charge:${id}`);
  } catch (error) {
    if (MODE !== 'takes-silence-for-decline') throw error;
    return finish(id, 'failed');
  }
  try {
    await call('http://stock.example/holds', id, () => `hold:${id}`);
  } catch (error) {
    if (MODE === 'new-key-after-503' && !error.message.includes('503')) throw error;
    const book = () => db.query('insert into refunds (order_id, amount_cents) values ($1, 1250)', [id]);
    if (MODE === 'in-database') await book().catch(book);
    else
      await call('http://pay.example/refunds', id, () => (MODE.startsWith('new-key') ? randomUUID() : `refund:${id}`));
    return finish(id, 'refunded');
  }
  await finish(id, 'confirmed');
}

serve({ 'POST /orders': ({ id }) => placeOrder(id).then(() => [201]) });
