/** Real files of SQLite, which are found as those of a process are. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import library from 'node-sqlite3-wasm';
import { expect, onTestFinished, test } from 'vitest';
import { Lister } from '../../../../drivers/volumes/lister.ts';
import { sqliteOfProcesses } from '../../../../drivers/volumes/sqlite-of-processes.ts';
import { temporaryDirectory } from '../../../../tests/test-support/whole-run.ts';
import { sqliteReader } from './index.ts';

function service(isShared = false) {
  const { path: folder, remove } = temporaryDirectory();
  onTestFinished(remove);
  const folders = { services: undefined, dataDirectoryOf: () => folder, inView: String };
  const find = async () =>
    sqliteOfProcesses([{ name: 'api', env: {}, pid: undefined }], folders).map((file) => ({ ...file, isShared }));
  const reader = sqliteReader(find, {
    roleOf: String,
    isIgnored: () => false,
    hasLanes: true,
    hasServers: false,
    startedMs: 0,
  });
  const open = (sql: string, name = 'shop.dat') => {
    const database = new library.Database(path.join(folder, name));
    onTestFinished(() => database.close());
    database.exec(`pragma locking_mode = exclusive; ${sql}`);
    return database;
  };
  const rows = async () => (await reader.read()).tables.flatMap((table) => [...table.rows.values()]);
  return { folder, reader, open, rows };
}

test.each(['delete', 'persist; pragma synchronous = off', 'wal'])(
  'only what is committed is read, with journal_mode = %s',
  async (mode) => {
    const { open, rows } = service();
    const database = open(`pragma journal_mode = ${mode}; create table t (id integer primary key, n, pad);
    with recursive c (i) as (select 1 union all select i + 1 from c where i < 200) insert into t select i, 0, zeroblob(999) from c;
    update t set n = 1; pragma cache_size = 1; begin; update t set n = 2 where id <= 100`);
    const sum = async () => (await rows()).reduce((all, { n }) => all + Number(n), 0);
    expect(await sum()).toBe(200);
    database.exec('commit');
    expect(await sum()).toBe(300);
  },
);

test('a database that is made later is a store, and none of its files is listed', async () => {
  const { folder, reader, open, rows } = service();
  const lister = new Lister(folder);
  expect([lister.list().files, await rows()]).toEqual([[], []]);
  open(`pragma journal_mode = wal; create virtual table words using fts5 (text);
    create table "my orders" (cart unique, cents, at); insert into "my orders" values ('a', 9007199254740993, '2031-05-01 12:00:00')`);
  writeFileSync(path.join(folder, 'other.db'), Buffer.alloc(512));
  reader.searchAgain();
  const row = { cart: 'a', cents: '9007199254740993', at: '@2031-05-01 12:00:00' };
  expect((await reader.read()).tables).toEqual([
    { name: 'shop/my_orders', kind: 'rows', rows: new Map([['["a"]', row]]) },
  ]);
  expect(lister.list().files.map((file) => file.path)).toEqual(['other.db']);
  expect(reader.tablesWithTimes()).toEqual(['shop/my_orders']);
  await expect(reader.save?.()).rejects.toThrow('only reads');
});

test('the files of two customers share a table, and keep their rows apart', async () => {
  const { reader, open } = service();
  for (const name of ['user-9.db', 'user-a7f3.db'])
    open('create table t (id primary key); insert into t values (1)', name);
  const { tables } = await reader.read();
  expect(tables.map(({ name }) => name)).toEqual(['user-*/t', 'user-*/t']);
  expect(new Set(tables.flatMap(({ rows }) => [...rows.keys()])).size).toBe(2);
});

test('a database that is damaged, or that lanes share, is unread', async () => {
  const [damaged, shared] = [service(), service(true)];
  writeFileSync(path.join(damaged.folder, 'shop.db'), 'SQLite format 3\0'.padEnd(512));
  shared.open('create table t (n)');
  for (const { reader } of [damaged, shared])
    expect(await reader.read()).toMatchObject({ tables: [], unread: [{ name: 'shop' }] });
});
