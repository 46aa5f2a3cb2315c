import { fileURLToPath } from 'node:url';
import { defineTarget } from 'seamproof/target';

const service = fileURLToPath(new URL('service.mjs', import.meta.url));
const settings = (dataDirectory: string): readonly string[] => [
  '--no-defaults',
  `--datadir=${dataDirectory}/db`,
  '--innodb-log-file-size=8M',
  '--tmpdir=.',
];

export default defineTarget({
  name: 'mysql-counters',
  nodes: { db: 1, api: 1 },
  clientRole: 'api',
  calls: { api: ['db'] },
  ports: { db: { port: 3306, protocol: 'mysql' }, api: { port: 8080 } },
  options: { mode: { default: 'careless', description: 'How the service retries: careless or careful.' } },
  prepare: ({ role }, { dataDirectory }) =>
    role === 'db' ? { argv: ['mariadb-install-db', ...settings(dataDirectory)], env: {} } : undefined,
  start: ({ role }, { host, hostOf, dataDirectory, nodeExecutable }, { targetOptions }) =>
    role === 'db'
      ? {
          argv: [
            ...['/usr/sbin/mariadbd', ...settings(dataDirectory), `--bind-address=${host}`],
            ...['--socket=s', '--skip-grant-tables', '--skip-name-resolve'],
          ],
          env: {},
        }
      : {
          argv: [nodeExecutable, service],
          env: { HOST: host, DATABASE: hostOf('db-1'), MODE: String(targetOptions['mode']) },
        },
});
