// An order takes an item from the stock, and a worker mails it. Each mistake shows only under one failure of every day.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const has = (mistake) => process.env.MISTAKE === mistake;
const ignore = () => undefined;
const address = { connectionString: 'postgres://postgres:secret@db/postgres' };
const pool = new pg.Pool(address).on('error', ignore).on('connect', (client) => client.on('error', ignore));
while (!(await pool.query('select from stock').catch(ignore))) await sleep(100);

/** It never connects again. */
async function oneConnection() {
  const client = new pg.Client(address).on('error', ignore);
  await client.connect();
  return client;
}

const takeItem = (client) => client.query('update stock set left_over = left_over - 1');
const addLine = (id, client) => client.query('insert into lines values ($1)', [id]);

async function order(id, client) {
  for (let isTaken = false; ;) {
    try {
      await client.query('begin');
      // The mistake goes on behind the statements that had succeeded, although the deadlock has rolled them back.
      if (!isTaken) await client.query('insert into orders values ($1)', [id]);
      isTaken = has('resumes-transaction');
      await takeItem(client);
      await addLine(id, client);
      return await client.query('commit');
    } catch (error) {
      await client.query('rollback');
      if (error.code !== '40P01') throw error;
      if (has('repeats-last-statement')) await addLine(id, client).then(() => Promise.reject(error));
    }
  }
}

/** Resolves with the status. */
async function book(customer) {
  if ((await pool.query('select from seats where owner is null')).rowCount === 0) return 409;
  const condition = has('checks-then-books') ? '' : 'where owner is null';
  return (await pool.query(`update seats set owner = $1 ${condition}`, [customer])).rowCount === 1 ? 201 : 409;
}

async function serve() {
  const only = has('one-connection') ? await oneConnection() : undefined;
  const withClient = async (work) => {
    const client = only ?? (await pool.connect());
    await work(client).finally(() => client.release?.());
  };
  const handle = async ([, route, id]) => {
    if (route === 'seats') return book(id);
    const place = () => withClient((client) => order(id, client));
    await (has('takes-again') ? place().catch(() => takeItem(pool)) : place());
    return 201;
  };
  createServer((request, response) =>
    handle(request.url.split('/')).then(
      (status) => response.writeHead(status).end(),
      (error) => response.writeHead(error.code === '23505' ? 201 : 503).end(),
    ),
  ).listen(8080);
}

async function work() {
  const db = has('worker-connects-once') ? await oneConnection() : pool;
  const markMailed = (id) => db.query('update orders set is_mailed = true where id = $1', [id]);
  let [current, isStopping] = [undefined, false];
  process.on('SIGTERM', async () => {
    isStopping = true;
    if (!has('finishes-at-stop')) return;
    // It takes the job for done, so as not to send a mail twice.
    if (current !== undefined) await markMailed(current);
    process.exit(0);
  });
  const mailNext = async () => {
    current = (await db.query('select id from orders where not is_mailed limit 1')).rows[0]?.id;
    if (current === undefined) return;
    const request = { method: 'POST', headers: { 'idempotency-key': current }, body: JSON.stringify({ to: current }) };
    if ((await fetch('http://mail.example/send', request)).ok) await markMailed(current);
  };
  while (!isStopping)
    await mailNext()
      .catch(ignore)
      .then(() => sleep(100));
  process.exit(0);
}

await (process.argv[2] === 'api' ? serve() : work());
