/** A look reads only what has changed, and misses nothing. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { MongoClient } from 'mongodb';
import pg from 'pg';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { changesBetween } from '../harness/learn/effects/changes.ts';
import { mongodb } from '../harness/system/stores/mongodb/index.ts';
import { mysql } from '../harness/system/stores/mysql/index.ts';
import { postgres } from '../harness/system/stores/postgres/index.ts';
import type { Snapshot } from '../harness/system/stores/state.ts';
import { hasMongodb, startMongodb } from './protocols/mongodb/server.ts';
import { hasMariadb, hasMysql, startMysql } from './protocols/mysql/server.ts';
import { ask, findOldPostgresql, findPostgresql, freePort } from './test-support/postgresql.ts';
import { open, openPostgres, startPostgres, textsOf } from './test-support/store-readers.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

type Opened = Awaited<ReturnType<typeof open>>;

function heapAfterCollection(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  return process.memoryUsage().heapUsed;
}

describe.runIf(findPostgresql() !== undefined)('PostgreSQL', () => {
  const seed = `create table stock (id int primary key, n int, note text);
    insert into stock select id, 9, 'ok' from generate_series(1, 100000) as id;
    create table bare (n int); create unlogged table quick (id int primary key, n int);
    create table parts (id int primary key, n int) partition by hash (id);
    create table parts_0 partition of parts for values with (modulus 2, remainder 0);
    create table parts_1 partition of parts for values with (modulus 2, remainder 1)`;

  async function connect({ pool }: Opened): Promise<pg.PoolClient> {
    const client = await ((await pool()).client as pg.Pool).connect();
    onTestFinished(() => client.release(true));
    return client;
  }

  const changes: readonly (readonly [statement: string, effects: readonly string[]])[] = [
    ['update stock set n = n - 1 where id in (7, 70000)', ['stock changed n=-1', 'stock changed n=-1']],
    ['delete from stock where id = 8', ['stock removed id=* n=9 note=ok']],
    [
      `insert into stock values (0, null, E'a,"b"\\\\)'), (-1, 1, '')`,
      ['stock id=* n=1 note=', 'stock id=* note=a,"b"\\)'],
    ],
    [
      'update stock set note = (select string_agg(md5(n::text), chr(32)) from generate_series(1, 999) n) where id = 9',
      ['stock changed note=*'],
    ],
    [
      'begin; savepoint a; update stock set n = 5 where id = 10; release a; savepoint b; delete from stock where id = 11; rollback to b; commit',
      ['stock changed n=-4'],
    ],
    ['begin; set local synchronous_commit = off; update stock set n = 0 where id = 12; commit', ['stock changed n=-9']],
    ['insert into bare values (1), (1)', ['bare n=1', 'bare n=1']],
    ['insert into bare values (1)', ['bare n=1']],
    ['truncate bare', ['bare removed n=1', 'bare removed n=1', 'bare removed n=1']],
    ['insert into quick values (7, 1)', ['quick id=* n=1']],
    ['insert into parts values (2, 1), (4, 3)', ['parts id=* n=1', 'parts id=* n=3']],
    ['update parts set n = n + 1', ['parts changed n=+1', 'parts changed n=+1']],
    ["alter table quick add tags text[] default '{a}'", ['quick changed tags.0=a']],
    ['create table late as select true as ok', ['late ok=true']],
    ['drop table late', ['late removed ok=true']],
    ['vacuum stock', []],
    ['vacuum full stock', []],
    ['update stock set n = 1 where id = 13; select pg_switch_wal()', ['stock changed n=-8']],
    ['checkpoint', []],
    ['update stock set n = 2 where id = 14', ['stock changed n=-7']],
  ];

  it.each(['postgres', 'reader'])('shows %s every kind of change', async (user) => {
    const { run, port } = await openPostgres(
      seed,
      'create user reader; grant select on all tables in schema public to reader',
      'alter default privileges grant select on tables to reader',
    );
    const { changesOf } = await open(postgres, port, [], { POSTGRES_USER: user, POSTGRES_DB: 'postgres' });
    for (const [statement, effects] of changes)
      expect(textsOf(await changesOf(() => run(statement))), statement).toEqual(effects);
  });

  for (const version of [10, 11]) {
    const programs = findOldPostgresql(version);
    it.runIf(programs !== undefined)(`shows every kind of change in version ${version}, and is aged`, async () => {
      const port = await startPostgres({ programs: programs ?? '' });
      // Version 10 has neither partitions by hash nor their primary keys.
      const partitions = `create table parts (id int, n int) partition by range (id);
        create table parts_0 partition of parts for values from (0) to (3);
        create table parts_1 partition of parts for values from (3) to (9)`;
      const { effectsOf, age } = await open(postgres, port, [seed.replace(/create table parts .*/s, partitions)]);
      for (const [statement, effects] of changes) expect(await effectsOf(statement), statement).toEqual(effects);
      expect(await effectsOf('create table wallets (id int primary key, at timestamp, a real, b float8)')).toEqual([]);
      expect(await effectsOf('insert into wallets values (7, null, 0.1, 0.1)')).toEqual(['wallets a=0.1 b=0.1 id=*']);
      expect(await age('insert into wallets values (8, now(), 1234567, 0)')).toBe(1);
      expect(await effectsOf('update wallets set a = a + 1 where id = 8')).toEqual(['wallets changed a=+1']);
    });
  }

  it('is read with more databases than it allows connections', async () => {
    const { port, run, changesOf } = await openPostgres();
    const names = Array.from({ length: 110 }, (_, at) => `tenant${at}`);
    for (const name of names) await run(`create database ${name}`);
    const changes = await changesOf(() => ask(port, 'create table payments as select 50 as n', 'tenant109'));
    expect(textsOf(changes)).toEqual(['tenant109.payments n=50']);
  });

  it('is not scanned, and any two snapshots can be compared', async () => {
    const opened = await openPostgres(seed, "alter system set wal_compression = 'on'", 'select pg_reload_conf()');
    const { read, run } = opened;
    const snapshots = [await read()];
    const query = vi.spyOn(pg.Client.prototype, 'query');
    onTestFinished(() => query.mockRestore());
    // Enough to cross into the next file of the log.
    const filler =
      'create temp table t (); select pg_logical_emit_message(true, $$$$, repeat($$x$$, 9000000)); drop table t';
    for (const before of ['checkpoint', filler, filler]) {
      await run(before);
      await run('begin; savepoint a; update stock set n = n - 1 where id = 500; commit');
      snapshots.push(await read());
    }
    const ofStock = query.mock.calls.map(([text]) => String(text)).filter((text) => text.includes('"stock"'));
    expect(ofStock).toEqual(Array(3).fill(expect.stringContaining('where ctid')));
    const between = (from: number, to: number) =>
      textsOf(changesBetween(snapshots[from] as Snapshot, snapshots[to] as Snapshot));
    expect([between(0, 3), between(2, 1)]).toEqual([['stock changed n=-3'], ['stock changed n=+1']]);
  });

  it('keeps seeded rows out of memory, and finds one by its key', async () => {
    const { read, run } = await openPostgres(
      'create table bookings (id text primary key, n int, note text)',
      `insert into bookings select 'old "' || n, 9, repeat('x', 200) from generate_series(1, 300000) as n`,
    );
    const usedBytes = heapAfterCollection();
    const before = await read();
    await run(`update bookings set n = 2 where id = 'old "7'; delete from bookings where id = 'old "299999'`);
    const after = await read();
    const valuesIn = ({ tables }: Snapshot) =>
      ['old "7', 'old "299999', 'old "5000'].map((id) => tables[0]?.rows.get(JSON.stringify([id]))?.['n']);
    expect([valuesIn(before), valuesIn(after)]).toEqual([
      [9, 9, 9],
      [2, undefined, 9],
    ]);
    // The text of the rows has 70 MB.
    expect(heapAfterCollection() - usedBytes).toBeLessThan(15e6);
    expect([before, after].map(({ tables }) => tables[0]?.rows.size)).toEqual([300_000, 299_999]);
  });

  it('shows a transaction once it commits, also one that is older than the first look', async () => {
    const opened = await openPostgres(seed);
    const client = await connect(opened);
    for (const id of [1, 2]) {
      await client.query(`begin; savepoint a; update stock set n = 0 where id = ${id}`);
      expect(await opened.effectsOf('insert into bare values (1)')).toEqual(['bare n=1']);
      expect(textsOf(await opened.changesOf(() => client.query('commit')))).toEqual(['stock changed n=-9']);
    }
  });

  it('is read rightly after a crash, and while others write', async () => {
    const opened = await openPostgres(seed, 'insert into quick values (1, 1)');
    const before = await opened.read();
    const [{ pid }] = (await opened.run('select pg_backend_pid() as pid')) as [{ pid: number }];
    process.kill(pid, 'SIGKILL');
    await expect
      .poll(async () => textsOf(changesBetween(before, await opened.read())), { timeout: 30_000 })
      .toEqual(['quick removed id=* n=1']);
    const transfers = [0, 1, 2].map(async (worker) => {
      for (let at = 1; at < 300; at += 1) {
        const [from, to] = [3 * at + worker, 99_000 - 300 * at + worker];
        const move = `update stock set n = n - 1 where id = ${from}; update stock set n = n + 1 where id = ${to}`;
        await opened.run(
          `begin; set local synchronous_commit = ${at % 7 > 0}; ${move}; ${at % 5 ? 'commit' : 'rollback'}`,
        );
      }
    });
    let isDone = false;
    void Promise.all(transfers).finally(() => (isDone = true));
    const movedIn = (now: Snapshot) =>
      ['+1', '-1'].map((by) => changesBetween(before, now).filter(({ cells }) => cells.get('n') === by).length);
    while (!isDone) expect(new Set(movedIn(await opened.read())).size).toBe(1);
    expect(movedIn(await opened.read())).toEqual([720, 720]);
  });
});

