import { once } from 'node:events';
import { readdirSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { hostAndPortOf } from '../../../client/places.ts';
import type { Service } from '../services.ts';
import { type Image, optionsIn, scriptWith } from './image.ts';

const program = { program: 'initdb', folders: '/usr/lib/postgresql/*/bin', debian: 'postgresql' };
/** In shared memory, a server that is killed would leave it behind. */
const server = 'postgres -D "$data" -k \'\' -c dynamic_shared_memory_type=mmap';

/** Every login is trusted: only the nodes of the run can reach the server. */
const prepare = `
  data=$1/pg; export PGHOST=127.0.0.1 PGUSER="$2" PGDATABASE="$3" PGPORT=5432; shift 3
  initdb -D "$data" -U "$PGUSER" -A trust -E UTF8 --no-sync
  echo 'host all,replication all all trust' >> "$data/pg_hba.conf"
  ${server} -h 127.0.0.1 & server=$!
  trap 'kill -INT $server; wait $server' EXIT
  until pg_isready -q -d postgres; do kill -0 $server; sleep 0.1; done
  [ "$PGDATABASE" = postgres ] || createdb
  for file; do case $file in *.sh) bash "$file" ;; *) psql -q -v ON_ERROR_STOP=1 -f "$file" ;; esac; done`;

const firstStart = '/docker-entrypoint-initdb.d';

/** The files that the image runs before its first start, in the order of their names. */
function scriptsOf({ mounts }: Service): readonly string[] {
  const files = [...mounts].flatMap(([inside, source]) => {
    if (inside !== firstStart)
      return path.posix.dirname(inside) === firstStart ? [{ name: path.posix.basename(inside), source }] : [];
    return statSync(source).isDirectory()
      ? readdirSync(source).map((name) => ({ name, source: path.join(source, name) }))
      : [];
  });
  const scripts = files.filter(({ name }) => /\.(?:sql|sh)$/.test(name));
  return scripts.sort((a, b) => (a.name < b.name ? -1 : 1)).map(({ source }) => source);
}

/** The first message of a client: its length, version 3.0 of the protocol, and a user. */
const hello = Buffer.from('\0\0\0\x17\0\x03\0\0user\0postgres\0\0', 'latin1');

export const postgres: Image = {
  port: { port: 5432, protocol: 'postgres' },
  prepare: (service, { dataDirectory }) => {
    const { POSTGRES_USER: user = 'postgres', POSTGRES_DB: database = user } = service.environment;
    const env = { ...service.environment, POSTGRES_USER: user, POSTGRES_DB: database };
    return { argv: scriptWith(program, prepare, dataDirectory, user, database, ...scriptsOf(service)), env };
  },
  start: (service, { host, dataDirectory }) => ({
    argv: scriptWith(
      program,
      `data=$1/pg; exec ${server} ${optionsIn(service, 'postgres')} -h "$2"`,
      dataDirectory,
      host,
    ),
  }),
  // A server accepts connections while it still recovers, and refuses them with this code.
  ready: async (url, signal) => {
    const socket = connect({ ...hostAndPortOf(url), signal });
    try {
      socket.write(hello);
      const [response] = (await Promise.race([once(socket, 'data'), once(socket, 'end')])) as [Buffer?];
      return response !== undefined && !response.includes('57P03');
    } finally {
      socket.destroy();
    }
  },
};
