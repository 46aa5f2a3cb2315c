/** Real files of SQLite, which are found as those of a process are. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { DatabaseSync, StatementSync } from 'node:sqlite';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Lister } from '../../../../drivers/volumes/lister.ts';
import { sqliteOfProcesses } from '../../../../drivers/volumes/sqlite-of-processes.ts';
import { temporaryDirectory } from '../../../../tests/test-support/whole-run.ts';
import { changesBetween } from '../../../learn/effects/changes.ts';
import { allRows } from '../pages.ts';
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
    const database = new DatabaseSync(path.join(folder, name));
    onTestFinished(() => database.close());
    database.exec(sql);
    return database;
  };
  const rows = async () => (await reader.read()).tables.flatMap((table) => [...allRows(table).values()]);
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
  expect((await reader.read()).tables.map((table) => [table.name, table.kind, allRows(table)])).toEqual([
    ['shop/my_orders', 'rows', new Map([['["a"]', row]])],
  ]);
  expect(lister.list().files.map((file) => file.path)).toEqual(['other.db']);
  expect(reader.tablesWithTimes()).toEqual(['shop/my_orders']);
  await expect(reader.save?.()).rejects.toThrow('only reads');
});

const numbers = (count: number): string =>
  `with recursive c (i) as (select 1 union all select i + 1 from c where i < ${count})`;

test('a change of a large table is seen with its earlier values, and no other row is read', async () => {
  const { reader, open } = service();
  const database = open(`pragma journal_mode = wal; create table stock (id integer primary key, n);
    ${numbers(60_000)} insert into stock select i, 9 from c`);
  const before = await reader.read();
  database.exec('update stock set n = 7 where id = 5; delete from stock where id = 30000');
  const all = vi.spyOn(StatementSync.prototype, 'all');
  onTestFinished(() => all.mockRestore());
  const after = await reader.read();
  expect(changesBetween(before, after).map(({ is, key, cells }) => [is, key, cells.get('n')])).toEqual([
    ['changed', '["5"]', '-2'],
    ['removed', '["30000"]', '9'],
  ]);
  expect(all.mock.results.flatMap(({ value }) => value).length).toBeLessThan(2000);
});

test.each(['wal', 'delete'])('the copy equals the table after every kind of change, with %s', async (mode) => {
  const { reader, open } = service();
  const tables = {
    plain: '(id integer primary key, n)',
    clustered: '(id primary key, n) without rowid',
    shadowed: '(id primary key, n, _rowid_)',
  };
  const database = open(`pragma journal_mode = ${mode}; pragma synchronous = off`);
  for (const [name, definition] of Object.entries(tables)) database.exec(`create table ${name} ${definition}`);
  for (const statement of [
    `${numbers(3000)} insert into @ (id, n) select 3 * i, 'n' || i from c`,
    `${numbers(500)} insert into @ (id, n) select 3 * i + 1, 1.5 from c`,
    'insert into @ (id, n) values (-5, 1), (-4503599627370496, 2), (4503599627370496, 3)',
    "update @ set n = format('%.20000c', 'a') || 'b' where id = 300",
    // Only the last overflow page differs.
    "update @ set n = format('%.20000c', 'a') || 'c' where id = 300",
    'delete from @ where id between 1000 and 7000',
    'vacuum',
    "alter table @ add state default 'new'",
    'delete from @',
  ]) {
    for (const name of Object.keys(tables)) database.exec(statement.replace('@', name));
    const copied = (await reader.read()).tables;
    expect(copied).toHaveLength(3);
    for (const table of copied) {
      const rows = database.prepare(`select * from ${table.name.replace('shop/', '')}`).all();
      const expected = Object.fromEntries(rows.map((row) => [`["${row['id']}"]`, row]));
      expect([table.rows.size, Object.fromEntries(allRows(table))], statement).toEqual([rows.length, expected]);
    }
  }
});

test('the files of two customers share a table, and keep their rows apart', async () => {
  const { reader, open } = service();
  for (const name of ['user-9.db', 'user-a7f3.db'])
    open('create table t (id primary key); insert into t values (1)', name);
  const { tables } = await reader.read();
  expect(tables.map(({ name }) => name)).toEqual(['user-*/t', 'user-*/t']);
  expect(new Set(tables.flatMap((table) => [...allRows(table).keys()])).size).toBe(2);
});

test('a database that is damaged, or that lanes share, is unread', async () => {
  const [damaged, shared] = [service(), service(true)];
  writeFileSync(path.join(damaged.folder, 'shop.db'), 'SQLite format 3\0'.padEnd(512));
  shared.open('create table t (n)');
  for (const { reader } of [damaged, shared])
    expect(await reader.read()).toMatchObject({ tables: [], unread: [{ name: 'shop' }] });
});
