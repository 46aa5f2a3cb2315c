/**
 * An HTTPS service and three servers that insist on TLS. All have the run's certificate, and no protocol is declared.
 */
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defineTarget } from 'seamproof';
import { natsProgram } from '../nats/server.ts';

const service = fileURLToPath(new URL('service.mjs', import.meta.url));
const postgresBin = (): string => `/usr/lib/postgresql/${readdirSync('/usr/lib/postgresql').at(-1)}/bin`;
const mariadbFlags = (data: string) => [
  '--no-defaults',
  `--datadir=${data}/db`,
  '--innodb-log-file-size=8M',
  '--tmpdir=.',
];
const initdb = `echo secret > "$1/password"
  "$2/initdb" -N -D "$1/db" -U postgres --pwfile "$1/password" -A scram-sha-256
  echo 'hostssl all all all scram-sha-256' > "$1/db/pg_hba.conf"`;

export default defineTarget({
  name: 'opened-tls',
  nodes: { postgres: 1, mariadb: 1, nats: 1, api: 1 },
  clientRole: 'api',
  ports: {
    postgres: { port: 5432, tls: 'run' },
    mariadb: { port: 3306, tls: 'run' },
    nats: { port: 4222, tls: 'run' },
    api: { port: 8443, tls: 'run' },
  },
  ready: { postgres: 'tcp', mariadb: 'tcp', nats: 'tcp', api: '/health' },
  readyWithinMs: 60_000,
  prepare: ({ role }, { dataDirectory }) =>
    ({
      postgres: { argv: ['sh', '-euc', initdb, 'sh', dataDirectory, postgresBin()] },
      mariadb: { argv: ['mariadb-install-db', ...mariadbFlags(dataDirectory)] },
    })[role],
  start: ({ role }, { host, hostOf, dataDirectory, nodeExecutable, tls }) => {
    if (tls === undefined) throw new Error('the run has no certificate');
    const { key, cert, ca } = tls;
    const argv = {
      postgres: [
        ...[`${postgresBin()}/postgres`, '-D', `${dataDirectory}/db`, '-h', host, '-k', ''],
        ...['--dynamic_shared_memory_type=mmap', '--ssl=on', `--ssl_cert_file=${cert}`, `--ssl_key_file=${key}`],
      ],
      mariadb: [
        ...['/usr/sbin/mariadbd', ...mariadbFlags(dataDirectory), `--bind-address=${host}`, '--socket=s'],
        ...['--skip-grant-tables', '--skip-name-resolve', '--require-secure-transport'],
        ...[`--ssl-cert=${cert}`, `--ssl-key=${key}`],
      ],
      nats: [natsProgram, '--addr', host, '--tls', '--tlscert', cert, '--tlskey', key],
    }[role];
    const servers = ['postgres-1', 'mariadb-1', 'nats-1'].map(hostOf);
    return { argv: argv ?? [nodeExecutable, service, host, key, cert, ...servers], env: { NODE_EXTRA_CA_CERTS: ca } };
  },
});
