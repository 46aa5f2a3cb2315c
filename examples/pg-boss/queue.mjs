import pg from 'pg';
import { PgBoss } from 'pg-boss';

const connectionString = process.env.DATABASE_URL;

export const pool = new pg.Pool({ connectionString }).on('error', console.error);

export async function startQueue(options) {
  const boss = new PgBoss({ connectionString, schedule: false, ...options });
  boss.on('error', console.error);
  await boss.start();
  // The lease: a job that has been active for 2 s is given to another worker.
  await boss.createQueue('invoices', { expireInSeconds: 2, retryLimit: 10 });
  return boss;
}
