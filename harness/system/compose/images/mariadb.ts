import type { Service } from '../services.ts';
import { isAppliedMount, scriptsOf, skippedScriptOf } from './first-start.ts';
import { chosenPort, type Image, optionsAfter, scriptWith, withMountedFiles } from './image.ts';

const program = { program: 'mariadbd', folders: '/usr/sbin', debian: 'mariadb-server' };
/**
 * Paths are relative, because that of a socket must be short. The usual log would add 96 MB to each run. A server that
 * starts deletes all temporary tables in its `tmpdir`, which can crash another that shares it.
 */
const settings =
  '--no-defaults --user="$(id -un)" --tmpdir=. --skip-name-resolve --innodb-log-file-size=8M --character-set-server=utf8mb4';
const server = `mariadbd ${settings} "$@" --datadir="$PWD" --socket=socket`;

/** The options of the service hold here too, since tables keep the character set with which they were made. */
const prepare = `
  mkdir "$1/mariadb"; cd "$1/mariadb"; shift
  mariadb-install-db ${settings} "$@" --datadir=. --skip-test-db --auth-root-authentication-method=normal
  ${server} --skip-networking & server=$!
  trap 'kill $server; wait $server' EXIT
  sql() { mariadb --no-defaults --protocol=socket --socket=socket --user=root --default-character-set=utf8mb4 "$@"; }
  until sql -e '' 2>/dev/null; do kill -0 $server; sleep 0.05; done
  printf '%s' "$ACCOUNTS" | sql
  printf '%s' "$SCRIPTS" | while IFS= read -r script; do sql --database="$DATABASE" <"$script"; done`;

const variableOf = ({ environment }: Service, name: string): string =>
  environment[`MARIADB_${name}`] || environment[`MYSQL_${name}`] || '';

const quoted = (text: string, mark = "'"): string => mark + text.replaceAll(mark, mark + mark) + mark;

function accountsOf(service: Service): string {
  const [user, database] = [variableOf(service, 'USER'), variableOf(service, 'DATABASE')];
  const create = (name: string, password: string): string =>
    `CREATE USER IF NOT EXISTS ${quoted(name)} IDENTIFIED BY ${quoted(variableOf(service, password))};`;
  return [
    "SET sql_mode = 'NO_BACKSLASH_ESCAPES';",
    "DROP USER IF EXISTS root@'127.0.0.1', root@'::1';",
    create('root', 'ROOT_PASSWORD'),
    'GRANT ALL ON *.* TO root WITH GRANT OPTION;',
    database && `CREATE DATABASE IF NOT EXISTS ${quoted(database, '`')};`,
    user && create(user, 'PASSWORD'),
    user && database && `GRANT ALL ON ${quoted(database, '`')}.* TO ${quoted(user)};`,
  ].join('\n');
}

const ownPlace = /^--(?:datadir|no-defaults|defaults-)/;

/** A whole command that says where its data are was written for this machine, and runs as it is. */
const optionsIn: Image['optionsIn'] = (command) =>
  command[0]?.startsWith('-') === false && command.some((word) => ownPlace.test(word))
    ? undefined
    : (optionsAfter('mariadbd', command) ?? optionsAfter('mysqld', command));

const optionsOf = (service: Service): readonly string[] => withMountedFiles(service, optionsIn(service.command) ?? []);

const settingsFileOf = ({ mounts }: Service): string | undefined =>
  [...mounts.keys()].find((target) => /^\/etc\/mysql(?:\/|$)|\.cnf$/.test(target));

function obstacleTo(service: Service): string | undefined {
  const { name, command } = service;
  const file = settingsFileOf(service);
  if (file !== undefined) return `${name} would not read its settings in ${file}`;
  // On this machine, a path of the container may be that of another server's files.
  const option = optionsOf(service).find(
    (word) => ownPlace.test(word) || (/(?:^|=)\//.test(word) && command.includes(word)),
  );
  if (option !== undefined) return `${name} has the option ${option}, which is meant for the container's files`;
  // The client in a shell script would read this machine's settings, and so write to this machine's own server.
  return skippedScriptOf(service, { runsShell: false });
}

const zoneOf = ({ environment: { TZ } }: Service): Readonly<Record<string, string>> => (TZ === undefined ? {} : { TZ });

const portOf = (service: Service): number =>
  chosenPort(service, /(?:(?:^| )-P ?|--port[= ])(\d+)/, 3306) ??
  (Number(service.environment['MYSQL_TCP_PORT']) ||
    (settingsFileOf(service) === undefined || service.ports.includes(3306) ? 3306 : (service.ports[0] ?? 3306)));

export const mariadb: Image = {
  program,
  port: { port: 3306, protocol: 'mysql' },
  portOf,
  optionsIn,
  applies: isAppliedMount,
  unreadVariables:
    /^(?:MARIADB|MYSQL)_(?:\w+_(?:FILE|HASH)|ROOT_HOST|RANDOM_ROOT_PASSWORD|MASTER_\w+|REPLICATION_\w+)=/,
  obstacleTo,
  prepare: (service, { dataDirectory }) => ({
    argv: scriptWith(program, prepare, dataDirectory, ...optionsOf(service)),
    env: {
      ...zoneOf(service),
      ACCOUNTS: accountsOf(service),
      DATABASE: variableOf(service, 'DATABASE'),
      SCRIPTS: scriptsOf(service)
        .map(([, source]) => `${source}\n`)
        .join(''),
    },
  }),
  start: (service, { host, dataDirectory }) => ({
    argv: scriptWith(
      program,
      `cd "$1/mariadb"; shift; exec ${server}`,
      dataDirectory,
      ...optionsOf(service),
      `--bind-address=${host}`,
      `--port=${portOf(service)}`,
    ),
    env: zoneOf(service),
  }),
};
