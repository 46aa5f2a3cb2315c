/** Reads and ages all collections of MongoDB. */
import type { Collection, MongoClient } from 'mongodb';
import { anyTime, type Row, rowsMax, type Snapshot, type StoreReader, type Table } from '../state.ts';

const hourMs = 3_600_000;

function plain(this: Record<string, unknown>, key: string, value: unknown): unknown {
  return this[key] instanceof Date ? anyTime : value;
}

export function documentReader(
  connect: () => Promise<MongoClient>,
  prefix: string,
  isIgnored: (name: string) => boolean,
): StoreReader {
  const latest = new Map<string, { readonly collection: Collection; readonly documents: ReadonlyMap<string, Row> }>();
  return {
    async read() {
      const client = await connect();
      const [tables, unread]: [Table[], Snapshot['unread'][number][]] = [[], []];
      for (const { name: database } of (await client.db().admin().listDatabases({ nameOnly: true })).databases) {
        if (['admin', 'config', 'local'].includes(database)) continue;
        for await (const listed of client.db(database).listCollections({ type: { $ne: 'view' } }, { nameOnly: true })) {
          const name = `${prefix}${database}.${listed.name}`.replace(/\s/g, '_');
          if (isIgnored(name) || listed.name.startsWith('system.')) continue;
          const collection = client.db(database).collection(listed.name);
          const found = await collection
            .find()
            .limit(rowsMax + 1)
            .toArray();
          const documents = new Map(found.map((document) => [JSON.stringify(document._id), document]));
          latest.set(name, { collection, documents });
          if (found.length > rowsMax) unread.push({ name, reason: `it has more than ${rowsMax} documents` });
          else tables.push({ name, kind: 'rows', rows: new Map(JSON.parse(JSON.stringify([...documents], plain))) });
        }
      }
      return { tables, unread };
    },
    async age(rows) {
      let aged = 0;
      for (const { table, key } of rows) {
        const { collection, documents } = latest.get(table) ?? {};
        const document = documents?.get(key) ?? {};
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
