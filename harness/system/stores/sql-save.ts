/**
 * Saves the tables of an SQL server in temporary tables, which no other connection sees and which end with this one. A
 * restore finds changed tables by their stamps, and deletes and inserts only the rows whose hashes differ.
 */
import { attemptsMax, savedRowsMax, tablesToSave } from './save.ts';
import { inBatches, type Query } from './sql.ts';
import type { Row, Saved } from './state.ts';

export interface SavedTable {
  /** In a snapshot. Partitions share it. */
  readonly name: string;
  /** As it follows FROM. */
  readonly source: string;
  /** Those that can be written, quoted and with commas. */
  readonly columns: string;
  /** An expression: the hash of a row's content, in hexadecimal. */
  readonly hash: string;
  /** A text that differs after a change of its columns, constraints or unique indexes. */
  readonly definition: string;
  readonly isLinked: unknown;
}

/** Runs in the transaction of a restore, after the tables. If it rejects, the transaction is rolled back. */
export type RestoreStep = () => Promise<void>;

/** One connection, for which foreign keys neither check nor cascade. */
export interface SavingSession<Table extends SavedTable> {
  readonly query: Query;
  /** Begins a transaction. Rejects with the reason if writes are forbidden, or would be passed on to a reader. */
  begin(): Promise<void>;
  tables(): Promise<readonly Table[]>;
  /** A SELECT of one row with `place`, whose other columns differ whenever the table does. */
  stampQuery(table: Table, place: number): string;
  /** Resolves with the source of each copy. It has the column `hash`. */
  copy(tables: readonly Table[]): Promise<readonly string[]>;
  /** Saves what the server keeps outside its tables. */
  saveRest?(): Promise<readonly RestoreStep[]>;
  /** An INSERT of all rows of the copy, to which a WHERE can be added. */
  insertQuery(table: Table, copy: string): string;
  /** Would an INSERT or a DELETE fire a trigger? */
  isWatched(table: Table): Promise<boolean>;
  /** May the same transaction succeed a moment later? */
  isConflict(error: unknown): boolean;
  close(): void;
}

interface Copy {
  readonly source: string;
  /** Read when the table first changes. */
  hashes?: readonly string[];
}

class Overwritten extends Error {}

export async function saveTables<Table extends SavedTable>(
  session: SavingSession<Table>,
  isIgnored: (name: string) => boolean,
): Promise<Saved> {
  const { query } = session;
  const { saved, copies, steps, stamps, leftAlone } = await inTransaction(session, async () => {
    const all = await session.tables();
    const sizes = await askEach(query, all, sizeQuery);
    const sized = all.map((table, at) => ({ ...table, size: Number(sizes[at]?.['size']) }));
    const saved = tablesToSave(sized, isIgnored);
    const filled = saved.filter(({ size }) => size > 0);
    const sources = await session.copy(filled);
    return {
      saved,
      copies: new Map<string, Copy>(filled.map(({ source }, at) => [source, { source: sources[at] as string }])),
      steps: (await session.saveRest?.()) ?? [],
      stamps: await stampsOf(session, saved),
      leftAlone: new Set(sized.filter((table) => !saved.includes(table)).map(({ source }) => source)),
    };
  }).catch((error) => {
    session.close();
    throw error;
  });

  /** Resolves with the new stamps of the tables that had changed. A table that is new is emptied. */
  async function restoreChanged(isKept: (name: string) => boolean): Promise<ReadonlyMap<string, string>> {
    const tables = (await session.tables()).filter(({ name, source }) => !isKept(name) && !leftAlone.has(source));
    const definitions = new Map(tables.map(({ source, definition }) => [source, definition]));
    for (const { name, source, definition } of saved)
      if (!isKept(name) && definitions.get(source) !== definition)
        throw new Error(`${name} has been altered or dropped`);
    const now = await stampsOf(session, tables);
    const changed = tables.filter(({ source }) => now.get(source) !== stamps.get(source));
    // All refusals come before the first write, because a rollback doesn't undo one to MyISAM.
    const differing = new Map<Table, readonly string[]>();
    for (const table of changed) {
      const hashes = await differingHashes(query, table, copies.get(table.source));
      if (hashes.length === 0) continue;
      if (await session.isWatched(table))
        throw new Error(`${table.name} has changed, and has a trigger that can't be turned off`);
      differing.set(table, hashes);
    }
    for (const [table, hashes] of differing) await putBack(session, table, hashes, copies.get(table.source));
    for (const step of steps) await step();
    // Before the check, so that no stamp includes a write that the check has not seen.
    const restored = await stampsOf(session, changed);
    for (const table of changed)
      if ((await differingHashes(query, table, copies.get(table.source))).length > 0)
        throw new Overwritten(`${table.name} still differs from its copy`);
    return restored;
  }

  return {
    async restore(isKept) {
      for (const [source, stamp] of await inTransaction(session, () => restoreChanged(isKept)))
        stamps.set(source, stamp);
    },
    discard: async () => session.close(),
  };
}

async function inTransaction<T>(session: SavingSession<SavedTable>, work: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await session.begin();
      const result = await work();
      await session.query('commit');
      return result;
    } catch (error) {
      await session.query('rollback').catch(() => undefined);
      if (attempt === attemptsMax || !(error instanceof Overwritten || session.isConflict(error))) throw error;
    }
  }
}

const sizeQuery = ({ source }: SavedTable, place: number): string =>
  `select ${place} as place, count(*) as size from (select 1 from ${source} limit ${savedRowsMax + 1}) as counted`;

async function askEach<Table>(
  query: Query,
  tables: readonly Table[],
  selectOf: (table: Table, place: number) => string,
): Promise<readonly Row[]> {
  const answers: Row[] = [];
  for (const batch of inBatches(tables.map(selectOf)))
    for (const { place, ...answer } of await query(batch)) answers[Number(place)] = answer;
  return answers;
}

/** By source. */
async function stampsOf<Table extends SavedTable>(
  { query, stampQuery }: SavingSession<Table>,
  tables: readonly Table[],
): Promise<Map<string, string>> {
  const answers = await askEach(query, tables, stampQuery);
  return new Map(tables.map(({ source }, at) => [source, Object.values(answers[at] ?? {}).join()]));
}

const hashesIn = async (
  query: Query,
  { source, hash }: Pick<SavedTable, 'source' | 'hash'>,
): Promise<readonly string[]> =>
  (await query(`select ${hash} as hash from ${source}`)).map((row) => String(row['hash']));

/** Counted, because a table without a key may have equal rows. Here, because GROUP BY takes MySQL ten times as long. */
async function differingHashes(query: Query, table: SavedTable, copy: Copy | undefined): Promise<readonly string[]> {
  const surplus = new Map<string, number>();
  if (copy !== undefined) copy.hashes ??= await hashesIn(query, { source: copy.source, hash: 'hash' });
  for (const hash of copy?.hashes ?? []) surplus.set(hash, (surplus.get(hash) ?? 0) - 1);
  for (const hash of await hashesIn(query, table)) surplus.set(hash, (surplus.get(hash) ?? 0) + 1);
  return [...surplus].flatMap(([hash, times]) => (times === 0 ? [] : `'${hash}'`));
}

async function putBack<Table extends SavedTable>(
  { query, insertQuery }: SavingSession<Table>,
  table: Table,
  hashes: readonly string[],
  copy: Copy | undefined,
): Promise<void> {
  await query(`delete from ${table.source} where ${table.hash} in (${hashes})`);
  if (copy !== undefined) await query(`${insertQuery(table, copy.source)} where copy.hash in (${hashes})`);
}
