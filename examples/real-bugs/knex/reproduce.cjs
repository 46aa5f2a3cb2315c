// PostgreSQL ends the session just before the COMMIT. reproduce.sh provides the database.
const { createRequire } = require('node:module');

// build.sh installs Knex there.
const installed = createRequire(`${__dirname}/../installed/`);
const knex = installed('knex')({ client: 'pg', connection: { database: process.env.PGDATABASE } });

async function main() {
  await knex.raw('CREATE TABLE payments (cents bigint)');
  const trx = await knex.transaction();
  await trx('payments').insert({ cents: 1250 });
  const { rows } = await trx.raw('SELECT pg_backend_pid() AS pid');
  await knex.raw('SELECT pg_terminate_backend(?, 5000)', [rows[0].pid]);
  console.log(
    `trx.commit() ${await trx.commit().then(
      () => 'resolved',
      () => 'rejected',
    )}`,
  );
  console.log(`payments stored: ${(await knex('payments')).length}`);
}
main().finally(() => knex.destroy());