/** `change` changes a row of a table. `large` is beyond the limit of rows, and `medium` within it. */
async function expectOnlyChangesToBeRead({ read, changesOf }: Opened, change: (table: string) => Promise<unknown>) {
  const mediumIn = ({ tables }: Snapshot) => tables.find(({ name }) => name.endsWith('medium'));
  const [, confirmed, later] = [await read(), await read(), await read()] as const;
  expect(later.unread).toEqual([]);
  expect(mediumIn(later)).toBe(mediumIn(confirmed) ?? 'the table');
  expect(textsOf(await changesOf(() => change('medium')))).toEqual([expect.stringMatching(/medium changed n=\+1$/)]);
  expect(await changesOf(() => change('large'))).toEqual([]);
  expect((await read()).unread).toMatchObject([{ name: expect.stringMatching(/large$/), isTooLarge: true }]);
}

describe.each([
  ['MariaDB', hasMariadb],
  ['MySQL', hasMysql],
] as const)('%s', (flavour, isThere) => {
  it.runIf(isThere())('shows every kind of change in a large table, and reads few of its rows', async () => {
    const [port, directory] = [await freePort(), temporaryDirectory()];
    const stop = await startMysql(port, directory.path, flavour);
    onTestFinished(() => stop().then(directory.remove));
    const create = (name: string, rows: number) =>
      `create table ${name} (id int primary key, note json, place point, n int default 0)
        select 300 * a.i + b.i as id from numbers as a, numbers as b order by id limit ${rows}`;
    const opened = await open(mysql, port, [
      'create table numbers (i int primary key)',
      `insert into numbers values ${Array.from({ length: 300 }, (_, at) => `(${at})`)}`,
      create('large', 50_001),
      "create table bare select id % 9 as n, x'ff00' as bytes from large",
    ]);
    const first = await opened.read();
    const query = vi.spyOn(await opened.pool({ asRoot: true }), 'query');
    for (const [statement, effects] of [
      ['update large set n = n + 1 where id in (7, 40000)', ['large changed n=+1', 'large changed n=+1']],
      ['update large set n = 1 - n where id in (7, 8)', ['large changed n=+1', 'large changed n=-1']],
      ['delete from large where id = 40000', ['large removed id=* n=1']],
      [
        `insert into large (id, note, place, n) values (-1, null, point(1, 2), 5)`,
        ['large id=* n=5 place.x=1 place.y=2'],
      ],
      ['delete from bare where n = 3 limit 1', ['bare removed bytes=ff00 n=3']],
    ] as const) {
      query.mockClear();
      expect(await opened.effectsOf(statement), statement).toEqual(effects);
      // Beside the checksums.
      const read = query.mock.settledResults.flatMap(({ value }) => value).filter((row) => 'c0' in row);
      expect(read.length).toBeGreaterThan(0);
      expect(read.length).toBeLessThan(10_000);
    }
    const large = first.tables.find(({ name }) => name === 'large');
    expect(large?.rows.get('["40000"]')).toMatchObject({ id: 40_000, n: 0 });
    expect(await opened.changesOf(() => opened.run('update large set n = n + 1'))).toHaveLength(50_001);
    expect((await opened.read()).unread).toEqual([]);
  });
});

