/** Which pages the write-ahead log of a real PostgreSQL names, and when its reader must admit that it doesn't know. */
import pg from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import { postgres } from '../harness/system/stores/postgres/index.ts';
import { inSnapshot } from '../harness/system/stores/postgres/snapshot.ts';
import { followLog, type LogPosition } from '../harness/system/stores/postgres/wal.ts';
import { findPostgresql } from './test-support/postgresql.ts';
import { open, startPostgres } from './test-support/store-readers.ts';

const pageBytes = 8192;
const segmentBytes = 2 ** 20;

/** Each page of `stock` has four rows, and room for their updates. So the row with id 20 is on page 5. */
const seed = `create table stock (id int primary key, n int, note char(900)) with (fillfactor = 50);
  insert into stock select id, 9, '' from generate_series(0, 39) as id`;

async function openLog(...settings: readonly string[]) {
  // Without autovacuum, the server has no transactions of its own.
  const port = await startPostgres({ initdbOptions: ['--wal-segsize=1'], settings: ['autovacuum=off', ...settings] });
  const pool = new pg.Pool({ host: '127.0.0.1', port, user: 'postgres' }).on('error', () => undefined);
  onTestFinished(() => pool.end());
  async function connect(): Promise<pg.PoolClient> {
    const client = (await pool.connect()).on('error', () => undefined);
    onTestFinished(() => client.release(true));
    return client;
  }
  const writer = await connect();
  const run = (sql: string) => writer.query(sql);
  const numberOf = async (expression: string) => Number((await run(`select ${expression} as n`)).rows[0].n);
  await run(seed);
  let position: LogPosition | undefined;

  /** The pages of a table that the log names since the last look. */
  async function look(table = 'stock', patienceMs = 60_000): Promise<readonly number[] | 'unknown'> {
    return inSnapshot(pool, async (query) => {
      const followed = await followLog(query, position, patienceMs);
      position = followed.position;
      if (followed.writes === undefined) return 'unknown';
      const [relation] = await query(`select pg_relation_filenode('${table}') as file`);
      const pages = followed.writes.filter(({ file }) => file === relation?.['file']).map(({ page }) => page);
      return [...new Set(pages)].sort((a, b) => a - b);
    });
  }
  async function pagesOf(sql: string, table?: string): ReturnType<typeof look> {
    await run(sql);
    return look(table);
  }
  const inserted = () => numberOf("pg_current_wal_insert_lsn() - '0/0'");
  expect(await look()).toBe('unknown');
  return { port, connect, run, numberOf, inserted, look, pagesOf };
}

const update = (id: number): string => `update stock set n = n + 1 where id = ${id}`;
/** A record that names no page. */
const filler = (bytes: number): string => `select pg_logical_emit_message(true, '', repeat('x', ${bytes}))`;

