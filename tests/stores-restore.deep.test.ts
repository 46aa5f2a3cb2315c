/** After a restore, a real store has the saved rows again, and the application has noticed nothing else. */
import { createHash } from 'node:crypto';
import { appendFile } from 'node:fs/promises';
import path from 'node:path';
import type { Redis } from 'ioredis';
import { Binary, BSONRegExp, Decimal128, Double, Long, type MongoClient, Timestamp } from 'mongodb';
import type { Pool } from 'mysql2/promise';
import type pg from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import { changesBetween } from '../harness/learn/effects/changes.ts';
import { mongodb } from '../harness/system/stores/mongodb/index.ts';
import { mysql } from '../harness/system/stores/mysql/index.ts';
import { postgres } from '../harness/system/stores/postgres/index.ts';
import { redis } from '../harness/system/stores/redis/index.ts';
import type { Saved, StoreReader } from '../harness/system/stores/state.ts';
import { hasMongodb, startMongodb } from './protocols/mongodb/server.ts';
import { hasMariadb, hasMysql, startMysql } from './protocols/mysql/server.ts';
import {
  createDatabase,
  findPostgresql,
  freePort,
  postgresDirectory,
  serveDatabase,
} from './test-support/postgresql.ts';
import { hasRedis, serveRedis } from './test-support/redis.ts';
import { none, save } from './test-support/saved.ts';
import { open, openPostgres, textsOf } from './test-support/store-readers.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

/** `change` must change the table `kept`, and others. */
async function expectToBeUndone(reader: StoreReader, kept: string, change: () => Promise<unknown>): Promise<Saved> {
  const before = await reader.read();
  const changed = async () => [...new Set(changesBetween(before, await reader.read()).map(({ table }) => table))];
  const saved = await save(reader);
  expect(await changed()).toEqual([]);
  for (const _ of [1, 2, 3]) {
    await change();
    expect((await changed()).length).toBeGreaterThan(1);
    await saved.restore((table) => table === kept);
    expect(await changed()).toEqual([kept]);
    await saved.restore(none);
    expect(textsOf(changesBetween(before, await reader.read()))).toEqual([]);
  }
  return saved;
}

async function serve(start: (port: number, directory: string) => Promise<() => Promise<void>>): Promise<number> {
  const [port, directory] = [await freePort(), temporaryDirectory()];
  const stop = await start(port, directory.path);
  onTestFinished(() => stop().then(directory.remove));
  return port;
}

