// Listens only on loopback, as development servers do. The bug: it swallows an error of its INSERT.
import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => undefined).on('connect', (client) => client.on('error', () => undefined));
createServer(async (request, response) => {
  if (request.method === 'POST')
    await pool.query('insert into orders values ($1)', [request.url]).catch(() => undefined);
  response.end();
}).listen(process.env.PORT, '127.0.0.1');
