/** Lists the tables of a database of PostgreSQL, and does so again only after DDL. */
import { isDeepStrictEqual } from 'node:util';
import type { StorePlace } from '../kind.ts';
import { type Query, schemaOf } from '../sql.ts';
import { type Relation, totalQuery } from './copy.ts';
import { catalogs, columnsQuery, storageQuery } from './dialect.ts';

export interface Catalog {
  /** A relation that is as before stays the same object. TRUNCATE gives it another file. */
  readonly relations: readonly Relation[];
  /** The files and the checksums of the system's tables. */
  readonly files: readonly number[];
  readonly stamp: string;
}

const stampQuery = `select pg_relation_filenode(('{${catalogs}}'::regclass[])[place + 1]) as file, total
  from (${catalogs.map(totalQuery).join(' union all ')}) as totals order by place`;

export async function catalogOf(
  query: Query,
  { prefix, isIgnored }: Pick<StorePlace, 'prefix' | 'isIgnored'>,
  earlier: Catalog | undefined,
): Promise<Catalog> {
  const totals = await query(stampQuery);
  const stamp = JSON.stringify(totals);
  if (stamp === earlier?.stamp) return earlier;
  const schema = schemaOf((await query(columnsQuery)) as unknown as Relation['columns'], prefix);
  const storage = new Map((await query(storageQuery)).map(({ root, ...rest }) => [root, rest]));
  const known = new Map(earlier?.relations.map((relation) => [relation.name, relation]));
  const relations = [...schema]
    .filter(([name]) => !isIgnored(name))
    .map(([name, columns]) => {
      const [old, now] = [known.get(name), { name, columns, ...storage.get(columns[0]?.oid) } as Relation];
      return old !== undefined && isDeepStrictEqual(old, now) ? old : now;
    });
  return { relations, stamp, files: totals.map(({ file }) => Number(file)) };
}
