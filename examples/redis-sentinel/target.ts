import { once } from 'node:events';
import { connect } from 'node:net';
import { defineTarget, type Redis, redis, refused } from 'seamproof';

const name = 'main';
const quorum = 2;
const replicas = 2;

/** Writes the lines to a file, which both programs change while they run. */
const write = (file: string, lines: readonly string[]): { readonly argv: readonly string[] } => ({
  argv: ['sh', '-euc', 'printf "%s\\n" "$2" > "$1"', 'sh', file, lines.join('\n')],
});

/** The role of a server, in its own words: `master`, or `slave` with the state of its link. */
async function roleOf(url: string, signal: AbortSignal): Promise<string> {
  const { hostname, port } = new URL(url);
  const socket = connect({ host: hostname, port: Number(port), signal });
  try {
    socket.write('ROLE\r\n');
    const [response] = (await once(socket, 'data', { signal })) as [Buffer];
    return response.toString();
  } finally {
    socket.destroy();
  }
}

/** WAIT doesn't fail when its time is up. It returns how many replicas it has heard from. */
async function isReplicated(db: Redis): Promise<boolean> {
  return Number(await db.call('wait', replicas, 1000)) >= replicas;
}

/** A Redis server with two replicas, and three Sentinels that make one of them the primary if the first is gone. */
export default defineTarget({
  name: 'redis-sentinel',
  nodes: { redis: 3, sentinel: 3 },
  clientRole: 'redis',
  options: {
    wait: { default: false, description: 'Clients believe what they added or read only once every replica has it' },
  },
  ports: { redis: { port: 6379, protocol: 'redis' }, sentinel: { port: 26379, protocol: 'redis' } },
  prepare: (node, { host, dataDirectory, hostOf }) =>
    write(
      `${dataDirectory}/redis.conf`,
      node.role === 'redis'
        ? [
            ...[
              'port 6379',
              `bind ${host}`,
              `dir ${dataDirectory}`,
              'protected-mode no',
              'appendonly yes',
              'repl-diskless-sync-delay 0',
            ],
            ...(node.name === 'redis-1' ? [] : [`replicaof ${hostOf('redis-1')} 6379`]),
          ]
        : [
            ...[
              'port 26379',
              `bind ${host}`,
              `dir ${dataDirectory}`,
              'protected-mode no',
              'sentinel resolve-hostnames yes',
            ],
            `sentinel monitor ${name} ${hostOf('redis-1')} 6379 ${quorum}`,
            // With the usual 30 s, nothing would happen within a run.
            `sentinel down-after-milliseconds ${name} 1500`,
            `sentinel failover-timeout ${name} 6000`,
          ],
    ),
  start: ({ role }, { dataDirectory }) => ({
    argv: ['redis-server', `${dataDirectory}/redis.conf`, ...(role === 'sentinel' ? ['--sentinel'] : [])],
  }),
  // Sentinels learn of the replicas when they start, and then only every 10 s.
  ready: { redis: async (_node, url, signal) => /master|connected/.test(await roleOf(url, signal)), sentinel: 'tcp' },
  client: redis({ sentinel: { role: 'sentinel', name } }),
  operations: {
    add: async ({ key = '', value }, db, { options }) => {
      await db.sadd(key, value);
      if (options['wait'] === true && !(await isReplicated(db))) throw new Error('not every replica has the element');
    },
    read: async ({ key = '' }, db, { options }) => {
      const elements = await db.smembers(key);
      if (options['wait'] !== true) return elements;
      // A primary also shows elements that no replica has yet. They would be read, and then lost. WAIT covers all up to
      // the client's last write.
      const isSafe = await db.incr('reads').then(
        () => isReplicated(db),
        () => false,
      );
      if (!isSafe) throw refused('not every replica has what was read');
      return elements;
    },
  },
  // The old primary goes on for some seconds after it can be reached again.
  unrest: async (addresses, signal) => {
    const servers = [...addresses].filter(([node]) => node.startsWith('redis'));
    const roles = await Promise.all(servers.map(([, url]) => roleOf(url, signal)));
    const primaries = roles.filter((role) => role.includes('master')).length;
    return primaries === 1 ? undefined : `${primaries} primaries`;
  },
});