describe.runIf(findPostgresql() !== undefined)('PostgreSQL', () => {
  it('is restored without triggers and sequences, and only in the rows that differ', async () => {
    const { reader, run, pool } = await openPostgres(
      `create table orders (id int generated always as identity primary key, live float8, hash text unique, content jsonb,
        twice float8 generated always as (live * 2) stored, at timestamptz default now(), tags text[], raw bytea);
      insert into orders (live, hash, content, tags, raw) values (0.1::float8 + 0.2, E'a,"\\\\', '{"a": 1.10}', '{"",x}', '\\x00ff'), (2, '', null, null, null), (3, 'same', null, null, null);
      create schema "Old Shop"; create table "Old Shop".lines (id int references orders on delete cascade); insert into "Old Shop".lines values (1), (1), (2), (null);
      create table parts (id int, n int) partition by list (n); create table parts_0 partition of parts for values in (0);
      create table parts_1 partition of parts for values in (1); insert into parts values (1, 0);
      create table heir (extra int) inherits ("Old Shop".lines); insert into heir values (3, 3); create table log (n int);
      create function fire() returns trigger language plpgsql as $$ begin perform nextval('fired'); return null; end $$;
      create sequence fired; create trigger fire after insert or delete on orders for each row execute function fire()`,
      'create database other',
    );
    const other = await pool({ database: 'other' });
    const exact = "select orders::text, case when hash = 'same' then xmin end from orders order by id";
    const rows = await run(exact);
    await expectToBeUndone(reader, 'parts', async () => {
      await run(`update orders set live = 7 where id = 1; delete from orders where id = 2; insert into orders (hash) values ('');
        insert into "Old Shop".lines values (1); update heir set extra = 4; update parts set n = 1; insert into log values (1)`);
      await other.query('create table if not exists late (n int); insert into late values (1)', []);
    });
    expect(await run(exact)).toEqual(rows);
    const next = "select nextval('fired')::int as fired, nextval('orders_id_seq')::int as id";
    expect(await run(next)).toEqual([{ fired: 7, id: 7 }]);
  });

  it('refuses what it could not put back unnoticed', async () => {
    const { reader, run, port } = await openPostgres(
      'create table stock (n int); insert into stock values (1); create user guest; grant select on stock to guest',
    );
    const guest = await open(postgres, port, [], { POSTGRES_USER: 'guest', POSTGRES_DB: 'postgres' });
    await expect(save(guest.reader)).rejects.toThrow('no superuser');
    const { restore } = await save(reader);
    await run(`update stock set n = 2; create rule watch as on delete to stock do also notify gone;
      alter table stock enable always rule watch`);
    await expect(restore(none)).rejects.toThrow('stock has changed, and has a trigger');
    await run('alter table stock add note text');
    await expect(restore(none)).rejects.toThrow('stock has been altered');
    await run('create table events as select generate_series(1, 200000) as id');
    await expect(save(reader)).rejects.toThrow('more than 200000 rows, and its largest table is events');
    const { pool } = await open(postgres, port, []);
    const place = { pool, store: 'db', prefix: '', horizonMs: 0, isIgnored: (name: string) => name === 'events' };
    await (await save(await postgres.openReader(place))).restore(none);
    expect(await run('select count(*)::int from events')).toEqual([{ count: 200_000 }]);
  });

  it('is restored also in rows that a policy hides from their owner', async () => {
    const { reader, run } = await openPostgres(
      `create table stock (n int); insert into stock values (1);
      alter table stock enable row level security, force row level security`,
    );
    const { restore } = await save(reader);
    await run('update stock set n = 2');
    await restore(none);
    expect(await run('table stock')).toEqual([{ n: 1 }]);
  });

  it.each([
    ['alter table stock alter n type bigint', 'stock has been altered'],
    ['create unique index on stock (n)', 'stock has been altered'],
    ['alter table empty add check (n > 0)', 'empty has been altered'],
    ['drop table empty', 'empty has been altered or dropped'],
  ])('is left as it is after `%s`', async (statement, reason) => {
    const { reader, run } = await openPostgres(
      'create table stock (n int); insert into stock values (1); create table empty (n int)',
    );
    const { restore } = await save(reader);
    await run('update stock set n = 2');
    await run(statement);
    await expect(restore(none)).rejects.toThrow(reason);
    expect(await run('select n::int from stock')).toEqual([{ n: 2 }]);
  });

  it('is not saved while a slot would pass the writes on', async () => {
    const [port, data] = [await freePort(), path.join(await postgresDirectory(), 'data')];
    await createDatabase(data);
    await appendFile(path.join(data, 'postgresql.conf'), 'wal_level = logical\n');
    await serveDatabase(data, port);
    const { reader, run } = await open(postgres, port, ["select pg_create_logical_replication_slot('s', 'pgoutput')"]);
    await save(reader);
    await run('create table outbox (id int primary key); create publication events for table outbox');
    await expect(save(reader)).rejects.toThrow('a replication slot');
  });

  it('tells of a waiter, and a restore gives up on a lock that stays', async () => {
    const { reader, run, pool } = await openPostgres('create table stock (n int); insert into stock values (1)');
    const { restore } = await save(reader);
    await run('update stock set n = 2');
    const holder = await ((await pool()).client as pg.Pool).connect();
    onTestFinished(() => holder.release(true));
    for (const lock of ['select from stock for update', 'select pg_advisory_xact_lock(1)']) {
      await holder.query(`begin; ${lock}`);
      expect(await reader.hasWaiter?.()).toBe(false);
      if (lock.includes('stock')) await expect(restore(none)).rejects.toThrow('lock timeout');
      const waiting = run(lock);
      await expect.poll(() => reader.hasWaiter?.()).toBe(true);
      await Promise.all([holder.query('commit'), waiting]);
    }
    await restore(none);
    expect(await run('table stock')).toEqual([{ n: 1 }]);
  });
});

