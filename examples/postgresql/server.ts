import { existsSync, readdirSync } from 'node:fs';
import { defineTarget, type Isolation, type Postgres, postgres, type TargetDefinition } from 'seamproof';

/** Debian keeps the programs of each version apart, outside of PATH. */
const versions = '/usr/lib/postgresql';
const programs = existsSync(versions) ? `${versions}/${readdirSync(versions).at(-1) ?? ''}/bin/` : '';

/** One PostgreSQL server. `postgres` brings the operations of all workloads. */
export function server(isolation: Isolation): TargetDefinition<Postgres> {
  return defineTarget({
    name: `postgresql-${isolation.replaceAll(' ', '-')}`,
    nodes: { db: 1 },
    ports: { db: { port: 5432, protocol: 'postgres' } },
    prepare: (_node, { dataDirectory }) => ({
      argv: [
        ...[
          'sh',
          '-euc',
          '"$1initdb" -D "$2/pg" -U postgres -A trust; echo "host all all all trust" >> "$2/pg/pg_hba.conf"',
          'sh',
        ],
        ...[programs, dataDirectory],
      ],
    }),
    start: (_node, { host, dataDirectory }) => ({
      argv: [
        ...[`${programs}postgres`, '-D', `${dataDirectory}/pg`, '-h', host, '-k', ''],
        // In shared memory, a server that is killed would leave it behind.
        ...['-c', 'dynamic_shared_memory_type=mmap'],
      ],
    }),
    client: postgres({ isolation }),
    // What is promised, whatever the clients ask for.
    isolation: 'serializable',
  });
}
