// One transaction in PostgreSQL for each payment, by Knex.
const http = require('node:http');
const { createRequire } = require('node:module');
const { text } = require('node:stream/consumers');

// build.sh installs Knex there.
const installed = createRequire(`${__dirname}/../installed/`);
const knex = installed('knex')({ client: 'pg', connection: process.env.DATABASE_URL });

async function record(payment) {
  if (process.env.TRANSACTION === 'callback') return knex.transaction((trx) => trx('payments').insert(payment));
  const trx = await knex.transaction();
  try {
    await trx('payments').insert(payment);
    await trx.commit();
  } catch (error) {
    await trx.rollback();
    throw error;
  }
}

const server = http.createServer(async (request, response) => {
  try {
    const form = new URLSearchParams(await text(request));
    await record({ account: form.get('account'), cents: form.get('cents') });
    response.writeHead(201).end();
  } catch (error) {
    response.writeHead(503).end(error.message);
  }
});
knex
  .raw('CREATE TABLE IF NOT EXISTS payments (id serial PRIMARY KEY, account text, cents bigint)')
  .then(() => server.listen(8080));
