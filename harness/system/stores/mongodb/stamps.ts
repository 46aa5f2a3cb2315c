/** Tells which collections of MongoDB have changed, without waiting for a transaction of the application. */
import type { Collection, MongoClient, Timestamp } from 'mongodb';

/** Resolves with a text for each collection that differs whenever the collection does, if that can be known. */
export type StampsOf = (collections: readonly Collection[]) => Promise<readonly (string | undefined)[]>;

export async function openStamps(client: MongoClient): Promise<StampsOf> {
  const { setName, operationTime } = await client.db('admin').command({ isMaster: 1 });
  // dbHash locks the database. That would abort transactions, which only a replica set has.
  const stampsOf = setName === undefined ? byHashes(client) : byOplog(client, operationTime);
  return async (collections) => (collections.length === 0 ? [] : stampsOf(collections).catch(() => []));
}

const byHashes =
  (client: MongoClient): StampsOf =>
  (collections) =>
    Promise.all(
      collections.map(async ({ dbName, collectionName }) => {
        const reply = await client.db(dbName).command({ dbHash: 1, collections: [collectionName] });
        return reply['collections'][collectionName];
      }),
    );

interface OplogEntry {
  readonly ts: Timestamp;
  readonly op: string;
  readonly ns: string;
  readonly o?: { readonly applyOps?: readonly OplogEntry[] };
}

/** A write that has taken its place in the oplog may commit after later ones. */
const lateCommitS = 60;

function byOplog(client: MongoClient, now: Timestamp): StampsOf {
  const oplog = client.db('local').collection<OplogEntry>('oplog.rs');
  const projection = { ts: 1, op: 1, ns: 1, 'o.applyOps.op': 1, 'o.applyOps.ns': 1 };
  const writes = new Map<string, number>();
  let [since, commands] = [undefined as Timestamp | undefined, 0];
  return async (collections) => {
    const from = since ?? new (now.constructor as typeof Timestamp)({ t: now.t - lateCommitS, i: 0 });
    const entries = await oplog.find({ ts: { $gte: from } }, { projection }).toArray();
    // Otherwise, entries may have been dropped unread.
    const isUnbroken = entries[0]?.ts.equals(from) === true;
    if (!isUnbroken) commands += 1;
    for (const { op, ns } of entries.slice(isUnbroken ? 1 : 0).flatMap((entry) => entry.o?.applyOps ?? entry)) {
      // Such as a rename, which may concern any collection.
      if (op === 'c') commands += 1;
      else writes.set(ns, (writes.get(ns) ?? 0) + 1);
    }
    since = entries.at(-1)?.ts ?? since;
    return collections.map(({ namespace }) => `${commands} ${writes.get(namespace)}`);
  };
}