describe.each([
  ['MariaDB', hasMariadb],
  ['MySQL', hasMysql],
] as const)('%s', (flavour, isThere) => {
  it.runIf(isThere())('is restored without AUTO_INCREMENT, refuses a trigger, and tells of a waiter', async () => {
    const { reader, run, pool } = await open(mysql, await serve((port, data) => startMysql(port, data, flavour)), [
      `create table orders (id int auto_increment primary key, hash varchar(9) unique, f float, doc json, raw blob, bits bit(3),
        place point, twice double as (f * 2) stored, hidden int invisible default 5, at timestamp(3) default now(3) on update now(3))`,
      `insert into orders (hash, f, doc, raw, bits, place) values ('ü', 1.2345678, '{"a": 1}', x'00ff', 5, point(1, 2)), ('b', 2, null, null, null, null), ('c', 3, null, null, null, null)`,
      "update orders set id = 0 where hash = 'c'",
      'create table items (id int, foreign key (id) references orders (id) on delete cascade)',
      'insert into items values (1), (1), (2)',
      'create table log (n int)',
      'create trigger touch before update on orders for each row set new.hidden = 6',
    ]);
    const exact = 'select *, hidden, f + 0e0 from orders order by id';
    const rows = await run(exact);
    const { restore } = await expectToBeUndone(reader, 'log', async () => {
      await run("update orders set hash = concat(hash, '!')");
      await run('delete from orders where id = 2');
      await run("insert into orders (hash) values ('b')");
      await run('insert into log values (1)');
    });
    expect(await run(exact)).toEqual(rows);
    expect(await run('insert into orders () values ()')).toMatchObject({ insertId: 7 });
    await run('create trigger watch after delete on orders for each row insert into log values (2)');
    await expect(restore(none)).rejects.toThrow('orders has changed, and has a trigger');

    const holder = await ((await pool()).client as Pool).getConnection();
    onTestFinished(() => holder.destroy());
    for (const [lock, unlock] of [
      ['select * from orders for update', 'commit'],
      ["select get_lock('a', 60)", "select release_lock('a')"],
    ] as const) {
      for (const statement of ['begin', lock]) await holder.query(statement);
      expect(await reader.hasWaiter?.()).toBe(false);
      const waiting = run(lock);
      await expect.poll(() => reader.hasWaiter?.()).toBe(true);
      await Promise.all([holder.query(unlock), waiting]);
    }
  });

  const openMysql = async (...setUp: string[]) =>
    open(mysql, await serve((port, data) => startMysql(port, data, flavour)), setUp);

  it.runIf(isThere())('is restored in the last digit of a FLOAT, and in a value that fills a packet', async () => {
    const { reader, run } = await openMysql(
      'create table prices (f float)',
      'insert into prices values (1.2345678)',
      'create table files (content longblob)',
      "insert into files values (repeat('a', @@max_allowed_packet * 0.6))",
    );
    const exact = 'select f + 0e0, sha2(content, 256) from prices, files';
    const rows = await run(exact);
    const { restore } = await save(reader);
    await run('update prices set f = 1.2345679');
    await run("update files set content = repeat('b', length(content))");
    await restore(none);
    expect(await run(exact)).toEqual(rows);
  });

  it.runIf(isThere())('is left as it is, also without transactions, if a table is watched or altered', async () => {
    const { reader, run } = await openMysql(
      'create table a (n int) engine = MyISAM',
      'create table b (n int)',
      'create table c (n int) engine = MyISAM',
    );
    const { restore } = await save(reader);
    for (const table of ['a', 'b', 'c']) await run(`insert into ${table} values (1)`);
    await run('create trigger watch after delete on b for each row set @seen = 1');
    await expect(restore(none)).rejects.toThrow('b has changed, and has a trigger');
    expect(await run('select * from a union all select * from c')).toHaveLength(2);
    await run('drop trigger watch');
    await run('alter table b add note text');
    await expect(restore(none)).rejects.toThrow('b has been altered');
    await run('create table d (n int not null) engine = CSV');
    await expect(save(reader)).rejects.toThrow('d has the engine CSV');
    if (flavour === 'MySQL') return;
    await run('drop table d');
    await run('alter table b add system versioning');
    await expect(save(reader)).rejects.toThrow('b is system-versioned');
  });
});

