// Writes to three stores, and blindly repeats each write that fails.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import pg from 'pg';

const poolOf = (database) => new pg.Pool({ host: 'db', user: 'shop', database }).on('error', () => undefined);
await poolOf('shop').query('create database billing');
const billing = poolOf('billing');
await billing.query('create table invoices (id serial primary key, customer text, at timestamptz default now())');
const cache = new Redis({ host: 'cache', db: 0, maxRetriesPerRequest: 0 }).on('error', () => undefined);
const orders = new MongoClient('mongodb://documents').db('shop').collection('orders');

const again = (write) => write().catch(() => new Promise((resolve) => setTimeout(resolve, 200)).then(write));

createServer(async (request, response) => {
  const customer = request.url.slice(1);
  await again(() => billing.query('insert into invoices (customer) values ($1)', [customer]));
  await again(() => orders.insertOne({ customer, at: new Date() }));
  await again(() => cache.hset(`voucher:${randomUUID()}`, { customer }));
  await again(() => cache.setex(`session:${randomUUID()}`, 600, customer));
  await again(() => cache.set(`seen:${customer}`, 'yes'));
  await again(() => cache.publish('orders', customer));
  response.end();
}).listen(8000);
