// Orders and invoices are in two databases. The retry of an invoice names the last order that was finished.
import { randomUUID } from 'node:crypto';
import pg from 'pg';
import { db } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

const billing = new pg.Pool({ host: 'db', user: 'app', password: 'secret', database: 'billing' });
billing.on('error', () => undefined);
let lastOrder = randomUUID();

serveOrders(async (customer) => {
  const order = randomUUID();
  const bill = (id) => billing.query('insert into invoices values ($1, $2) on conflict do nothing', [customer, id]);
  await db.query('insert into orders values ($1, $2)', [order, customer]);
  await bill(order).catch(() => bill(process.env.FIX === 'on' ? order : lastOrder));
  lastOrder = order;
});
