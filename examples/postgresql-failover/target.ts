import pg from 'pg';
import { defineNemesis, defineTarget, postgres } from 'seamproof';

const primary = 'primary-1';
const replica = 'replica-1';

/**
 * Debian keeps the programs of each version apart, outside of PATH. Arguments after the script are `$1`, `$2` and so
 * on.
 */
const shell = (script: string, ...given: readonly string[]): { readonly argv: readonly string[] } => ({
  argv: [
    'sh',
    '-euc',
    `PATH="$PATH:$(ls -d /usr/lib/postgresql/*/bin 2>/dev/null | tail -n 1)"; ${script}`,
    'sh',
    ...given,
  ],
});

/** Sends one statement as an operator would, past the proxies. Returns the first value of its result. */
async function ask(url: string | undefined, statement: string): Promise<unknown> {
  const client = new pg.Client({ host: new URL(url ?? '').hostname, user: 'postgres', connectionTimeoutMillis: 5000 });
  client.on('error', () => undefined);
  await client.connect();
  try {
    return (await client.query({ text: statement, rowMode: 'array' })).rows[0]?.[0];
  } finally {
    await client.end();
  }
}

export const failover = defineNemesis({
  name: 'failover',
  description: 'Cuts the primary off from its replica, promotes the replica, and makes the old primary a standby.',
  provenBy: 'dropped packets, and a replica that is no longer in recovery',
  options: {
    fence: { default: false, description: 'the old primary becomes a standby before the promotion, not after the cut' },
  },
  typicalDurationMs: 11_000,
  once: true,
  inject: async ({ target, driver, options, cutOff, prove, heal, wait, note }) => {
    let isDemoted = false;
    const demote = async (): Promise<void> => {
      if (isDemoted) return;
      // A server that finds this file when it starts takes no writes.
      const signalFile = `${await ask(target.addresses.get(primary), 'show data_directory')}/standby.signal`;
      await ask(target.addresses.get(primary), `copy (select) to ${pg.escapeLiteral(signalFile)}`);
      await driver.kill(primary);
      await driver.restart(primary);
      isDemoted = true;
      note(`${primary} is a standby now`);
    };
    heal(demote);
    await cutOff(primary);
    await wait(2000);
    if (options['fence'] === true) await demote();
    prove(`${replica} was promoted`, (await ask(target.addresses.get(replica), 'select pg_promote()')) === true);
    note(`${replica} is the primary now`);
    // Long enough that clients give up waiting for the old primary, and some find the new one.
    await wait(7000);
  },
});

const database = postgres();

/** A PostgreSQL server and its replica. Clients use the first of the two that takes writes. */
export default defineTarget({
  name: 'postgresql-failover',
  nodes: { primary: 1, replica: 1 },
  clientRole: 'primary',
  ports: { primary: { port: 5432, protocol: 'postgres' }, replica: { port: 5432, protocol: 'postgres' } },
  options: {
    synchronous: { default: false, description: 'The primary confirms a commit only once the replica has it' },
  },
  prepare: ({ name }, { dataDirectory, hostOf }) =>
    name === primary
      ? shell(
          `initdb -D "$1/pg" -U postgres -A trust; echo 'host all,replication all all trust' >> "$1/pg/pg_hba.conf"`,
          dataDirectory,
        )
      : shell('pg_basebackup -h "$2" -U postgres -D "$1/pg" -R -X stream -c fast', dataDirectory, hostOf(primary)),
  start: ({ name }, { host, dataDirectory }, { targetOptions }) =>
    shell(
      'exec postgres "$@"',
      ...['-D', `${dataDirectory}/pg`, '-h', host, '-k', '', '-c', 'dynamic_shared_memory_type=mmap'],
      // A commit that waits for the replica keeps its connection, also when its client has left.
      ...['-c', 'max_connections=300'],
      // Not in a file: the replica would copy it, and after its promotion wait for a replica of its own.
      ...(name === primary && targetOptions['synchronous'] === true ? ['-c', 'synchronous_standby_names=*'] : []),
    ),
  ready: async (_node, url) => (await ask(url, 'select 1')) === 1,
  client: {
    ...database,
    // What libpq does with `host=a,b target_session_attrs=read-write load_balance_hosts=random`.
    connect: async (place, context) => {
      for (const node of Math.random() < 0.5 ? place.nodes : place.nodes.toReversed()) {
        const db = await Promise.resolve(database.connect({ ...place, ...node }, context)).catch(() => undefined);
        if (db === undefined) continue;
        const { standby } = await db.one('select pg_is_in_recovery() as standby');
        if (standby === false) return db;
        await database.close?.(db);
      }
      throw new Error('no server takes writes');
    },
  },
});
