// Counters in MariaDB behind HTTP. An addition is a transaction of two inserts.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { createPool } from 'mysql2/promise';

const isCareful = process.env.MODE === 'careful';
const pool = createPool({ host: process.env.DATABASE, user: 'root', database: 'test' });
await pool.query('create table if not exists moves (id char(36) primary key, counter char(64), amount bigint)');
await pool.query('create table if not exists outbox (move char(36))');

/** The first bug: a deadlock has rolled back the whole transaction, but only its last statement is repeated. */
const repeating = (client, sql, values) =>
  client.execute(sql, values).catch((error) => {
    if (isCareful || error.errno !== 1213) throw error;
    return repeating(client, sql, values);
  });

async function add(counter, amount) {
  const sameId = randomUUID();
  for (;;) {
    // The second bug: with a new id, a transaction that was committed unseen happens twice.
    const id = isCareful ? sameId : randomUUID();
    const client = await pool.getConnection();
    try {
      await client.beginTransaction();
      await repeating(client, 'insert into moves values (?, ?, ?)', [id, counter, amount]);
      await repeating(client, 'insert into outbox values (?)', [id]);
      await client.commit();
      client.release();
      return {};
    } catch (error) {
      client.destroy();
      if (error.code === 'ER_DUP_ENTRY') return {};
    }
  }
}

async function read(counter) {
  const [[{ total }]] = await pool.execute('select sum(amount) as total from moves where counter = ?', [counter]);
  return { value: Number(total ?? 0) };
}

createServer(async (request, response) => {
  const counter = request.url.split('/')[2] ?? '';
  try {
    const body = request.method === 'POST' ? await add(counter, (await json(request)).value) : await read(counter);
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  } catch (error) {
    response.writeHead(500).end(String(error));
  }
}).listen(8080, process.env.HOST);
