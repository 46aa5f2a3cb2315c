/** The programs of PostgreSQL, which Debian keeps outside of PATH, and servers that end with their test. */

import { execFile, execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { freePorts } from '../../core/util/ports.ts';
import { eventually } from '../../drivers/test-support/index.ts';
import { lacking } from './needs.ts';

const run = promisify(execFile);

const packages = '/usr/lib/postgresql';

/** The folder of `postgres` and `initdb`, if tests can start them. */
export function findPostgresql(): string | undefined {
  const versions = existsSync(packages) ? readdirSync(packages).map((version) => `${packages}/${version}/bin`) : [];
  const found = versions.find((directory) => existsSync(`${directory}/postgres`));
  if (found !== undefined && isRoot()) return found;
  lacking(
    'tests with PostgreSQL',
    'apt-get install postgresql, and run them as root, which can start it as its own user',
  );
  return undefined;
}

/** PostgreSQL refuses to be run by root. */
export const asPostgres = (program: string, ...rest: readonly string[]): readonly [string, string[]] => [
  'runuser',
  ['-u', 'postgres', '--', `${findPostgresql()}/${program}`, ...rest],
];

/** A new directory that belongs to the user `postgres`. */
export async function postgresDirectory(): Promise<string> {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-postgresql-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  await run('chown', ['postgres', directory]);
  return directory;
}

export async function createDatabase(data: string): Promise<void> {
  await run(...asPostgres('initdb', '-D', data, '-A', 'trust', '--no-sync'), { cwd: '/' });
}

export async function serveDatabase(data: string, port: number): Promise<void> {
  const options = ['-D', data, '-k', data, '-h', '127.0.0.1', '-p', String(port)];
  spawn(...asPostgres('postgres', ...options), { stdio: 'ignore', cwd: '/' });
  onTestFinished(async () => {
    await run(...asPostgres('pg_ctl', 'stop', '-D', data, '-m', 'immediate'), { cwd: '/' });
  });
  await eventually(
    () =>
      ask(port, 'select 1').then(
        (answer) => answer === '1',
        () => false,
      ),
    `the server on port ${port}`,
  );
}

export async function ask(port: number, sql: string): Promise<string> {
  return (await run('psql', ['-h', '127.0.0.1', '-p', String(port), '-U', 'postgres', '-Atqc', sql])).stdout.trim();
}

function isRoot(): boolean {
  return execFileSync('id', ['-u'], { encoding: 'utf8' }).trim() === '0';
}

/**
 * Unlike a port that the system picks, it is never given twice, and no outgoing connection takes it before its server
 * has started.
 */
export async function freePort(): Promise<number> {
  const [port = 0] = await freePorts(1);
  return port;
}
