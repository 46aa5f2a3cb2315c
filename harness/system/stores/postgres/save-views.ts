/**
 * Saves the materialized views of one database. PostgreSQL lets nobody write to them, so a restore refreshes those that
 * have changed, and checks by a fingerprint that they have the saved rows again.
 */
import type { Query } from '../sql.ts';
import type { RestoreStep } from '../sql-save.ts';

/** In the order of their creation, so that a view comes after those that it reads. */
const viewsQuery = `select oid::regclass::text as path, relispopulated as is_populated from pg_class
  where relkind = 'm' order by oid`;

const unpopulated = 'unpopulated';

async function fingerprintOf(query: Query, path: string): Promise<string> {
  const hash = "('x' || left(md5(row(live.*)::text), 16))::bit(64)::bigint";
  return JSON.stringify(await query(`select count(*)::text, sum(${hash})::text from ${path} as live`));
}

/** By path. */
async function fingerprintsOf(query: Query): Promise<ReadonlyMap<string, string>> {
  const fingerprints = new Map<string, string>();
  for (const { path, is_populated } of await query(viewsQuery))
    fingerprints.set(String(path), is_populated ? await fingerprintOf(query, String(path)) : unpopulated);
  return fingerprints;
}

export async function saveViews(query: Query): Promise<RestoreStep> {
  const saved = await fingerprintsOf(query);
  return async () => {
    const now = await fingerprintsOf(query);
    for (const path of new Set([...saved.keys(), ...now.keys()])) {
      const was = saved.get(path);
      if (was === now.get(path)) continue;
      if (was === undefined || !now.has(path)) throw new Error(`the materialized view ${path} is new or dropped`);
      await query(`refresh materialized view ${path} ${was === unpopulated ? 'with no data' : ''}`);
      if (was !== unpopulated && was !== (await fingerprintOf(query, path)))
        throw new Error(`the materialized view ${path} has changed, and a refresh doesn't give it the saved rows`);
    }
  };
}
