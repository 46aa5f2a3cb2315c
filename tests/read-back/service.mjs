// Orders behind a cache in memory. Each request is logged a moment after its response.
import { createServer } from 'node:http';
import pg from 'pg';

const db = new pg.Pool({ connectionString: 'postgres://postgres:secret@db/postgres' }).on('error', () => {});
await db.query(`create table if not exists orders (id serial primary key, reference text unique, status text);
  create table if not exists access_log (method text)`);
const cache = new Map();

async function cached(key, statement, value) {
  if (!cache.has(key)) cache.set(key, (await db.query(statement, [value])).rows[0] ?? {});
  return cache.get(key);
}

async function pay(id) {
  try {
    await db.query("update orders set status = 'paid' where id = $1", [id]);
    cache.clear();
  } finally {
    if (process.env.MISTAKE !== 'keeps-cache') cache.clear();
  }
}

async function place(reference) {
  const statement = "insert into orders (reference, status) values ($1, 'new') returning id";
  try {
    const { rows } = await db.query(statement, [reference]);
    return rows[0];
  } finally {
    cache.clear();
  }
}

function answer(method, [, route, id]) {
  if (route === 'search')
    return db.query('select status from orders where reference = $1', [id]).then(({ rows }) => rows);
  if (method === 'GET') return cached(id, 'select * from orders where id = $1', id);
  return method === 'POST' ? place(id) : pay(id);
}

createServer(async ({ method, url }, response) => {
  try {
    response.end(JSON.stringify((await answer(method, url.split('/'))) ?? {}));
  } catch {
    response.writeHead(503).end();
  }
  setTimeout(() => db.query('insert into access_log values ($1)', [method]).catch(() => {}), 80);
}).listen(8080);
