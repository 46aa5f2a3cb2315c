/**
 * Reads one database of PostgreSQL. The first look copies its tables. Later ones read only the pages that the log
 * names, or, when in doubt, those whose checksums differ.
 */
import type pg from 'pg';
import type { OtherLogin, StorePlace } from '../kind.ts';
import { ageingOf, inBatches, type Query, queryOf } from '../sql.ts';
import { rowsMax, type Snapshot, type StoreReader, tooLarge } from '../state.ts';
import { type Catalog, catalogOf } from './catalog.ts';
import {
  type Copy,
  copyOf,
  type ParserOf,
  type Relation,
  refreshed,
  sourceOf,
  sumsOf,
  totalOf,
  totalQuery,
} from './copy.ts';
import { dialect } from './dialect.ts';
import { savePostgres } from './save.ts';
import { inSnapshot } from './snapshot.ts';
import { canReadLog, followLog, type LogPosition } from './wal.ts';

const megabyte = 2 ** 20;
/** Small tables are always copied, and larger ones until the database has so much. */
const [smallBytes, copiedBytesMax] = [8 * megabyte, 512 * megabyte];
/** Beyond that, even checksums take too long. */
const summedBytesMax = 2048 * megabyte;
const notCopied = `it has changed, and large tables are compared only up to ${copiedBytesMax / megabyte} MB in all`;
const filtered =
  "row-level security may hide its rows from the harness's user, who is no superuser and lacks BYPASSRLS";
const summedBytesPerMs = megabyte / 2;
/** The server writes a commit to the files within three times `wal_writer_delay`. */
const patienceMsMax = 600;

/** What a look has found. It is replaced as a whole, so a look that fails or overlaps another spoils nothing. */
interface Seen {
  readonly position: LogPosition | undefined;
  readonly catalog: Catalog | undefined;
  readonly copies: ReadonlyMap<string, Copy>;
  /** By name. A table stays unread, or all its rows would look new. */
  readonly unread: ReadonlyMap<string, Snapshot['unread'][number]>;
}

interface Look extends Pick<StorePlace, 'prefix' | 'isIgnored'> {
  readonly query: Query;
  readonly parserOf: ParserOf;
  readonly hasLog: boolean;
}

export function postgresReader(place: StorePlace, login: OtherLogin & { readonly database: string }): StoreReader {
  let hasLog: boolean | undefined;
  let seen: Seen = { position: undefined, catalog: undefined, copies: new Map(), unread: new Map() };
  const columnsOf = (table: string): Relation['columns'] => seen.copies.get(table)?.relation.columns ?? [];
  return {
    ...ageingOf(queryOf(place, login), dialect, columnsOf),
    save: () => savePostgres(place, login.database),
    async read() {
      const earlier = seen;
      const pool = (await place.pool(login)).client as pg.Pool;
      const now = await inSnapshot(pool, async (query, parserOf) => {
        hasLog ??= (await query(canReadLog))[0]?.['can'] === true;
        return lookAgain({ ...place, query, parserOf, hasLog }, earlier);
      });
      seen = now;
      return {
        tables: [...now.copies.values()].flatMap(({ table }) => table ?? []),
        unread: [...now.unread.values()],
      };
    },
  };
}

