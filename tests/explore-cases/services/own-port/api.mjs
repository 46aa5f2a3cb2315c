import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL, user: 'postgres' });
pool.on('error', () => {});
await pool.query('CREATE TABLE IF NOT EXISTS notes (ref text)').catch(() => {
  console.error('dial tcp 127.0.0.1:5432: connect: connection refused'); // as programs in Go say it
  process.exit(1);
});
createServer(async (request, response) => {
  if (request.method === 'POST')
    await pool
      .query('INSERT INTO notes VALUES ($1)', [request.headers['x-ref']])
      .catch(() => (response.statusCode = 503));
  response.end();
}).listen(process.env.OBEYS_PORT ? (process.env.PORT ?? 23471) : 23471);
