import { fileURLToPath } from 'node:url';
import { defineTarget } from 'seamproof/target';

const service = fileURLToPath(new URL('service.mjs', import.meta.url));

/**
 * Debian keeps the programs of each version apart, outside of PATH. Looked for by the node itself, which may run in a
 * container.
 */
const findPrograms = 'PATH="$PATH:$(ls -d /usr/lib/postgresql/*/bin 2>/dev/null | tail -n 1)"';

/** Arguments after the script are `$1`, `$2` and so on. */
const shell = (
  script: string,
  ...given: readonly string[]
): { readonly argv: readonly string[]; readonly env: Record<string, string> } => ({
  argv: ['sh', '-euc', `${findPrograms}; ${script}`, 'sh', ...given],
  env: {},
});

export default defineTarget({
  name: 'postgresql-pair',
  description: 'A PostgreSQL server, a replica that copies it, and a small HTTP service in front.',
  nodes: { primary: 1, replica: 1, service: 1 },
  clientRole: 'service',
  ports: {
    primary: { port: 5432, protocol: 'postgres' },
    replica: { port: 5432, protocol: 'postgres' },
    service: { port: 8080 },
  },
  files: [service],
  options: {
    readFrom: { default: 'primary', description: 'Who answers reads: the primary, or the replica' },
    commit: {
      default: 'on',
      description: 'on: the primary syncs each change to its disk before it confirms it; off: soon afterwards',
    },
    history: {
      default: false,
      description: 'The service also keeps every old value, so that the primary needs ever more room',
    },
  },
  prepare: ({ role }, { dataDirectory, hostOf }) => {
    switch (role) {
      case 'primary':
        return shell(
          `initdb -D "$1/pg" -U postgres -A trust
           echo 'host all,replication all all trust' >> "$1/pg/pg_hba.conf"`,
          dataDirectory,
        );
      case 'replica':
        // A server accepts connections a moment before it is ready for them.
        return shell(
          `until pg_isready -q -h "$2"; do sleep 0.1; done
           pg_basebackup -h "$2" -U postgres -D "$1/pg" -R -X stream`,
          dataDirectory,
          hostOf('primary-1'),
        );
      default:
        return undefined;
    }
  },
  start: ({ role }, { host, port, dataDirectory, nodeExecutable, pathOf, hostOf }, { targetOptions }) =>
    role === 'service'
      ? {
          argv: [nodeExecutable, pathOf(service)],
          env: {
            HOST: host,
            PORT: String(port),
            PRIMARY: hostOf('primary-1'),
            READ_FROM: hostOf(`${targetOptions['readFrom']}-1`),
            HISTORY: String(targetOptions['history']),
          },
        }
      : shell(
          'exec postgres "$@"',
          ...['-D', `${dataDirectory}/pg`, '-h', host, '-k', ''],
          // In shared memory, a server that is killed would leave it behind.
          ...['-c', 'dynamic_shared_memory_type=mmap'],
          ...['-c', `synchronous_commit=${targetOptions['commit']}`, '-c', 'wal_writer_delay=10s'],
        ),
  ready: { service: '/ready' },
  clock: async ({ role }, url) => {
    if (role === 'service') return undefined;
    const { default: pg } = await import('pg');
    const client = new pg.Client({ host: new URL(url).hostname, user: 'postgres' });
    await client.connect();
    try {
      const { rows } = await client.query<{ ms: string }>('select extract(epoch from clock_timestamp()) * 1000 as ms');
      return Number(rows[0]?.ms);
    } finally {
      await client.end();
    }
  },
  requests: {
    read: ({ key }) => ({ method: 'GET', path: `/${key}`, accept: ({ value }) => value }),
    write: ({ key, value }) => ({ method: 'PUT', path: `/${key}`, body: { value } }),
  },
});