it.runIf(hasMongodb())('MongoDB is restored with its types, unless a change stream would notice', async () => {
  const { reader, pool } = await open(mongodb, await serve(startMongodb), []);
  const shop = ((await pool()).client as MongoClient).db('shop');
  const orders = shop.collection('orders');
  await orders.createIndex({ n: 1 }, { unique: true });
  const values = { price: new Double(2), big: Long.fromNumber(5), exact: new Decimal128('1.10'), at: new Date() };
  await orders.insertMany(Array.from({ length: 300 }, (_, n) => ({ n, ...values })));
  const exact = () => orders.find({}, { promoteValues: false }).sort('n').toArray();
  const documents = await exact();
  const { restore } = await expectToBeUndone(reader, 'shop.log', async () => {
    await orders.deleteOne({ n: 1 });
    await orders.updateOne({ n: 2 }, { $set: { n: 1 } });
    await orders.insertOne({ n: 2 });
    await shop.collection('log').insertOne({});
  });
  expect(await exact()).toEqual(documents);
  const stream = orders.watch();
  onTestFinished(() => stream.close());
  await stream.tryNext();
  await expect(save(reader)).rejects.toThrow('a change stream');
  await expect(restore(none)).rejects.toThrow('a change stream');
});

describe.runIf(hasMongodb())('MongoDB', () => {
  async function openShop() {
    const { reader, pool } = await open(mongodb, await serve(startMongodb), []);
    return { reader, shop: ((await pool()).client as MongoClient).db('shop') };
  }

  it('is restored byte for byte', async () => {
    const { reader, shop } = await openShop();
    // An object would put the fields whose names are numbers first.
    const ordered = (...names: string[]) => new Map(names.map((name) => [name, name]));
    const values = [
      { $ref: 'fs.files', $id: 1 },
      { note: 'first', $id: 1, $ref: 'users' },
      [ordered('b', '2', '1', '__proto__', '_bsontype', 'toBSON'), []],
      [new Double(-0), Number.NaN, new BSONRegExp('a', 'sx'), new Binary(Buffer.from([255]), 2), null, true],
      [new Timestamp({ t: 1, i: 1 }), new Date(-1), 'ü\0'],
      ...Array.from({ length: 3 }, () => 'a'.repeat(7_000_000)),
    ];
    const orders = shop.collection<{ _id: Map<string, string>; value?: unknown }>('orders');
    for (const [at, value] of values.entries()) await orders.insertOne({ _id: ordered('z', `${at}`), value });
    const exact = async () =>
      (await orders.find({}, { raw: true }).sort('_id').toArray()).map((bytes) =>
        createHash('sha256')
          .update(bytes as never)
          .digest('hex'),
      );
    const documents = await exact();
    const { restore } = await save(reader);
    await orders.updateMany({}, { $set: { paid: true } });
    await orders.insertOne({ _id: ordered('z', '9') });
    await restore(none);
    expect(await exact()).toEqual(documents);
  });

  it('refuses what it could not put back, before it writes', async () => {
    const { reader, shop } = await openShop();
    const names = ['a', 'b', 'c'];
    for (const name of names) await shop.createCollection(name);
    const { restore } = await save(reader);
    for (const name of names) await shop.collection(name).insertOne({ n: 1 });
    await shop.collection('b').createIndex({ n: 1 }, { unique: true });
    await expect(restore(none)).rejects.toThrow('shop.b has been altered');
    for (const name of names) expect(await shop.collection(name).countDocuments()).toBe(1);

    // JavaScript has no such date.
    await shop.collection('a').updateOne({}, [{ $set: { never: { $toDate: Long.MAX_VALUE } } }]);
    await expect(save(reader)).rejects.toThrow("shop.a has a document that the driver can't write back exactly");
    await shop.dropDatabase();
    await shop.createCollection('log', { capped: true, size: 4096 });
    await expect(save(reader)).rejects.toThrow('shop.log is a capped collection');
    await shop.dropDatabase();
    await shop.createCollection('prices', { timeseries: { timeField: 'at' } });
    await expect(save(reader)).rejects.toThrow('shop.prices is a time series');
  });
});

