// What the pipelines in Node.js share: the API, and the handler of a job in its four versions.
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');
const { setTimeout: sleep } = require('node:timers/promises');
const { Pool } = require('pg');

const version = process.env.VERSION;
const pool = new Pool({ connectionString: process.env.DATABASE_URL }).on('error', console.error);

/** Passes each order to `enqueue`. */
function serve(enqueue) {
  createServer(async (request, response) => {
    try {
      await enqueue(await json(request));
      response.writeHead(202).end();
    } catch (error) {
      console.error(error);
      response.writeHead(503).end();
    }
  }).listen(8080);
}

async function writeInvoice({ email, cents }) {
  const insert = 'insert into invoices (email, cents, idempotency_key) values ($1, $2, $3)';
  if (version === 'checks-first') {
    // The bug: if the worker stalls after this check until its lease ends, another one passes it too.
    const existing = await pool.query('select 1 from invoices where email = $1', [email]);
    if (existing.rowCount === 0) await pool.query(insert, [email, cents, null]);
  } else if (version === 'fails-on-duplicate') {
    // The bug: a job that comes a second time breaks the unique key, each time.
    await pool.query(insert, [email, cents, email]);
  } else await pool.query(`${insert} on conflict do nothing`, [email, cents, email]);
}

/** For queues whose consumers acknowledge. Without `retry`, a failed job waits until its lease ends. */
async function handle(text, acknowledge, retry = () => undefined) {
  // The bug: what fails after this is never tried again.
  if (version === 'acks-first') await acknowledge();
  try {
    await writeInvoice(JSON.parse(text));
  } catch (error) {
    console.error(error.message);
    return version === 'acks-first' ? undefined : retry();
  }
  if (version !== 'acks-first') await acknowledge();
}

async function forEver(poll) {
  for (;;)
    await poll().catch((error) => {
      console.error(error.message);
      return sleep(1000);
    });
}

module.exports = { forEver, handle, serve, writeInvoice };
