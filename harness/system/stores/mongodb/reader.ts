/** Reads and ages all collections of MongoDB. */
import type { Collection, MongoClient } from 'mongodb';
import { type Cell, type Row, rowsMax, type StoreReader, type Table } from '../state.ts';
import { stampedRowsMax, tableCache } from '../table-cache.ts';
import { hourMs, isTypedTime, typedTime, withoutType } from '../times.ts';
import { openStamps } from './stamps.ts';

/** To read so few takes no longer than to ask whether they have changed. */
const fewDocuments = 200;

function plain(this: Record<string, unknown>, key: string, value: unknown): unknown {
  return this[key] instanceof Date ? typedTime(String(value)) : value;
}

/** `isPlain`: no time series, whose documents lie in another collection. */
type Listed = ReadonlyMap<string, { readonly collection: Collection; readonly isPlain: boolean }>;

export async function collectionsOf(client: MongoClient, prefix: string): Promise<Listed> {
  const found = new Map();
  for (const { name: database } of (await client.db().admin().listDatabases({ nameOnly: true })).databases) {
    // Not `admin`: a service whose URL names it for the login keeps its data there too.
    if (['config', 'local'].includes(database)) continue;
    const db = client.db(database);
    for await (const { name, type } of db.listCollections({ type: { $ne: 'view' } }, { nameOnly: true }))
      if (!name.startsWith('system.'))
        found.set(`${prefix}${database}.${name}`.replace(/\s/g, '_'), {
          collection: db.collection(name),
          isPlain: type === 'collection',
        });
  }
  return found;
}

async function replaceCell(collection: Collection, id: unknown, { column, from, to }: Cell): Promise<number> {
  const stored = (value: Cell['to']): unknown => (isTypedTime(value) ? new Date(withoutType(value)) : value);
  // A sum keeps the type of a 64-bit integer, which a typed client may insist on.
  const update = typeof to === 'number' ? { $inc: { [column]: to - Number(from) } } : undefined;
  const filter = { _id: id as never, [column]: stored(from) };
  return (await collection.updateOne(filter, update ?? { $set: { [column]: stored(to) } })).modifiedCount;
}

export async function documentReader(
  client: MongoClient,
  prefix: string,
  isIgnored: (name: string) => boolean,
): Promise<StoreReader> {
  const latest = new Map<string, { readonly collection: Collection; readonly documents: ReadonlyMap<string, Row> }>();
  const [look, stampsOf] = [tableCache(), await openStamps(client)];
  async function read(name: string, collection: Collection): Promise<Table | undefined> {
    const found = await collection
      .find()
      .limit(rowsMax + 1)
      .toArray();
    if (found.length > rowsMax) return undefined;
    const documents = new Map(found.map((document) => [JSON.stringify(document._id), document]));
    latest.set(name, { collection, documents });
    return { name, kind: 'rows', rows: new Map(JSON.parse(JSON.stringify([...documents], plain))) };
  }
  return {
    async read() {
      const listed = await collectionsOf(client, prefix);
      const collectionOf = (name: string): Collection => listed.get(name)?.collection as Collection;
      const sizeOf = async (name: string): Promise<number> =>
        listed.get(name)?.isPlain
          ? (latest.get(name)?.documents.size ?? collectionOf(name).estimatedDocumentCount())
          : 0;
      return look({
        names: [...listed.keys()].filter((name) => !isIgnored(name)),
        read: (name) => read(name, collectionOf(name)),
        async stampsOf(names) {
          const sizes = await Promise.all(names.map(sizeOf));
          const large = names.filter(
            (_, at) => Number(sizes[at]) > fewDocuments && Number(sizes[at]) <= stampedRowsMax,
          );
          const stamps = await stampsOf(large.map(collectionOf));
          return new Map(large.map((name, at) => [name, stamps[at]]));
        },
      });
    },
    async age(rows) {
      let aged = 0;
      for (const { table, key, cell } of rows) {
        const { collection, documents } = latest.get(table) ?? {};
        const document = documents?.get(key) ?? {};
        if (cell !== undefined) {
          aged += collection === undefined ? 0 : await replaceCell(collection, document['_id'], cell);
          continue;
        }
        const dates = Object.keys(document).filter(
          (field) => document[field] instanceof Date && Math.abs(Number(document[field]) - Date.now()) < 15 * hourMs,
        );
        if (collection === undefined || dates.length === 0) continue;
        const $set = Object.fromEntries(dates.map((field) => [field, { $subtract: [`$${field}`, hourMs] }]));
        aged += await collection.updateOne({ _id: document['_id'] as never }, [{ $set }]).then(
          () => 1,
          () => 0,
        );
      }
      return aged;
    },
  };
}
