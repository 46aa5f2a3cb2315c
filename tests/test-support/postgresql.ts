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

/** The folder of an old version's programs, which Debian doesn't have. */
export function findOldPostgresql(version: number): string | undefined {
  const programs = `/opt/seamproof-tests/postgresql-${version}/bin`;
  if (existsSync(`${programs}/postgres`)) return programs;
  lacking(`tests with PostgreSQL ${version}`, 'scripts/install-programs.sh deep, which needs micromamba for it');
  return undefined;
}

/** PostgreSQL refuses to be run by root. */
export const asPostgres = (program: string, ...rest: readonly string[]): readonly [string, string[]] => [
  'runuser',
  ['-u', 'postgres', '--', path.resolve(findPostgresql() ?? '', program), ...rest],
];

/** A new directory that belongs to the user `postgres`. */
export async function postgresDirectory(): Promise<string> {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-postgresql-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  await run('chown', ['postgres', directory]);
  return directory;
}

/** Where a server differs from Debian's with its defaults. */
export interface Variant {
  /** The folder of its programs. */
  readonly programs?: string;
  readonly initdbOptions?: readonly string[];
  /** Such as `autovacuum=off`. */
  readonly settings?: readonly string[];
}

export async function createDatabase(data: string, { programs = '', initdbOptions = [] }: Variant = {}): Promise<void> {
  const options = ['-D', data, '-A', 'trust', '--no-sync', ...initdbOptions];
  await run(...asPostgres(path.join(programs, 'initdb'), ...options), { cwd: '/' });
}

export async function serveDatabase(
  data: string,
  port: number,
  { programs = '', settings = [] }: Variant = {},
): Promise<void> {
  const options = [
    '-D',
    data,
    '-k',
    data,
    '-h',
    '127.0.0.1',
    '-p',
    String(port),
    ...settings.map((setting) => `--${setting}`),
  ];
  spawn(...asPostgres(path.join(programs, 'postgres'), ...options), { stdio: 'ignore', cwd: '/' });
  onTestFinished(async () => {
    await run(...asPostgres(path.join(programs, 'pg_ctl'), 'stop', '-D', data, '-m', 'immediate'), { cwd: '/' });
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

export async function ask(port: number, sql: string, database = 'postgres'): Promise<string> {
  const login = ['-h', '127.0.0.1', '-p', String(port), '-U', 'postgres', '-d', database];
  return (await run('psql', [...login, '-Atqc', sql])).stdout.trim();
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
