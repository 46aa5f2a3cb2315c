/** How the reader of SQL tables speaks to PostgreSQL. */
import { type Dialect, pathOf } from '../sql.ts';

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/**
 * `always`: a trigger or a rule that fires for a replica too, or a reader of the log. The table's partitions and heirs
 * count, since they may have triggers of their own.
 */
const watchers = `
  with recursive tables as (select $1::regclass::oid
      union select inhrelid from tables join pg_inherits on inhparent = tables.oid),
    reactions as (select tgenabled as mode from pg_trigger where tgrelid in (table tables) and not tgisinternal
      union all select ev_enabled from pg_rewrite where ev_class in (table tables))
  select exists (select from reactions where mode = 'O') as usual,
    exists (select from reactions where mode in ('A', 'R')) or exists (select from pg_replication_slots
      where database = current_database() and (plugin <> 'pgoutput' or exists (
        select from pg_publication_tables where format('%I.%I', schemaname, tablename)::regclass in (table tables)))) as always`;

/**
 * Returns each `Column`. A domain has the category and the output function of its base type. Only the key columns of
 * an index have an operator class, and PostgreSQL 10 has no `indnkeyatts` to count them.
 */
export const columnsQuery = `select nspname as space, relname as relation, attname as name, nspname = 'public' as is_usual,
    pg_class.oid, attnum, coalesce(nullif(typbasetype, 0), atttypid) as type,
    coalesce(attnum = any(key.columns), false) as is_key,
    case when typoutput = 'cash_out'::regproc then 'money' when typoutput = 'float4out'::regproc then 'float'
      when typoutput = 'float8out'::regproc then 'double' when typcategory = 'N' then 'number'
      when typoutput in ('timestamp_out'::regproc, 'timestamptz_out'::regproc) then 'timestamp'
      when typcategory = 'D' then 'time' else 'other' end as meaning
  from pg_class join pg_namespace on pg_namespace.oid = relnamespace
    join pg_attribute on attrelid = pg_class.oid and attnum > 0 and not attisdropped
    join pg_type on pg_type.oid = atttypid
    left join lateral (select (indkey::int2[])[0:cardinality(indclass::oid[]) - 1] as columns from pg_index
      where indrelid = pg_class.oid and indisunique and indisvalid and indpred is null and indexprs is null
      order by indisprimary desc, indexrelid limit 1) as key on true
  where relkind in ('r', 'p') and not relispartition and nspname !~ '^(pg_|information_schema$)'
  order by pg_class.oid, attnum`;

/**
 * Returns the rest of each `Relation`. A query of a table reads its partitions and heirs too. Before PostgreSQL 12, a
 * table has no access method and is always a heap.
 */
export const storageQuery = `with recursive parts as (
    select oid as root, oid as part from pg_class where relkind in ('r', 'p') and not relispartition
    union select root, inhrelid from parts join pg_inherits on inhparent = part)
  select root, array_agg(part order by part) as oids, array_agg(relfilenode order by part) as files,
    case when bool_or(relkind = 'f' or relkind = 'r' and amname <> 'heap') then 'other'
      when bool_or(relpersistence <> 'p') then 'unlogged' else 'logged' end as storage,
    row_security_active(root) as is_filtered, current_setting('server_version_num')::int >= 140000 as has_ranges
  from parts join pg_class on pg_class.oid = part left join pg_am on pg_am.oid = relam group by root`;

/** Those on which the two queries depend. */
export const catalogs = ['pg_class', 'pg_namespace', 'pg_attribute', 'pg_index', 'pg_inherits'];

export const dialect: Dialect = {
  quoted,
  textOf: ({ name }) => `${quoted(name)}::text`,
  keyConstant: (_column, text) => `E'${text.replace(/['\\]/g, '$&$&')}'`,
  async updateUnseen(query, table, update) {
    const [{ usual, always } = {}] = await query(watchers, [pathOf(dialect, table)]);
    if (always) throw new Error(`${table.relation} is watched`);
    // Statements of one query are one transaction. Only a superuser may pass for a replica.
    const unseen = usual ? 'set local session_replication_role = replica;' : '';
    // While it waits for a row, it keeps a connection from the looks.
    return (await query(`set local lock_timeout = 2000; ${unseen} ${update} returning 1`)).length;
  },
};