describe.runIf(findPostgresql() !== undefined)("PostgreSQL's log", () => {
  it('names the pages of each kind of write, with and without their full images', async () => {
    const { run, numberOf, look, pagesOf } = await openLog();
    expect(await look()).toEqual([]);
    expect(await pagesOf('select * from stock')).toEqual([]);
    expect(await pagesOf("insert into stock values (40, 9, '')")).toEqual([10]);
    expect(await pagesOf('delete from stock where id = 4')).toEqual([1]);

    await run(`begin; ${update(8)}`);
    expect(await numberOf("pg_stat_get_xact_tuples_hot_updated('stock'::regclass)")).toBe(1);
    expect(await pagesOf('commit')).toEqual([2]);
    // A new key rules out a heap-only tuple.
    expect(await pagesOf('update stock set id = -12 where id = 12')).toEqual([3]);
    // The page has no room for eight more versions, so some records name the old page and a new one.
    const updateAll = 'update stock set n = 0 where id between 16 and 19';
    expect(await pagesOf(`${updateAll}; ${updateAll}`)).toEqual([4, 10, 11]);

    // COPY writes many rows with one record of another resource manager.
    await run('create table bare (n int)');
    expect(await pagesOf("copy bare from program 'seq 500'", 'bare')).toEqual([0, 1, 2]);
    // TRUNCATE names no page of the table, but gives it a new file.
    expect(await pagesOf('truncate bare', 'pg_class')).not.toEqual([]);
    expect(await pagesOf('vacuum stock')).toEqual([]);

    // After a checkpoint, the first record of each page has its image. The header differs if that is compressed.
    for (const compression of ['off', 'on']) {
      await run(`set wal_compression = ${compression}; checkpoint`);
      expect(await pagesOf(`${update(20)}; ${update(28)}`), compression).toEqual([5, 7]);
    }
    await run("select pg_replication_origin_create('other'), pg_replication_origin_session_setup('other')");
    expect(await pagesOf(update(32))).toEqual([8]);
  });

  it('names a page once its transaction commits, however that ends', async () => {
    const { connect, run, look, pagesOf } = await openLog();
    const slow = await connect();
    await slow.query(`begin; savepoint a; ${update(4)}`);
    expect(await pagesOf(update(8))).toContain(2);
    await slow.query('commit');
    expect(await look()).toContain(1);
    expect(await pagesOf(update(12))).toEqual([3]);

    // The commit is visible before it is in the files.
    expect(await pagesOf(`begin; set local synchronous_commit = off; savepoint a; ${update(16)}; commit`)).toEqual([4]);
    await run(`begin; ${update(20)}; rollback`);
    expect(await pagesOf(update(24))).toContain(6);

    // This transaction has written before the place at which the reader begins anew.
    await slow.query(`begin; ${update(28)}`);
    expect(await pagesOf(`${update(32)}; select pg_switch_wal()`)).toBe('unknown');
    await slow.query('commit');
    expect(await look()).toBe('unknown');
    expect(await pagesOf(update(36))).toEqual([9]);
  });

  it('is followed across the ends of its pages and segments, wherever they cut a record', async () => {
    // At a higher level, the background writer adds a record now and then, which would shift the others.
    const { run, inserted, pagesOf } = await openLog('wal_level=minimal', 'max_wal_senders=0');
    for (const unit of [pageBytes, segmentBytes]) {
      // The header of the update, its blocks and the commit lie on the boundary in turn.
      for (let gap = 0; gap <= 240; gap += unit === pageBytes ? 8 : 40) {
        await run('begin');
        const left = async () => unit - ((await inserted()) % unit);
        // A filler takes 56 bytes more than its content, and a header for each page that it crosses.
        while ((await left()) > pageBytes || (await left()) < 600)
          await run(filler(Math.max(600, Math.floor((await left()) * 0.99) - pageBytes)));
        await run(filler((await left()) - gap - 56));
        if (gap > 0) expect(await left()).toBe(gap);
        expect(await pagesOf(`${update(20)}; commit`), `${gap} bytes before a multiple of ${unit}`).toEqual([5]);
      }
    }
    expect(await pagesOf(`${update(4)}; ${filler(2.5 * segmentBytes)}; ${update(8)}`)).toEqual([1, 2]);
  });

  it('gives way to checksums after a switch of segments, or if a segment is gone', async () => {
    const { port, run, numberOf, inserted, look, pagesOf } = await openLog();
    const { effectsOf, changesOf } = await open(postgres, port, []);
    expect(await effectsOf(`${update(4)}; select pg_switch_wal(); ${update(8)}`)).toEqual([
      'stock changed n=+1',
      'stock changed n=+1',
    ]);
    expect(await look()).toBe('unknown');
    expect(await pagesOf(update(12))).toEqual([3]);

    // A checkpoint renames the segments before it for later use, or removes them.
    for (const recycles of ['on', 'off']) {
      await run(`alter system set wal_recycle = ${recycles}`);
      await run('select pg_reload_conf()');
      const segment = `pg_walfile_name('0/0'::pg_lsn + ${await inserted()})`;
      const changes = await changesOf(async () => {
        await run(`${update(16)}; ${filler(2 * segmentBytes)}`);
        await run('checkpoint');
      });
      expect(await numberOf(`(select count(*) from pg_ls_waldir() where name = ${segment})`)).toBe(0);
      expect(changes).toMatchObject([{ table: 'stock', key: '["16"]' }]);
      expect(await look()).toBe('unknown');
      expect(await pagesOf(update(20))).toEqual([5]);
    }
    expect(await effectsOf('truncate stock')).toHaveLength(40);
  });
});
