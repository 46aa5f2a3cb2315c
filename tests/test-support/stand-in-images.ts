/**
 * Images with the names of official ones, for machines that reach no registry. They hold the programs of this machine,
 * and behave like the originals as far as `examples/order-service` needs it.
 */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { copyPrograms, postgresqlFiles } from './database-image.ts';
import { docker } from './engine.ts';
import { impossible } from './needs.ts';

const postgres = `set -e; export PATH="$(echo /usr/lib/postgresql/*/bin):$PATH" PGUSER="$POSTGRES_USER" PGDATA=/tmp/data PGHOST=/tmp
if [ ! -e $PGDATA ]; then
  initdb -U "$PGUSER" -A trust -E UTF8 --no-sync
  echo 'host all all all trust' >> $PGDATA/pg_hba.conf
  pg_ctl start -w -o "-h '' -k /tmp"; createdb
  for file in /docker-entrypoint-initdb.d/*.sql; do psql -v ON_ERROR_STOP=1 -f "$file"; done
  pg_ctl stop -w
fi
exec postgres -h '*' -k /tmp`;

const rabbitmq = `set -e; export HOME=/tmp RABBITMQ_NODENAME=rabbit@localhost RABBITMQ_CONFIG_FILE=/tmp/rabbitmq.conf RABBITMQ_LOGS=- \\
  RABBITMQ_ENABLED_PLUGINS_FILE=/tmp/plugins RABBITMQ_MNESIA_BASE=/tmp/data RABBITMQ_LOG_BASE=/tmp/log \\
  RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='+sbwt none +sbwtdcpu none +sbwtdio none' PATH="/usr/lib/erlang/bin:$PATH"
echo 'loopback_users = none' > $RABBITMQ_CONFIG_FILE; echo '[].' > /tmp/plugins
exec /usr/lib/rabbitmq/bin/rabbitmq-server`;

const server = 'COPY start /start\nUSER nobody\nCMD ["sh", "/start"]';
const images = [
  { name: 'postgres:15', files: postgresqlFiles, start: postgres, steps: `${server}\nEXPOSE 5432` },
  { name: 'rabbitmq:3', files: 'usr/lib/erlang usr/lib/rabbitmq', start: rabbitmq, steps: `${server}\nEXPOSE 5672` },
  // What the example's Dockerfile installs is there already.
  {
    name: 'debian:bookworm-slim',
    files: 'usr/bin/python3 usr/bin/python3.*[0-9] usr/lib/python3.* usr/lib/python3/dist-packages/p[is]*',
    start: '',
    steps: 'RUN ln -sf /bin/true /usr/bin/apt-get',
  },
];

/** On an engine that others use, these names must keep their meaning. */
export function mayTakeOfficialNames(): boolean {
  const isOurs = process.env['DOCKER_HOST'] === undefined && existsSync('/run/seamproof-engine/dockerd.pid');
  return (
    isOurs ||
    impossible('tests with stand-ins for official images', 'scripts/container-engine.sh did not start this engine')
  );
}

/** Returns a function that removes them. */
export function makeStandInImages(): () => void {
  for (const { name, files, start, steps } of images) {
    const context = mkdtempSync(path.join(tmpdir(), 'seamproof-stand-in-'));
    try {
      copyPrograms(path.join(context, 'root'), files);
      writeFileSync(path.join(context, 'start'), start);
      writeFileSync(path.join(context, 'Dockerfile'), `FROM seamproof-base\nCOPY root /\n${steps}\n`);
      docker('build', '--quiet', '--tag', name, context);
    } finally {
      rmSync(context, { recursive: true, force: true });
    }
  }
  return () => void docker('rmi', '--force', ...images.map(({ name }) => name));
}
