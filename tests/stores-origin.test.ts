/** Which servers the explorer may write to. Each is asked directly, and through a forwarder to its Unix socket. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import path from 'node:path';
import { pipeline } from 'node:stream';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { StoreKind } from '../harness/system/stores/kind.ts';
import { mongodb } from '../harness/system/stores/mongodb/index.ts';
import { mysql } from '../harness/system/stores/mysql/index.ts';
import { type StoreNode, whyForeign, withoutWrites } from '../harness/system/stores/origin.ts';
import { postgres } from '../harness/system/stores/postgres/index.ts';
import { redis } from '../harness/system/stores/redis/index.ts';
import { hasMongodb } from './protocols/mongodb/server.ts';
import { hasMariadb, startMysql } from './protocols/mysql/server.ts';
import { deep } from './test-support/cases.ts';
import {
  createDatabase,
  findPostgresql,
  freePort,
  postgresDirectory,
  serveDatabase,
} from './test-support/postgresql.ts';
import { hasRedis, serveRedis } from './test-support/redis.ts';
import { open, openPostgres } from './test-support/store-readers.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

/** Resolves with the path of the server's socket. */
type Start = (port: number, directory: string) => Promise<string>;

const startPostgres: Start = async (port) => {
  const data = path.join(await postgresDirectory(), 'data');
  await createDatabase(data);
  await serveDatabase(data, port);
  return path.join(data, `.s.PGSQL.${port}`);
};

const startRedis: Start = async (port, directory) => {
  await serveRedis(port, '--unixsocket', path.join(directory, 's'));
  return path.join(directory, 's');
};

const startMariadb: Start = async (port, directory) => {
  onTestFinished(await startMysql(port, directory));
  return path.join(directory, 's');
};

const startMongod: Start = async (port, directory) => {
  const places = ['--bind_ip', '127.0.0.1', '--unixSocketPrefix', directory, '--dbpath', directory];
  const server = spawn('mongod', ['--port', String(port), ...places], { stdio: 'ignore' });
  const ended = once(server, 'exit');
  onTestFinished(async () => void (server.kill('SIGKILL') && (await ended)));
  return path.join(directory, `mongodb-${port}.sock`);
};

async function forwarderTo(socket: string): Promise<number> {
  const server = createServer((caller) => pipeline(caller, connect(socket), caller, () => undefined));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function askerAt(kind: StoreKind, port: number) {
  const { pool } = await open(kind, port, [], { MYSQL_DATABASE: '' });
  const place = { pool, store: 'db', prefix: '', horizonMs: 0, isIgnored: () => false };
  return (node: Partial<StoreNode>) =>
    whyForeign(kind, place, { ageMs: () => 0, calledOutside: () => undefined, ...node });
}

const servers: [string, StoreKind, Start, boolean][] = [
  ['PostgreSQL', postgres, startPostgres, findPostgresql() !== undefined],
  ['Redis', redis, startRedis, hasRedis()],
  ['MariaDB', mysql, startMariadb, hasMariadb()],
];
if (deep) servers.push(['MongoDB', mongodb, startMongod, hasMongodb()]);

describe.each(servers)('%s', (_, kind, start, isThere) => {
  it.runIf(isThere)("is the run's own only if it is younger, and nothing leads out of the run", async () => {
    const directory = temporaryDirectory();
    onTestFinished(directory.remove);
    const port = await freePort();
    const beganAt = performance.now();
    const ageMs = () => performance.now() - beganAt;
    const socket = await start(port, directory.path);
    await expect.poll(() => askerAt(kind, port).then((ask) => ask({ ageMs }))).toBeUndefined();
    const direct = await askerAt(kind, port);
    expect(await direct({ ageMs, calledOutside: () => 'db.example' })).toBe('it calls db.example');
    await expect.poll(() => direct({ ageMs: () => 0 })).toBe('its server was running before');
    const forwarded = await askerAt(kind, await forwarderTo(socket));
    expect(await forwarded({ ageMs })).toBe('it passes requests on to a Unix socket');
  });
});

it.runIf(findPostgresql() !== undefined)("another's server is never saved, and aged only with the flag", async () => {
  const { reader, changesOf, run } = await openPostgres('create table orders (id int primary key, at timestamptz)');
  const rows = await changesOf(() => run('insert into orders values (1, now())'));
  expect(await withoutWrites(reader, 'db', false).age(rows)).toBe(0);
  expect(await withoutWrites(reader, 'db', true).age(rows)).toBe(1);
  await expect(withoutWrites(reader, 'db', true).save?.()).rejects.toThrow('the run may not have started db');
});
