/** A server of MariaDB or MySQL, with the database `shop` and the user `root`, who has no password. */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { userInfo } from 'node:os';
import { promisify } from 'node:util';
import { createConnection } from 'mysql2/promise';
import { becomes } from '../../../drivers/process-group.ts';
import { lacking } from '../../test-support/needs.ts';

export type Flavour = 'MariaDB' | 'MySQL';

/** Debian keeps the server in /usr/sbin. */
const env = { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin` };
const versionOf = (program: string): string =>
  spawnSync(program, ['--version'], { env, encoding: 'utf8' }).stdout ?? '';

export const hasMariadb = (): boolean =>
  versionOf('mariadbd') !== '' || lacking('tests with MariaDB', 'apt-get install mariadb-server');

/** MariaDB installs a `mysqld` too. */
export const hasMysql = (): boolean =>
  /^(?!.*MariaDB)./s.test(versionOf('mysqld')) ||
  lacking(
    'tests with MySQL',
    'micromamba create -p DIR -c conda-forge mysql-server, and put DIR/bin first on the PATH',
  );

/** Returns a function that stops it. `dataDirectory` must be empty. */
export async function startMysql(
  port: number,
  dataDirectory: string,
  flavour: Flavour = 'MariaDB',
): Promise<() => Promise<void>> {
  const isMariadb = flavour === 'MariaDB';
  const program = isMariadb ? 'mariadbd' : 'mysqld';
  // A server that starts deletes all temporary tables in its `tmpdir`, which can crash another that shares it.
  const common = ['--no-defaults', `--datadir=${dataDirectory}`, '--tmpdir=.', `--user=${userInfo().username}`];
  const own = isMariadb ? '--innodb-log-file-size=16M' : '--mysqlx=off';
  const initialise = isMariadb ? '--auth-root-authentication-method=normal' : '--initialize-insecure';
  await promisify(execFile)(isMariadb ? 'mariadb-install-db' : program, [...common, own, initialise], { env });
  const settings = `--port=${port} --bind-address=127.0.0.1 --socket=s --local-infile=1 --max-allowed-packet=64M`;
  const server = spawn(program, [...common, own, ...settings.split(' ')], { env, stdio: 'ignore' });
  const ended = once(server, 'exit');
  const stop = async (): Promise<void> => {
    server.kill('SIGKILL');
    await ended;
  };
  const hasDatabase = async (): Promise<boolean> => {
    const client = await createConnection({ host: '127.0.0.1', port, user: 'root' }).catch(() => undefined);
    await client?.query('create database shop');
    await client?.end();
    return client !== undefined;
  };
  if (await becomes(hasDatabase, 120_000).catch(() => false)) return stop;
  await stop();
  throw new Error(`${flavour} did not start on port ${port}.`);
}
