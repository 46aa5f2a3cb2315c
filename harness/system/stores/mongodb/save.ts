/** Saves the documents of MongoDB in the harness's memory, as raw BSON, and restores them byte for byte. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type * as driver from 'mongodb';
import type { StorePlace } from '../kind.ts';
import { attemptsMax, tablesToSave } from '../save.ts';
import type { Saved } from '../state.ts';
import { decoded, survivesDecoding } from './raw-bson.ts';
import { collectionsOf } from './reader.ts';
import { openStamps } from './stamps.ts';

/** The bytes of each, as text, so that a Set compares them. */
type Documents = ReadonlySet<string>;

interface Difference {
  readonly name: string;
  readonly collection: driver.Collection;
  readonly surplus: readonly string[];
  readonly missing: readonly string[];
}

/** A write waits for a transaction of the application that has written the same document. */
const maxTimeMS = 5000;
/** Well below the 16 MB of a command. */
const batchBytes = 2 ** 20;

const bytesOf = (document: string): Buffer => Buffer.from(document, 'latin1');

async function documentsOf(collection: driver.Collection): Promise<Documents> {
  const found = collection.find({}, { raw: true }).map((bytes) => Buffer.from(bytes as never).toString('latin1'));
  return new Set(await found.toArray());
}

/** Its options and unique indexes. Rejects if deletes and inserts can't make it what it was. */
async function definitionOf(name: string, collection: driver.Collection): Promise<string> {
  const options = await collection.options();
  if (options['capped']) throw new Error(`${name} is a capped collection, whose order can't be put back`);
  if (options['timeseries']) throw new Error(`${name} is a time series, whose documents can't be put back one by one`);
  return JSON.stringify([options, (await collection.indexes()).filter(({ unique }) => unique)]);
}

async function refuseIfWatched(client: driver.MongoClient): Promise<void> {
  const tailing = [{ $currentOp: { allUsers: true, idleCursors: true } }, { $match: { 'cursor.tailable': true } }];
  if ((await client.db('admin').aggregate(tailing).toArray()).length > 0)
    throw new Error('a change stream or a replica would get the writes of a restore');
}

function batchesOf(documents: readonly string[]): readonly (readonly string[])[] {
  const batches: string[][] = [];
  let room = 0;
  for (const document of documents) {
    if (document.length > room) {
      batches.push([]);
      room = batchBytes;
    }
    batches.at(-1)?.push(document);
    room -= document.length;
  }
  return batches;
}

async function refuseInexact({ BSON }: typeof driver, name: string, documents: Documents): Promise<void> {
  for (const batch of batchesOf([...documents])) {
    if (!batch.every((document) => survivesDecoding(BSON, bytesOf(document))))
      throw new Error(`${name} has a document that the driver can't write back exactly`);
    // A large collection takes seconds, and the proxies run in this thread.
    await nextTurn();
  }
}

async function putBack({ BSON }: typeof driver, { collection, surplus, missing }: Difference): Promise<void> {
  const decode = (document: string): Map<string, unknown> => decoded(BSON, bytesOf(document));
  for (const batch of batchesOf(surplus)) {
    const ids = batch.map((document) => decode(document).get('_id') as driver.ObjectId);
    await collection.deleteMany({ _id: { $in: ids } }, { maxTimeMS });
  }
  // The driver doesn't look into a Map. So it would add another `_id`, and its own batches would be too large.
  const options = { maxTimeMS, bypassDocumentValidation: true, forceServerObjectId: true };
  for (const batch of batchesOf(missing)) await collection.insertMany(batch.map(decode), options);
}

export async function saveMongodb({ pool, prefix, isIgnored }: StorePlace): Promise<Saved> {
  const opened = await pool();
  const client = opened.client as driver.MongoClient;
  const library = opened.library as typeof driver;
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
  const definitions = new Map<string, string>();
  const copies = new Map<string, Documents>();
  for (const { name, collection } of saved) {
    definitions.set(name, await definitionOf(name, collection));
    const documents = await documentsOf(collection);
    await refuseInexact(library, name, documents);
    copies.set(name, documents);
  }

  /** A collection that is new differs by all its documents. */
  async function differencesOf(wanted: ReadonlyMap<string, driver.Collection>): Promise<readonly Difference[]> {
    const now = await stampsOf([...wanted.values()]);
    const differences: Difference[] = [];
    for (const [at, [name, collection]] of [...wanted].entries()) {
      if (now[at] !== undefined && now[at] === stamps.get(name)) continue;
      const was = copies.get(name) ?? new Set();
      const is = await documentsOf(collection);
      const surplus = [...is].filter((document) => !was.has(document));
      const missing = [...was].filter((document) => !is.has(document));
      if (surplus.length + missing.length === 0) stamps.set(name, now[at]);
      else differences.push({ name, collection, surplus, missing });
    }
    return differences;
  }

  return {
    async restore(isKept) {
      await refuseIfWatched(client);
      const wanted = new Map<string, driver.Collection>();
      for (const [name, { collection }] of await collectionsOf(client, prefix))
        if (!isKept(name) && !leftAlone.has(name)) wanted.set(name, collection);
      const now = new Map<string, string>();
      for (const [name, collection] of wanted) now.set(name, await definitionOf(name, collection));
      for (const [name, definition] of definitions)
        if (!isKept(name) && now.get(name) !== definition) throw new Error(`${name} has been altered or dropped`);
      for (let attempt = 0; ; attempt += 1) {
        const differences = await differencesOf(wanted);
        if (differences[0] === undefined) return;
        if (attempt === attemptsMax) throw new Error(`${differences[0].name} still differs from its copy`);
        for (const difference of differences) await putBack(library, difference);
      }
    },
    discard: async () => undefined,
  };
}
