// Stores an order in PostgreSQL, which is also the outbox for its voucher in Redis. Both writes are retried. With
// STABLE_KEYS=off each attempt has a new key, so a lost response doubles the order or the voucher.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import pg from 'pg';

const db = new pg.Pool({ host: 'db', user: 'shop', password: 'secret' }).on('error', () => undefined);
const cache = new Redis({ host: 'cache', maxRetriesPerRequest: 0 }).on('error', () => undefined);
await db.query('create table if not exists orders (id uuid primary key, customer text, sent boolean default false)');

const keyOfAttempt = (id) => (process.env.STABLE_KEYS === 'on' ? id : randomUUID());

async function placeOrder(customer) {
  const id = randomUUID();
  const insert = () =>
    db.query('insert into orders (id, customer) values ($1, $2) on conflict do nothing', [keyOfAttempt(id), customer]);
  await insert().catch(insert);
}

async function sendVouchers() {
  const { rows } = await db.query('select id, customer from orders where not sent');
  for (const { id, customer } of rows) {
    await cache.hset(`voucher:${keyOfAttempt(id)}`, { customer });
    await db.query('update orders set sent = true where id = $1', [id]);
  }
}

createServer((request, response) =>
  placeOrder(request.url.slice(1)).then(
    () => response.end(),
    () => response.writeHead(503).end(),
  ),
).listen(8000);

for (;;) {
  await sendVouchers().catch(console.error);
  await sleep(200);
}
