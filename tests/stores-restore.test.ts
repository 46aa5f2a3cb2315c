/** A restore also covers what PostgreSQL keeps outside its tables. The other cases are among the deep tests. */
import { describe, expect, it } from 'vitest';
import { findPostgresql } from './test-support/postgresql.ts';
import { none, save } from './test-support/saved.ts';
import { openPostgres } from './test-support/store-readers.ts';

describe.runIf(findPostgresql() !== undefined)('PostgreSQL', () => {
  it('gets its materialized views back, or nothing at all', async () => {
    const { reader, run } = await openPostgres(
      `create table stock (n int); insert into stock values (1);
      create materialized view total as select sum(n)::int as n from stock;
      create materialized view twice as select 2 * n as n from total;
      create materialized view stale as table stock; create materialized view unfilled as table stock with no data;
      insert into stock values (2); refresh materialized view total; refresh materialized view twice`,
    );
    const { restore } = await save(reader);
    await run(`delete from stock where n = 2; refresh materialized view total; refresh materialized view twice;
      refresh materialized view unfilled`);
    await restore(none);
    expect(await run('table total union all table twice union all table stale')).toEqual([
      { n: 3 },
      { n: 6 },
      { n: 1 },
    ]);
    await expect(run('table unfilled')).rejects.toThrow('has not been populated');
    await run('delete from stock; refresh materialized view stale');
    await expect(restore(none)).rejects.toThrow('the materialized view stale has changed');
    expect(await run('table stock')).toEqual([]);
  });

  it('gets its large objects back, with their owners', async () => {
    const { reader, run } = await openPostgres(
      `create user app; select lo_from_bytea(n, '\\x00ff') from generate_series(1, 3) as n; select lo_create(4);
      alter large object 1 owner to app; grant select on large object 3 to app`,
    );
    const exact = 'select oid, lomowner, lomacl, lo_get(oid) from pg_largeobject_metadata order by oid';
    const objects = await run(exact);
    const { restore } = await save(reader);
    for (const _ of [1, 2]) {
      await run("select lo_unlink(1), lo_put(2, 5000, 'more'), lo_unlink(4), lo_from_bytea(0, 'new')");
      await restore(none);
      expect(await run(exact)).toEqual(objects);
    }
    await run("select lo_put(3, 0, 'a')");
    await expect(restore(none)).rejects.toThrow('large object 3 has changed');
    await run("select lo_from_bytea(0, convert_to(repeat('a', 1048576), 'UTF8')) from generate_series(1, 101)");
    await expect(save(reader)).rejects.toThrow('more than 100 MB of large objects');
  });
});