async function lookAgain(look: Look, earlier: Seen): Promise<Seen> {
  const { query } = look;
  // To wait for the log pays only while checksums would take longer.
  const patienceMs = Math.min(patienceMsMax, bytesOf([...earlier.copies.values()]) / summedBytesPerMs);
  const { position, writes } = look.hasLog ? await followLog(query, earlier.position, patienceMs) : {};
  const { catalog: old } = earlier;
  const isCatalogSame = old !== undefined && writes?.every(({ file }) => !old.files.includes(file)) === true;
  const catalog = isCatalogSame ? old : await catalogOf(query, look, old);
  const [copies, unread] = [new Map<string, Copy>(), new Map(earlier.unread)];
  for (const { name, is_filtered } of catalog.relations) if (is_filtered) unread.set(name, { name, reason: filtered });
  const relations = new Set(catalog.relations);
  const known = [...earlier.copies.values()].filter(({ relation }) => relations.has(relation));
  for (const [copy, pages] of await changedPages(query, known, writes)) {
    const now = pages.length === 0 ? copy : await updated(look, copy, pages);
    if (now !== undefined) copies.set(copy.relation.name, now);
  }
  for (const [name, { table }] of earlier.copies)
    if (table === undefined && !copies.has(name)) unread.set(name, tooLarge(name, notCopied));
  for (const relation of catalog.relations.filter(({ name }) => !copies.has(name) && !unread.has(name))) {
    const { name } = relation;
    const copy = await firstCopy(look, relation, [...copies.values()]);
    if (typeof copy === 'string') unread.set(name, tooLarge(name, copy));
    else if (copy.table === undefined && old !== undefined) unread.set(name, tooLarge(name, notCopied));
    else copies.set(name, copy);
  }
  return { position, catalog, copies, unread };
}

/** `undefined`: it has changed, and only its checksums were kept. */
async function updated({ query, parserOf }: Look, copy: Copy, pages: readonly number[]): Promise<Copy | undefined> {
  const { relation, table, sums } = copy;
  const areMost = pages.length > Math.max(10, sums.length / 2);
  if (table !== undefined)
    return areMost ? copyOf(query, relation, parserOf, copy.bytes) : refreshed(query, { ...copy, table }, pages);
  // The log also names pages on which a row was only locked, or written in vain.
  const now = await sumsOf(query, relation, pages);
  return pages.every((page) => now[page] === sums[page]) ? copy : undefined;
}

const bytesOf = (copies: readonly Copy[]): number => copies.reduce((sum, { bytes }) => sum + bytes, 0);

/** Without the tables that have no pages, which must be copied anew. */
async function changedPages(
  query: Query,
  copies: readonly Copy[],
  writes: LogPosition['writes'] | undefined,
): Promise<ReadonlyMap<Copy, readonly number[]>> {
  const byFile = Map.groupBy(writes ?? [], ({ file }) => file);
  const changed = new Map<Copy, readonly number[]>();
  const doubted: Copy[] = [];
  for (const copy of copies) {
    const { storage, files } = copy.relation;
    if (storage === 'logged' && writes !== undefined)
      changed.set(copy, [...new Set(files.flatMap((file) => byFile.get(file) ?? []).map(({ page }) => page))]);
    else if (storage !== 'other') doubted.push(copy);
  }
  for (const batch of inBatches(doubted.map(({ relation }, at) => totalQuery(sourceOf(relation), at)))) {
    for (const { place, total } of await query(batch)) {
      const copy = doubted[Number(place)] as Copy;
      const sums = total === totalOf(copy) ? copy.sums : await sumsOf(query, copy.relation);
      const pages = Array.from({ length: Math.max(sums.length, copy.sums.length) }, (_, page) => page);
      changed.set(
        copy,
        pages.filter((page) => sums[page] !== copy.sums[page]),
      );
    }
  }
  return changed;
}

/** Or why there can be none. */
async function firstCopy(
  { query, parserOf }: Look,
  relation: Relation,
  others: readonly Copy[],
): Promise<Copy | string> {
  if (relation.storage === 'other') {
    const beyond = await query(`select from ${sourceOf(relation)} offset ${rowsMax} limit 1`);
    return beyond.length > 0 ? `it has more than ${rowsMax} rows` : copyOf(query, relation, parserOf, 0);
  }
  const [size] = await query(`select sum(pg_table_size(id)) as bytes from unnest('{${relation.oids}}'::oid[]) as id`);
  const bytes = Number(size?.['bytes']);
  if (bytes <= smallBytes || bytes + bytesOf(others.filter(({ table }) => table)) <= copiedBytesMax)
    return copyOf(query, relation, parserOf, bytes);
  if (bytes > summedBytesMax) return `it has more than ${summedBytesMax / megabyte} MB`;
  return { relation, bytes, sums: await sumsOf(query, relation) };
}