describe.runIf(hasRedis())('Redis', () => {
  async function openRedis() {
    const port = await freePort();
    await serveRedis(port);
    const opened = await open(redis, port, []);
    const client = (await opened.pool()).client as Redis;
    const another = (): Redis => {
      const made = client.duplicate();
      onTestFinished(() => made.disconnect());
      return made;
    };
    return { ...opened, client, another };
  }

  it('is restored with its times to live, and without locks that were about to expire', async () => {
    const { reader, client, pool } = await openRedis();
    const binary = Buffer.from([255, 0]);
    await client.multi().set('stock', 5).hset('cart', 'a', 1).set(binary, binary).set('plain', 1).exec();
    await client.multi().setex('session', 3600, 'a').setex('idle', 3600, 'a').exec();
    await client.multi().setex('lock', 50, 'a').setex('leader', 50, 'a').exec();
    await expectToBeUndone(reader, 'db/stock', async () => {
      await client.multi().decr('stock').del('cart', 'lock', binary).rpush('jobs', 'a').setex('cached', 50, 'a').exec();
      await client.multi().set('session', 'b').expire('idle', 9000).expire('plain', 9000).exec();
      await (await pool({ database: '3' })).query('set', ['late', 1]);
    });
    const lives = await Promise.all(['session', 'idle', 'plain'].map((key) => client.ttl(key)));
    expect(lives.map((seconds) => Math.ceil(seconds / 3600))).toEqual([1, 1, -0]);
    expect(await client.mget('lock', 'cached', 'leader')).toEqual([null, null, 'a']);
  });

  it('is restored in bytes, scores and pending entries', async () => {
    const { reader, client } = await openRedis();
    await client
      .multi()
      .set('raw', Buffer.from([254]))
      .zadd('ranks', 0.1 + 0.2, 'a')
      .xadd('jobs', '1-1', 'n', 1)
      .exec();
    await client
      .multi()
      .xgroup('CREATE', 'jobs', 'workers', 0)
      .xreadgroup('GROUP', 'workers', 'a', 'STREAMS', 'jobs', '>')
      .exec();
    const exact = () => Promise.all(['raw', 'ranks', 'jobs'].map((key) => client.dumpBuffer(key)));
    const dumps = await exact();
    const { restore } = await save(reader);
    await client
      .multi()
      .set('raw', Buffer.from([255]))
      .zadd('ranks', 0.3, 'a')
      .xack('jobs', 'workers', '1-1')
      .exec();
    await restore(none);
    expect(await exact()).toEqual(dumps);
  });

  it.each([
    [['--cluster-enabled', 'yes'], 'it is a node of a cluster'],
    [['--rename-command', 'restore', ''], 'it refuses RESTORE'],
  ])('is not saved with %j', async (options, reason) => {
    const port = await freePort();
    await serveRedis(port, ...options, '--cluster-port', String(await freePort()));
    await expect(save((await open(redis, port, [])).reader)).rejects.toThrow(reason);
  });

  it('keeps blocked consumers and their groups, and tells no subscriber', async () => {
    const { reader, client, another } = await openRedis();
    await client.xgroup('CREATE', 'old', 'workers', '$', 'MKSTREAM');
    const before = await reader.read();
    const { restore } = await save(reader);
    for (const stream of ['old', 'new']) await client.xadd(stream, '*', 'n', 1);
    await client.multi().xgroup('SETID', 'old', 'workers', '$').xgroup('CREATE', 'new', 'workers', '$').exec();
    const consumed = ['old', 'new'].map((stream) =>
      another().xreadgroup('GROUP', 'workers', 'a', 'BLOCK', 0, 'STREAMS', stream, '>'),
    );
    await expect.poll(() => client.info('clients')).toContain('blocked_clients:2');
    const [subscriber, heard] = [another(), [] as string[]];
    await subscriber.on('pmessage', (_, channel) => heard.push(channel)).psubscribe('__keyevent*');
    await client.config('SET', 'notify-keyspace-events', 'EA');
    await restore(none);
    expect(changesBetween(before, await reader.read())).toEqual([]);
    for (const stream of ['old', 'new']) await client.xadd(stream, '*', 'n', 'later');
    for (const entries of await Promise.all(consumed)) expect(JSON.stringify(entries)).toContain('later');
    await expect.poll(() => heard[0]).toBe('__keyevent@0__:xadd');
  });
});
