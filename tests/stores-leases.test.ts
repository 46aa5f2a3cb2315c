/** One time of a row is aged in a real store, unless the application has changed it since. */

import type { Redis } from 'ioredis';
import type { MongoClient } from 'mongodb';
import { expect, it, onTestFinished, vi } from 'vitest';
import { stampsIn } from '../harness/learn/leases/stamps.ts';
import { mongodb } from '../harness/system/stores/mongodb/index.ts';
import { mysql } from '../harness/system/stores/mysql/index.ts';
import { allRows } from '../harness/system/stores/pages.ts';
import { redis } from '../harness/system/stores/redis/index.ts';
import type { StoreReader } from '../harness/system/stores/state.ts';
import { timeIn } from '../harness/system/stores/times.ts';
import { hasMongodb, startMongodb } from './protocols/mongodb/server.ts';
import { hasMariadb, startMysql } from './protocols/mysql/server.ts';
import { deep } from './test-support/cases.ts';
import { findPostgresql, freePort } from './test-support/postgresql.ts';
import { hasRedis, serveRedis } from './test-support/redis.ts';
import { open, openPostgres } from './test-support/store-readers.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

async function expectAgeing(reader: StoreReader, count: number): Promise<void> {
  const rowsOf = async () =>
    (await reader.read()).tables.flatMap((table) =>
      [...allRows(table)].map(([key, row]) => ({ name: table.name, key, row })),
    );
  const before = await rowsOf();
  const stamps = before.flatMap(({ name, key, row }) => stampsIn(name, key, row, Date.now()));
  expect(stamps).toHaveLength(count);
  expect(await reader.age(stamps)).toBe(count);
  const aged = JSON.stringify(await rowsOf());
  for (const { cell } of stamps) expect(aged).toContain(String(cell?.to));
  expect(await reader.age(stamps)).toBe(0);
  await reader.age(
    stamps.flatMap(({ cell, ...row }) => (cell ? { ...row, cell: { ...cell, from: cell.to, to: cell.from } } : [])),
  );
  expect(await rowsOf()).toEqual(before);
}

it.runIf(findPostgresql() !== undefined)('PostgreSQL', async () => {
  const { reader } = await openPostgres(
    'create table jobs (id int primary key, zoned timestamptz, plain timestamp, ms bigint, iso text, cents int)',
    `insert into jobs values (1, now(), now() + '1 min', ${Date.now()}, '${new Date().toISOString()}', 500)`,
  );
  await expectAgeing(reader, 4);
});

it.runIf(hasRedis())('Redis', async () => {
  const port = await freePort();
  await serveRedis(port);
  const { reader, pool } = await open(redis, port, []);
  const client = (await pool()).client as Redis;
  await client.zadd('unacked', `${Math.floor(Date.now() / 1000)}.1234567`, 'a job');
  await client.hset('job', 'started', Date.now());
  await client.set('until', Date.now(), 'EX', 600);
  await client.set('lock', 'token-1', 'EX', 30);
  await expectAgeing(reader, 3);
  expect(await client.ttl('until')).toBeGreaterThan(0);
  expect(await reader.expiring?.()).toContainEqual(expect.objectContaining({ table: 'db/lock', value: 'token-1' }));
});

it.runIf(hasRedis())('a lock in Redis loses the time that a job skips', async () => {
  const port = await freePort();
  await serveRedis(port);
  const { reader, pool } = await open(redis, port, []);
  const client = (await pool()).client as Redis;
  await client.zadd('retry', Math.floor(Date.now() / 1000) + 1200, 'job');
  await client.set('lock', 'token-1', 'EX', 3000);
  const { tables } = await reader.read();
  const rowIn = (table: string) => ({
    table,
    key: [...allRows(tables.find(({ name }) => name === table)).keys()].join(),
  });
  const rows = [{ ...rowIn('db/lock'), keepsPace: true } as const, { ...rowIn('db/retry'), isJob: true } as const];
  // The second time, the job is due already.
  expect([await reader.age(rows), await reader.age(rows)]).toEqual([1, 0]);
  expect(Math.round((await client.ttl('lock')) / 600)).toBe(3);
});

it.runIf(hasRedis())('a job in Redis becomes due after a back-off of days, and a worker of BullMQ wakes', async () => {
  const port = await freePort();
  await serveRedis(port);
  const { reader, pool } = await open(redis, port, []);
  const client = (await pool()).client as Redis;
  const dueMs = Date.now() + 40 * 86_400_000;
  await client.zadd('retry', dueMs / 1000, 'job');
  await client.zadd('bull:orders:delayed', dueMs * 4096, 'job');
  const rows = (await reader.read()).tables.flatMap((table) =>
    [...allRows(table)].map(([key]) => ({ table: table.name, key, isJob: true as const })),
  );
  expect(await reader.age(rows)).toBe(2);
  expect([
    await client.zcount('retry', 1, Date.now() / 1000),
    await client.zcount('bull:orders:delayed', 1, Date.now() * 4096),
    await client.zcard('bull:orders:marker'),
  ]).toEqual([1, 1, 1]);
});

