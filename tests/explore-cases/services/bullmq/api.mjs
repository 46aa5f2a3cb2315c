// A correct application: BullMQ with short timers, and a worker that writes each receipt once.
import { Queue, Worker } from 'bullmq';
import { db } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

const connection = { host: 'redis', port: 6379, retryStrategy: () => 200 };
const log = (error) => console.log('error:', error.message);

async function writeReceipt(job) {
  await db.query('insert into receipts values ($1) on conflict do nothing', [job.data.id]);
}

if (process.argv[2] === 'worker') {
  const timers = { lockDuration: 2000, stalledInterval: 1000, maxStalledCount: 5, runRetryDelay: 500 };
  new Worker('receipts', writeReceipt, { connection, ...timers }).on('error', log);
} else {
  const queue = new Queue('receipts', { connection }).on('error', log);
  const options = { attempts: 10, backoff: { type: 'fixed', delay: 300 }, removeOnComplete: true };
  serveOrders((id) => queue.add('receipt', { id }, { jobId: `order-${id}`, ...options }));
}