async function startAlone(port: number, directory: string): Promise<() => Promise<unknown>> {
  const options = ['--port', String(port), '--bind_ip', '127.0.0.1', '--nounixsocket', '--dbpath', directory];
  const server = spawn('mongod', options, { stdio: 'ignore' });
  const ended = once(server, 'exit');
  return () => {
    server.kill('SIGKILL');
    return ended;
  };
}

it.runIf(hasMongodb()).each([
  ['alone', startAlone],
  ['in a replica set', startMongodb],
])('a large collection of MongoDB %s is unread only once it has changed', async (_, start) => {
  const [port, directory] = [await freePort(), temporaryDirectory()];
  const stop = await start(port, directory.path);
  onTestFinished(() => stop().then(directory.remove));
  const opened = await vi.waitFor(() => open(mongodb, port, []), { timeout: 60_000 });
  const client = (await opened.pool()).client as MongoClient;
  const collectionOf = (name: string) => client.db('shop').collection<{ _id: number; n: number }>(name);
  for (const [name, length] of Object.entries({ large: 50_001, medium: 500 }))
    await collectionOf(name).insertMany(Array.from({ length }, (_, _id) => ({ _id, n: 0 })));
  await expectOnlyChangesToBeRead(opened, (name) =>
    client.withSession(async (session) => {
      const update = () => collectionOf(name).updateOne({ _id: 7 }, { $inc: { n: 1 } }, { session });
      await (start === startAlone ? update() : session.withTransaction(update));
    }),
  );
});

it.runIf(hasMongodb()).each([
  ['alone', startAlone],
  ['in a replica set', startMongodb],
])('MongoDB %s shows and ages a database that is made later, and shows its end', async (_, start) => {
  const port = await freePort();
  const directory = temporaryDirectory();
  const stop = await start(port, directory.path);
  onTestFinished(() => stop().then(directory.remove));
  const { pool, changesOf, reader } = await vi.waitFor(() => open(mongodb, port, []), { timeout: 60_000 });
  const client = (await pool()).client as MongoClient;
  const pay = (database: string) => client.db(database).collection('payments').insertOne({ n: 50, at: new Date() });
  const added = await changesOf(() => pay('acme'));
  expect(textsOf(added)).toEqual(['acme.payments _id=* at=* n=50']);
  expect(await reader.age(added)).toBe(1);
  const dropped = await changesOf(() => client.db('acme').dropDatabase());
  expect(textsOf(dropped)).toEqual(['acme.payments removed _id=* at=* n=50']);
  // A service whose URL ends in /admin, for the login of root, keeps its data there.
  expect(textsOf(await changesOf(() => pay('admin')))).toEqual(['admin.payments _id=* at=* n=50']);
});
