/** Reads all databases of one server of PostgreSQL. Each look lists them anew, since services make and drop them. */
import type { StorePlace } from '../kind.ts';
import { type Saved, type Snapshot, type StoreReader, together } from '../state.ts';
import { postgresReader } from './reader.ts';
import { keptMs, Sessions } from './sessions.ts';

/** A server may have more databases than connections. Beyond so many, a look connects and leaves at once. */
const connectedMax = 8;

/** A limit of -2 marks a database whose DROP was interrupted. */
const databasesQuery = `select oid, datname, datname = current_database() as is_usual from pg_database
  where datallowconn and not datistemplate and datconnlimit <> -2 order by oid`;

interface Database {
  readonly name: string;
  readonly reader: StoreReader;
}

/** Of all databases, and for locks of any kind. */
const waiters = 'select from pg_locks where not granted limit 1';

export function databasesReader(store: StorePlace): StoreReader {
  const sessions = new Sessions(store);
  const { place, query } = sessions;
  // By oid and name, because a database that was dropped and made again shares nothing with the old one.
  let known = new Map<string, Database>();
  // What could not be read or aged stays a doubt after its database is gone.
  const unread = new Map<string, Snapshot['unread'][number]>();
  const unaged = new Set<string>();

  async function list(): Promise<readonly Database[]> {
    await sessions.giveWay();
    const listed = new Map<string, Database>();
    for (const { oid, datname, is_usual } of await query(databasesQuery)) {
      const name = String(datname);
      const id = `${oid} ${name}`;
      const prefix = `${place.prefix}${is_usual ? '' : `${name}.`}`;
      const login = { database: name, idleMs: listed.size < connectedMax ? keptMs : 0 };
      listed.set(id, known.get(id) ?? { name, reader: postgresReader({ ...place, prefix }, login) });
    }
    known = listed;
    return [...listed.values()];
  }

  async function madeOrDroppedSince(earlier: readonly Database[]): Promise<Database | undefined> {
    const now = await list();
    return [...earlier, ...now].find((one) => earlier.includes(one) !== now.includes(one));
  }

  async function read(): Promise<Snapshot> {
    const databases = await list();
    const snapshots: Snapshot[] = [];
    try {
      for (let at = 0; at < databases.length; at += connectedMax)
        snapshots.push(await readerOf(databases.slice(at, at + connectedMax)).read());
    } catch (error) {
      // A service may have dropped one of them during the look.
      if ((await madeOrDroppedSince(databases)) !== undefined) return read();
      throw error;
    }
    for (const entry of snapshots.flatMap((snapshot) => snapshot.unread)) unread.set(entry.name, entry);
    return { tables: snapshots.flatMap(({ tables }) => tables), unread: [...unread.values()], atMs: Date.now() };
  }

  async function save(): Promise<Saved> {
    const databases = await list();
    const [{ allowed } = {}] = await query("select current_setting('max_connections') as allowed");
    if (databases.length > Number(allowed) / 2)
      throw new Error(`the copies of its ${databases.length} databases would take most of its connections`);
    const { restore, discard } = await readerOf(databases).save();
    return {
      discard,
      async restore(isKept) {
        const other = await madeOrDroppedSince(databases);
        if (other !== undefined) throw new Error(`the database ${other.name} has been made or dropped since the copy`);
        await restore(isKept);
      },
    };
  }

  return {
    read,
    save,
    async age(rows) {
      const reader = readerOf([...known.values()]);
      const count = await reader.age(rows);
      for (const table of reader.unaged()) unaged.add(table);
      return count;
    },
    unaged: () => [...unaged],
    hasWaiter: async () => (await query(waiters)).length > 0,
  };
}

const readerOf = (databases: readonly Database[]): Required<StoreReader> =>
  together(databases.map(({ reader }) => reader));
