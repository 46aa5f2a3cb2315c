/** Saves one database of PostgreSQL. Each partition is a table of its own here, and all copies share one table. */
import type pg from 'pg';
import type { StorePlace } from '../kind.ts';
import { type Column, type Query, tableNameOf } from '../sql.ts';
import { type SavedTable, saveTables } from '../sql-save.ts';
import type { Saved } from '../state.ts';
import { totalQuery } from './copy.ts';
import { saveLargeObjects } from './save-large-objects.ts';
import { saveViews } from './save-views.ts';

interface Table extends SavedTable {
  readonly oid: number;
  readonly path: string;
}

/** A publication passes nothing on without a slot. */
const refusalQuery = `select case
  when current_setting('is_superuser') = 'off' then 'its user is no superuser, and so can''t turn off triggers'
  when pg_is_in_recovery() then 'it is a standby'
  when exists (select from pg_replication_slots where database = current_database()
      and (plugin <> 'pgoutput' or exists (select from pg_publication_tables)))
    then 'a replication slot would pass the writes of a restore on to its reader'
  when exists (select from pg_subscription join pg_database on pg_database.oid = subdbid
      where subenabled and datname = current_database())
    then 'it subscribes to another database' end as reason`;

/**
 * A replica fires no triggers, also not those of foreign keys. A wait for a lock ends before `deadlock_timeout`, when
 * the server might abort the application's transaction instead. The text of a row must be exact, and always the same.
 */
const begin = `begin isolation level repeatable read, read write; set local session_replication_role = replica;
  set local lock_timeout = 500; set local statement_timeout = 20000; set local jit = off;
  set local max_parallel_workers_per_gather = 0; set local extra_float_digits = 3; set local timezone = 'UTC';
  set local datestyle = 'ISO'`;

/** `space` and `relation` are those of the table that the reader names. */
const tablesQuery = `select part.oid, nspname as space, root.relname as relation,
    nspname = 'public' as is_usual, part.relkind = 'f' as is_foreign,
    format('%s.%I', part.relnamespace::regnamespace, part.relname) as path,
    (select string_agg(quote_ident(attname), ',' order by attnum) from pg_attribute
      where attrelid = part.oid and attnum > 0 and not attisdropped and attgenerated = '') as columns,
    concat(
      array(select (attname, atttypid, atttypmod, attnotnull) from pg_attribute
        where attrelid = part.oid and attnum > 0 and not attisdropped order by attnum),
      array(select pg_get_constraintdef(oid) from pg_constraint where conrelid = part.oid order by 1),
      array(select pg_get_indexdef(indexrelid) from pg_index where indrelid = part.oid and indisunique order by 1)
    ) as definition,
    root.oid in (select unnest(array[conrelid, confrelid]) from pg_constraint where contype = 'f') as is_linked
  from pg_class as part join pg_class as root on root.oid = coalesce(pg_partition_root(part.oid), part.oid)
    join pg_namespace on pg_namespace.oid = root.relnamespace
  where (part.relkind = 'r' or part.relkind = 'f' and part.relispartition) and nspname !~ '^(pg_|information_schema$)'`;

/** In `tgtype`, 4 is INSERT and 8 is DELETE. In `ev_type`, they are 3 and 4. */
const watchersQuery = `select from pg_trigger where tgrelid = $1 and tgenabled in ('A', 'R') and tgtype & 12 > 0
  union all select from pg_rewrite where ev_class = $1 and ev_enabled in ('A', 'R') and ev_type in ('3', '4')`;

/** A serialization failure, a deadlock, a lock's timeout and a duplicate key. */
const conflicts = ['40001', '40P01', '55P03', '23505'];

const content = 'row(live.*)::text';

async function tablesOf(query: Query, prefix: string): Promise<readonly Table[]> {
  return (await query(tablesQuery)).flatMap((row) => {
    const { oid, path, columns, definition, is_linked: isLinked, is_foreign } = row;
    const name = tableNameOf(row as unknown as Column, prefix);
    if (is_foreign) throw new Error(`${name} has a partition on another server`);
    const table = {
      name,
      oid,
      path,
      columns,
      definition,
      isLinked,
      source: `only ${path} as live`,
      hash: `md5(${content})`,
    };
    return columns === null ? [] : (table as Table);
  });
}

export async function savePostgres({ pool, prefix, isIgnored }: StorePlace, database: string): Promise<Saved> {
  const client = await ((await pool({ database })).client as pg.Pool).connect();
  client.on('error', () => undefined);
  const query: Query = async (text, values = []) => [await client.query(text, [...values])].flat().at(-1)?.rows ?? [];
  let isOpen = true;
  return saveTables<Table>(
    {
      query,
      async begin() {
        const [{ reason } = {}] = await query(refusalQuery);
        if (typeof reason === 'string') throw new Error(reason);
        await query(begin);
      },
      tables: () => tablesOf(query, prefix),
      // After VACUUM FULL, another row may have the place and the transaction of a deleted one.
      stampQuery: ({ source, oid }, place) =>
        `select *, pg_relation_filenode(${oid}) as file from (${totalQuery(source, place)}) as total`,
      async copy(tables) {
        const inserts = tables.map(
          ({ oid, hash, source }) => `insert into pg_temp.copies select ${oid}, ${hash}, ${content} from ${source};`,
        );
        await query(`create temporary table copies (origin oid, hash text, content text); ${inserts.join('')}
          create index on pg_temp.copies (origin); analyze pg_temp.copies (origin)`);
        return tables.map(({ oid }) => `(select * from pg_temp.copies where origin = ${oid}) as copy`);
      },
      saveRest: async () => [await saveLargeObjects(query), await saveViews(query)],
      insertQuery: ({ path, columns }, copy) => `insert into ${path} (${columns}) overriding system value
        select saved.* from ${copy}, lateral (select ${columns} from unnest(array[copy.content::${path}]) as parsed) as saved`,
      isWatched: async ({ oid }) => (await query(watchersQuery, [oid])).length > 0,
      isConflict: (error) => conflicts.includes(String((error as pg.DatabaseError).code)),
      close() {
        if (isOpen) client.release(true);
        isOpen = false;
      },
    },
    isIgnored,
  );
}
