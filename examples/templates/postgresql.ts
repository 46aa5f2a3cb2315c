// Describes a PostgreSQL server to Seamproof. `postgres` brings the operations of every workload.
import { defineTarget, postgres } from 'seamproof';

export default defineTarget({
  name: 'my-database',
  nodes: { db: 1 },
  ports: { db: { port: 5432, protocol: 'postgres' } },
  // Debian and Ubuntu keep these two programs in /usr/lib/postgresql/<version>/bin. Add that to your PATH, or write it
  // here.
  prepare: (_node, { dataDirectory }) => ({
    argv: [
      'sh',
      '-euc',
      'initdb -D "$1/pg" -U postgres -A trust; echo "host all all all trust" >> "$1/pg/pg_hba.conf"',
      'sh',
      dataDirectory,
    ],
  }),
  start: (_node, { host, dataDirectory }) => ({
    argv: ['postgres', '-D', `${dataDirectory}/pg`, '-h', host, '-k', ''],
  }),
  // What the database is asked to promise. Try 'read committed': the workload `bank` then finds money missing.
  client: postgres({ isolation: 'serializable' }),
});
