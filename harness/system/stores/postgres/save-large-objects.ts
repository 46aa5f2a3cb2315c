/** Saves the large objects of one database. A row has only the OID of such an object, and the catalog has its bytes. */
import type { Query } from '../sql.ts';
import type { RestoreStep } from '../sql-save.ts';

/** Each restore hashes them all. */
const megabytesMax = 100;

const sizeQuery = `select coalesce(sum(size), 0) as bytes
  from (select max(pageno::bigint * current_setting('block_size')::int / 4 + length(data)) as size
    from pg_largeobject group by loid) as objects`;

const fingerprint = "concat_ws(' ', lomowner, lomacl, md5(lo_get(oid))) as fingerprint";

const copyQuery = `create temporary table large_objects as
  select oid as id, lomowner::regrole as owner, lo_get(oid) as content, ${fingerprint} from pg_largeobject_metadata`;

const differingQuery = `select id, live.fingerprint is not null as is_live, owner::text
  from (select oid as id, ${fingerprint} from pg_largeobject_metadata) as live
    full join pg_temp.large_objects as copy using (id)
  where live.fingerprint is distinct from copy.fingerprint`;

export async function saveLargeObjects(query: Query): Promise<RestoreStep> {
  const [size] = await query(sizeQuery);
  if (Number(size?.['bytes']) > megabytesMax * 2 ** 20)
    throw new Error(`it has more than ${megabytesMax} MB of large objects`);
  await query(copyQuery);
  return async () => {
    const differing = await query(differingQuery);
    if (differing.length === 0) return;
    for (const { id, is_live, owner } of differing) {
      if (is_live) await query(`select lo_unlink(${id})`);
      if (owner === null) continue;
      await query(`select lo_from_bytea(id, content) from pg_temp.large_objects where id = '${id}';
        alter large object ${id} owner to ${owner}`);
    }
    const [left] = await query(differingQuery);
    if (left !== undefined) throw new Error(`large object ${left['id']} has changed, and its grants can't be put back`);
  };
}
