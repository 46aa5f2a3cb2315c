// Takes an order: asks for its price, and stores it for the workers.
import { json } from 'node:stream/consumers';
import { db } from './db.mjs';
import { get, retry, serve } from './http.mjs';

function save(cart, cents) {
  const id = crypto.randomUUID();
  return db.query('insert into orders values ($1, $2, $3) on conflict do nothing', [id, cart, cents]);
}

serve(async (request) => {
  const { cart } = await json(request);
  const { cents } = await retry(() => get('http://pricing:8080/price'));
  await retry(() => save(cart, cents));
  return { cents };
});
