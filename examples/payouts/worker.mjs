// Pays the seller of each order. A claim is a lease, so that another worker takes over if this one dies.
import { setTimeout as sleep } from 'node:timers/promises';
import { db, inTransaction } from './db.mjs';

const claim = `
  update orders set leased_until = now() + interval '2 seconds'
  where id = (select id from orders where not paid and leased_until <= now() limit 1 for update skip locked)
  returning id, cart, cents`;
const markPaid = 'update orders set paid = true where id = $1';

async function payNext() {
  const [order] = (await db.query(claim)).rows;
  if (order === undefined) return false;
  await inTransaction(async (client) => {
    const { rowCount } = await client.query(markPaid, [order.id]);
    if (rowCount === 1) await client.query('insert into payouts values ($1, $2)', [order.id, order.cents]);
  });
  return true;
}

for (;;) {
  const hasWorked = await payNext().catch(console.error);
  if (!hasWorked) await sleep(250);
}
