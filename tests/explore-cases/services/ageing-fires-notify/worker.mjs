// The bug: one attempt for each notification, and nothing ever looks for orders without an invoice.
import pg from 'pg';
import { db } from '../lib/db.mjs';

const listener = new pg.Client('postgres://app:secret@db/app');
await listener.connect();
listener.on('notification', ({ payload }) =>
  db.query('insert into invoices values ($1) on conflict do nothing', [payload]).catch(console.error),
);
await listener.query('listen orders');