it.runIf(findPostgresql() !== undefined)('a job in PostgreSQL becomes due after a back-off of days', async () => {
  const { reader } = await openPostgres(
    'create table jobs (id int primary key, run_at timestamptz, keep_until timestamptz)',
    "insert into jobs values (1, now() + '3 days', now() + '14 days')",
  );
  const rowsOf = async () => (await reader.read()).tables.flatMap((table) => [...allRows(table)]);
  const [[key, before] = ['', {}]] = await rowsOf();
  const row = { table: 'jobs', key };
  expect([await reader.age([row]), await reader.age([{ ...row, isJob: true }])]).toEqual([0, 1]);
  const [[, after] = ['', {}]] = await rowsOf();
  expect(timeIn(after['run_at'])?.ms).toBeLessThan(Date.now());
  expect(after['keep_until']).toBe(before['keep_until']);
});

it.runIf(hasRedis())('a pending entry of a Redis stream', async () => {
  const port = await freePort();
  await serveRedis(port);
  const { reader, pool } = await open(redis, port, []);
  const client = (await pool()).client as Redis;
  await client.xgroup('CREATE', 'paid', 'billing', '$', 'MKSTREAM');
  await client.xadd('paid', '7-0', 'order', '1');
  await client.xreadgroup('GROUP', 'billing', 'first', 'STREAMS', 'paid', '>');
  const reclaimed = async () => (await client.xautoclaim('paid', 'billing', 'second', 60_000, 0))[1];
  await reader.read();
  const held = (await reader.held?.()) ?? [];
  expect(held).toMatchObject([{ table: 'db/paid/unacknowledged-by-billing', due: 'by a reaper', deliveries: 1 }]);
  expect(await reclaimed()).toEqual([]);

  expect(await reader.age(held.map(({ table, key }) => ({ table, key, isJob: true })))).toBe(1);
  expect(await client.xpending('paid', 'billing', '-', '+', 9)).toEqual([['7-0', 'first', expect.any(Number), 1]]);
  expect(await reclaimed()).toEqual([['7-0', ['order', '1']]]);
  await client.xack('paid', 'billing', '7-0');
  expect(await reader.held?.()).toEqual([]);
});

it.runIf(hasRedis())('an entry of a Redis stream that its consumer has given up as fatal', async () => {
  const port = await freePort();
  await serveRedis(port);
  const { reader, pool } = await open(redis, port, []);
  const client = (await pool()).client as Redis;
  await client.xgroup('CREATE', 'paid', 'billing', '$', 'MKSTREAM');
  await client.xadd('paid', '7-0', 'order', '1');
  await client.xreadgroup('GROUP', 'billing', 'first', 'STREAMS', 'paid', '>');
  // Before Redis 8.8, only a claim can leave an entry without a consumer, and with the largest count.
  await client
    .call('xnack', 'paid', 'billing', 'FATAL', 'IDS', 1, '7-0')
    .catch(() => client.call('xclaim', 'paid', 'billing', '', 0, '7-0', 'RETRYCOUNT', String(2n ** 63n - 1n)));
  expect((await reader.read()).tables.map(({ name }) => name)).toEqual(['db/paid']);
  const held = (await reader.held?.()) ?? [];
  expect(held.map(({ due, deliveries }) => [due, deliveries])).toEqual([['by a reaper', undefined]]);
  expect(await reader.age(held.map(({ table, key }) => ({ table, key, isJob: true })))).toBe(0);
});

it.runIf(deep && hasMariadb())('MariaDB', async () => {
  const [port, directory] = [await freePort(), temporaryDirectory()];
  const stop = await startMysql(port, directory.path);
  onTestFinished(() => stop().then(directory.remove));
  const { reader } = await open(mysql, port, [
    'create table jobs (id int primary key, at datetime(6), reserved int unsigned)',
    'insert into jobs values (1, now(6), unix_timestamp())',
  ]);
  await expectAgeing(reader, 2);
});

it.runIf(deep && hasMongodb())('MongoDB', async () => {
  const [port, directory] = [await freePort(), temporaryDirectory()];
  const stop = await startMongodb(port, directory.path);
  onTestFinished(() => stop().then(directory.remove));
  const { reader, pool } = await vi.waitFor(() => open(mongodb, port, []), { timeout: 60_000 });
  const client = (await pool()).client as MongoClient;
  await client
    .db('shop')
    .collection('jobs')
    .insertOne({ lock: { at: new Date() }, ms: Date.now(), attempts: [{ at: new Date(), ms: Date.now() }] });
  await expectAgeing(reader, 4);
});
