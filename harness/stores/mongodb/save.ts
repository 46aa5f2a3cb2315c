/** Saves the documents of MongoDB in the harness's memory, as BSON, so that each value keeps its type. */
import type * as driver from 'mongodb';
import type { StorePlace } from '../kind.ts';
import { tablesToSave } from '../save.ts';
import type { Saved } from '../state.ts';
import { collectionsOf } from './reader.ts';
import { openStamps } from './stamps.ts';

/** A write waits for a transaction of the application that has written the same document. */
const maxTimeMS = 5000;

/** Their bytes, as text. */
async function documentsOf(collection: driver.Collection): Promise<ReadonlySet<string>> {
  const found = collection.find({}, { raw: true }).map((bytes) => Buffer.from(bytes as never).toString('latin1'));
  return new Set(await found.toArray());
}

async function refuseIfWatched(client: driver.MongoClient): Promise<void> {
  const tailing = [{ $currentOp: { allUsers: true, idleCursors: true } }, { $match: { 'cursor.tailable': true } }];
  if ((await client.db('admin').aggregate(tailing).toArray()).length > 0)
    throw new Error('a change stream or a replica would get the writes of a restore');
}

export async function saveMongodb({ pool, prefix, isIgnored }: StorePlace): Promise<Saved> {
  const opened = await pool();
  const [client, { BSON }] = [opened.client as driver.MongoClient, opened.library as typeof driver];
  await refuseIfWatched(client);
  const all = await Promise.all(
    [...(await collectionsOf(client, prefix))].map(async ([name, { collection }]) => ({
      name,
      collection,
      size: await collection.estimatedDocumentCount(),
    })),
  );
  const saved = tablesToSave(all, isIgnored);
  const leftAlone = new Set(all.filter((one) => !saved.includes(one)).map(({ name }) => name));
  const stampsOf = await openStamps(client);
  const first = await stampsOf(saved.map(({ collection }) => collection));
  // Those under which a collection was seen to equal its copy.
  const stamps = new Map(saved.map(({ name }, at) => [name, first[at]]));
  const copies = new Map(
    await Promise.all(saved.map(async ({ name, collection }) => [name, await documentsOf(collection)] as const)),
  );
  const lackedBy = (these: ReadonlySet<string>, those: ReadonlySet<string>): driver.Document[] =>
    [...those]
      .filter((text) => !these.has(text))
      .map((text) => BSON.deserialize(Buffer.from(text, 'latin1'), { promoteValues: false, bsonRegExp: true }));
  return {
    async restore(isKept) {
      await refuseIfWatched(client);
      const listed = await collectionsOf(client, prefix);
      // Its indexes are gone too.
      for (const name of copies.keys())
        if (!listed.has(name) && !isKept(name)) throw new Error(`${name} has been dropped`);
      const wanted = [...listed].filter(([name]) => !isKept(name) && !leftAlone.has(name));
      const now = await stampsOf(wanted.map(([, { collection }]) => collection));
      for (const [at, [name, { collection, isPlain }]] of wanted.entries()) {
        if (isPlain && now[at] !== undefined && now[at] === stamps.get(name)) continue;
        const [was, is] = [copies.get(name) ?? new Set<string>(), await documentsOf(collection)];
        const [surplus, missing] = [lackedBy(was, is), lackedBy(is, was)];
        if (surplus.length + missing.length === 0) stamps.set(name, now[at]);
        if (surplus.length > 0)
          await collection.deleteMany({ _id: { $in: surplus.map(({ _id }) => _id) } }, { maxTimeMS });
        if (missing.length > 0) await collection.insertMany(missing, { maxTimeMS, bypassDocumentValidation: true });
      }
    },
    discard: async () => undefined,
  };
}
