// A correct application: pg-boss with short timers, and a worker that writes each receipt once.
import { PgBoss } from 'pg-boss';
import { db } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

const isWorker = process.argv[2] === 'worker';
const boss = new PgBoss({
  connectionString: 'postgres://app:secret@db/app',
  schedule: false,
  supervise: isWorker,
  superviseIntervalSeconds: 1,
  monitorIntervalSeconds: 1,
});
boss.on('error', (error) => console.log('error:', error.message));
await boss.start();
await boss.createQueue('receipts', { retryLimit: 10, expireInSeconds: 2 });

if (isWorker) {
  await boss.work('receipts', { pollingIntervalSeconds: 0.5 }, async ([job]) => {
    await db.query('insert into receipts values ($1) on conflict do nothing', [job.data.id]);
  });
} else serveOrders((id) => boss.send('receipts', { id }));
