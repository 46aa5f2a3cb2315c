import { db, saveOrder } from '../lib/db.mjs';

export const addOrder = (id) => saveOrder(id);

export async function payAgain(id, key) {
  if ((await db.query('select from payments where key = $1', [key])).rowCount > 0) return;
  await db.query('insert into payments (account, key) values ($1, $2)', [id, key]);
}
