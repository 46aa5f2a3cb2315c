import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: 'postgres://postgres:secret@db/postgres' }).on('error', () => undefined);

async function placeOrder(id) {
  const client = await pool.connect();
  client.on('error', () => undefined);
  try {
    await client.query('begin');
    const { rowCount } = await client.query('insert into orders (id) values ($1) on conflict do nothing', [id]);
    await client.query("update stock set n = n - $1 where id = 'tea'", [rowCount]);
    await client.query('commit');
  } finally {
    client.release(true);
  }
}

createServer((request, response) => {
  const [, id] = request.url.split('?id=');
  if (id === undefined) return void response.writeHead(404).end();
  placeOrder(id).then(
    () => response.writeHead(201).end(),
    () => response.writeHead(503).end(),
  );
}).listen(8080);
