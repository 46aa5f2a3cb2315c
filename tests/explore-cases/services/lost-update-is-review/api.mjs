// An order costs 5. The bug: if the debit fails, the customer is told of success all the same.
import { db, fixed, saveOrder, transaction } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

const debit = 'update wallets set balance = balance - 5';

async function faulty(id) {
  if ((await saveOrder(id)).rowCount) await db.query(debit).catch(() => {});
}

const repaired = (id) =>
  transaction(async (client) => {
    if ((await saveOrder(id, client)).rowCount) await client.query(debit);
  });

serveOrders(fixed ? repaired : faulty);
