import { once } from 'node:events';
import { connect } from 'node:net';
import { hostAndPortOf } from '../../../workloads/index.ts';
import { type Service, wordsIn } from '../services.ts';
import { quoted } from '../shell.ts';
import { isAppliedMount, scriptsOf, skippedScriptOf } from './first-start.ts';
import { chosenPort, type Image, optionsAfter, scriptWith, withMountedFiles } from './image.ts';

const program = { program: 'initdb', folders: '/usr/lib/postgresql/*/bin', debian: 'postgresql' };
/** In shared memory, a server that is killed would leave it behind. */
const server = 'postgres -D "$data" -k \'\' -c dynamic_shared_memory_type=mmap';

/** Every login is trusted: the server can be reached only from the run, and at a published port on loopback. */
const prepare = (options: string): string => `
  data=$1/pg; export PGHOST=127.0.0.1 PGUSER="$2" PGDATABASE="$3" PGPORT=5432; shift 3
  initdb -E UTF8 ${options} -D "$data" -U "$PGUSER" -A trust --no-sync
  echo 'host all,replication all all trust' >> "$data/pg_hba.conf"
  ${server} -h 127.0.0.1 & server=$!
  trap 'kill -INT $server; wait $server' EXIT
  until pg_isready -q -d postgres; do kill -0 $server; sleep 0.1; done
  [ "$PGDATABASE" = postgres ] || createdb
  while [ $# -gt 0 ]; do case $1 in *.sh) bash "$2" ;; *) psql -q -v ON_ERROR_STOP=1 -f "$2" ;; esac; shift 2; done`;

/** This machine may lack a locale, the collations of ICU, and a folder. */
const onlyInImage = /--(?:locale|lc-\w+)[= ]['"]?(?!['"]|(?:C|POSIX)\b)|icu|--waldir|--pwfile|-X /;

function initdbOptionsOf({ environment: { POSTGRES_INITDB_ARGS: given = '' } }: Service): string {
  return onlyInImage.test(given) ? '' : wordsIn(given).map(quoted).join(' ');
}

const optionsIn: Image['optionsIn'] = (command) => optionsAfter('postgres', command);

const portOf = (service: Service): number =>
  chosenPort(service, /(?:(?:^| )-p ?|[ -]port=)(\d+)/, 5432) ?? (Number(service.environment['PGPORT']) || 5432);

/** The first message of a client: its length, version 3.0 of the protocol, and a user. */
function helloTo({ environment }: Service): Buffer {
  // Any other user would leave a FATAL in the log.
  const hello = Buffer.from(
    `\0\0\0\0\0\x03\0\0user\0${environment['POSTGRES_USER'] ?? 'postgres'}\0database\0postgres\0\0`,
  );
  hello.writeUInt32BE(hello.length);
  return hello;
}

export const postgres: Image = {
  program,
  port: { port: 5432, protocol: 'postgres' },
  portOf,
  optionsIn,
  inScript: { program: 'postgres', start: /docker-entrypoint\.sh|(?:-c|[;&\n]|\bexec|\bgosu \S+)\s*postgres(?:\s|$)/ },
  applies: isAppliedMount,
  // At SIGTERM the server would wait until all its clients have left.
  stopSignal: 'SIGINT',
  unreadVariables: new RegExp(`^POSTGRES_(?:(?:USER|DB)_FILE=|INITDB_ARGS=.*(?:${onlyInImage.source}))`, 's'),
  obstacleTo: skippedScriptOf,
  prepare: (service, { dataDirectory }) => {
    const { POSTGRES_USER: user = 'postgres', POSTGRES_DB: database = user } = service.environment;
    const env = { ...service.environment, POSTGRES_USER: user, POSTGRES_DB: database };
    const script = prepare(initdbOptionsOf(service));
    return { argv: scriptWith(program, script, dataDirectory, user, database, ...scriptsOf(service).flat()), env };
  },
  start: (service, { host, dataDirectory }) => ({
    argv: scriptWith(
      program,
      `data=$1/pg; host=$2; shift 2; exec ${server} "$@" -h "$host"`,
      dataDirectory,
      host,
      ...withMountedFiles(service, optionsIn(service.command) ?? []),
    ),
    env: { PGPORT: String(portOf(service)) },
  }),
  // A server accepts connections while it still recovers, and refuses them with this code.
  ready: async (url, signal, service) => {
    const socket = connect({ ...hostAndPortOf(url), signal });
    try {
      socket.write(helloTo(service));
      const [response] = (await Promise.race([once(socket, 'data'), once(socket, 'end')])) as [Buffer?];
      return response !== undefined && !response.includes('57P03');
    } finally {
      socket.destroy();
    }
  },
};
