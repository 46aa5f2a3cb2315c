// A tenant has a database of its own, which is made at its first use. With MODE=start, it is made at the start.
import { connect, db, saveOrder } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

const tenant = connect({ database: 'acme' });

async function makeDatabase() {
  // After a restart, it is there already.
  await db.query('create database acme').catch(() => {});
  await tenant.query('create table if not exists payments (id serial primary key, amount int)');
}

let made = process.env.MODE === 'start' ? makeDatabase() : undefined;
await made;

serveOrders(async (id) => {
  made ??= makeDatabase();
  await made;
  // The bug: a blind retry pays twice.
  const pay = () => tenant.query('insert into payments (amount) values (50)');
  await pay().catch(pay);
  await saveOrder(id);
});
