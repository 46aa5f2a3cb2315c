/**
 * The databases of SQLite that services keep, as stores: `shop.db` has the table `shop/orders`. The harness takes no
 * locks there, and so never writes: nothing is aged or restored.
 */
import path from 'node:path';
import type { SqliteFile } from '../../../../core/contracts/sqlite-files.ts';
import { within } from '../../../../core/util/deadline.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { tableOfVolume } from '../files.ts';
import { allRows, recentRows } from '../pages.ts';
import { type Snapshot, type SqliteState, type StoreReader, type Table, unreadable } from '../state.ts';
import { isTypedTime } from '../times.ts';
import { type DatabaseOptions, SqliteDatabase } from './database.ts';

interface SqliteOptions extends DatabaseOptions {
  roleOf(node: string): string;
  /** The system has other stores, which can be restored. */
  readonly hasServers: boolean;
}

interface SqliteReader extends StoreReader, SqliteState {
  tablesOf(role: string): readonly string[];
}

const readMs = 60_000;
/** The user's test command writes these. */
const ofTestTools = /\/\.(?:coverage|testmondata|\w+_cache\/|nx\/)/;

/** Each customer may have a file, so a word that looks like an id is masked. */
const nameOf = ({ id }: SqliteFile): string =>
  path.posix
    .parse(id)
    .name.replace(/[\da-f-]{36}|[a-z\d]*\d[a-z\d]*/gi, (word) => (/^[a-z]+\d$/i.test(word) ? word : '*'))
    .replace(/\s/g, '_');

export function sqliteReader(find: () => Promise<readonly SqliteFile[]>, options: SqliteOptions): SqliteReader {
  const { roleOf, isIgnored, hasServers } = options;
  const databases = new Map<string, SqliteDatabase>();
  const used = (): readonly SqliteDatabase[] => [...databases.values()].filter(({ isUsed }) => isUsed);
  const tablesIn = ({ tables }: SqliteDatabase): readonly Table[] => tables;
  const isLeftOut = (file: SqliteFile): boolean =>
    ofTestTools.test(file.id) ||
    isIgnored(nameOf(file)) ||
    (file.volume !== undefined && isIgnored(tableOfVolume(file.volume, roleOf)));
  let isSearchDue = true;
  let fruitfulSearches = 0;
  let reading: Promise<unknown> = Promise.resolve();

  async function search(): Promise<void> {
    const { size } = databases;
    for (const file of (await find()).filter((one) => !isLeftOut(one))) {
      const database = databases.get(file.id) ?? new SqliteDatabase(nameOf(file), file, options);
      database.file = { ...file, nodes: [...new Set([...database.file.nodes, ...file.nodes])] };
      databases.set(file.id, database);
    }
    if (databases.size > size) fruitfulSearches += 1;
    // A search may take a second. It comes with every read only where customers keep making databases.
    isSearchDue = fruitfulSearches > 2;
  }

  async function read(): Promise<Snapshot> {
    if (isSearchDue) await search();
    const all = await Promise.all(
      [...databases.values()].map(async (database, at, others) => {
        const { tables, unread } = await database.read(
          others.some((one) => one !== database && one.name === database.name),
        );
        const isNamesake = others.findIndex(({ name }) => name === database.name) < at;
        return { tables: isNamesake ? tables.map((table) => withOwnKeys(table, at)) : tables, unread };
      }),
    );
    return { tables: all.flatMap(({ tables }) => tables), unread: all.flatMap(({ unread }) => unread) };
  }

  async function refuseRestore(): Promise<void> {
    const [first] = hasServers ? used() : databases.values();
    if (first !== undefined) throw new Error(`${first.name} is a file of SQLite, which the harness only reads`);
  }

  return {
    read() {
      // One after another, or an older copy could replace a newer one.
      const mine = reading
        .then(() => within(readMs, read()))
        .catch((error) => unreadable('SQLite', messageOf(error)).read());
      reading = mine;
      return mine;
    },
    age: () => Promise.resolve(0),
    save: () => refuseRestore().then(() => ({ restore: refuseRestore, discard: () => Promise.resolve() })),
    notCompared: () =>
      used()
        .flatMap(({ content }) => content?.virtual ?? [])
        .map((name) => ({ name, why: 'it is a virtual table' })),
    searchAgain() {
      isSearchDue = true;
    },
    names: () => [...new Set(used().flatMap(({ name, content }) => (content === undefined ? [] : name)))],
    isShared: () => used().some(({ file }) => file.isShared),
    version: () => used().reduce((sum, { version }) => sum + version, 0),
    tablesWithTimes: () => [
      ...new Set(
        used()
          .flatMap(tablesIn)
          .filter(hasTimes)
          .map(({ name }) => name),
      ),
    ],
    tablesOf: (role) =>
      used()
        .filter(({ file }) => file.nodes.map(roleOf).includes(role))
        .flatMap(tablesIn)
        .map(({ name }) => name),
  };
}

/** Files of one name, as those of replicas, share their tables. */
const withOwnKeys = (table: Table, place: number): Table => ({
  ...table,
  rows: new Map([...allRows(table)].map(([key, row]) => [`${key} in ${place}`, row])),
});

const hasTimes = (table: Table): boolean =>
  recentRows(table)
    .values()
    .some((row) => Object.values(row).some(isTypedTime));
