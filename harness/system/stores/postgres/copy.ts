/** The harness's copy of one table, page by page. It has the old values, which the log doesn't. */
import { type Page, PagedRows, type RowFormat } from '../pages.ts';
import { type Column, lastKeyText, pathOf, type Query, rowsOf, selectedOf, shapeOf } from '../sql.ts';
import type { Table } from '../state.ts';
import { dialect } from './dialect.ts';

export interface Relation {
  readonly name: string;
  /** `oid`: of the table. `type`: the oid of the type, or of a domain's base type. */
  readonly columns: readonly (Column & { readonly oid: number; readonly type: number })[];
  /** Its own, and those of its partitions. Their pages with the same number count as one. */
  readonly files: readonly number[];
  readonly oids: readonly number[];
  /** `unlogged`: the log doesn't tell of it. `other`: it has no pages of the usual kind, as a foreign table. */
  readonly storage: 'logged' | 'unlogged' | 'other';
  /** Policies of row-level security apply to the harness's user. */
  readonly is_filtered: boolean;
  /** Before version 14, PostgreSQL scans the whole table for a range of places. */
  readonly has_ranges: boolean;
}

export interface Copy {
  readonly relation: Relation;
  /** For each page, the sum of `rowHash`. */
  readonly sums: readonly (number | undefined)[];
  /** Absent: it is too large, so only the sums are kept. */
  readonly table?: Table & { readonly rows: PagedRows };
  readonly bytes: number;
}

export type ParserOf = (type: number) => (text: string) => unknown;

/**
 * Each version of a row has its own place and transaction, so the content need not be read. Not by `hashtid`, which
 * PostgreSQL 11 lacks.
 */
const rowHash = "hashtext(encode(tidsend(ctid) || xidsend(xmin), 'hex'))";
const fetchedPages = 100;

export const sourceOf = ({ columns }: Relation): string => pathOf(dialect, columns[0] as Column);

export const totalQuery = (source: string, place: number): string =>
  `select ${place} as place, coalesce(sum(${rowHash}), 0)::float8 as total from ${source}`;

export const totalOf = ({ sums }: Copy): number => sums.reduce<number>((total, sum = 0) => total + sum, 0);

/** Returns `page`, `total` and the further aggregates for each of these pages, or of all, that has rows. */
function pagesQuery(relation: Relation, pages: readonly number[] | undefined, ...aggregates: string[]): string {
  const list = ['count(*) as size', ...aggregates];
  const source = sourceOf(relation);
  if (relation.storage === 'other') return `select 0 as page, 0 as total, ${list} from ${source} having count(*) > 0`;
  const pageBytes = "current_setting('block_size')::int";
  const bytes = `(select max(pg_relation_size(id)) from unnest('{${relation.oids}}'::oid[]) as id)`;
  const numbers = pages ? `unnest('{${pages}}'::bigint[])` : `generate_series(0, ${bytes} / ${pageBytes} - 1)`;
  // Qualified, because the table may have a column with any name.
  const placeOf = (item: string): string => `format('(%s,%s)', pages.page, ${item})::tid`;
  const isOnPage = relation.has_ranges
    ? `ctid between ${placeOf('0')} and ${placeOf('65535')}`
    : `ctid = any(array(select ${placeOf('item')} from generate_series(1, ${pageBytes} / 28) as item))`;
  return `select pages.page, found.* from ${numbers} as pages (page),
    lateral (select sum(${rowHash})::float8 as total, ${list} from ${source} as source where ${isOnPage}) as found
    where found.size > 0`;
}

/** Of these pages, or of all. */
export async function sumsOf(query: Query, relation: Relation, pages?: readonly number[]): Promise<Copy['sums']> {
  const sums: number[] = [];
  for (const { page, total } of await query(pagesQuery(relation, pages))) sums[Number(page)] = Number(total);
  return sums;
}

/** The server joins the rows of a page, so the client has nothing to do for each. Fills in `sums`. */
async function* readPages(
  query: Query,
  relation: Relation,
  sums: (number | undefined)[],
  pages?: readonly number[],
): AsyncIterable<Page> {
  const content = `array_to_json(array_agg(row(${selectedOf(dialect, relation.columns)})::text))::text as content`;
  for (let start = `declare copied no scroll cursor for ${pagesQuery(relation, pages, content)}; `; ; start = '') {
    const found = await query(`${start}fetch ${fetchedPages} from copied`);
    for (const { page, total, size, content } of found) {
      sums[Number(page)] = Number(total);
      yield { number: Number(page), size: Number(size), content: String(content) };
    }
    if (found.length < fetchedPages) return;
  }
}

export async function copyOf(query: Query, relation: Relation, parserOf: ParserOf, bytes: number): Promise<Copy> {
  const sums: number[] = [];
  const rows = await PagedRows.of(formatOf(relation, parserOf), readPages(query, relation, sums));
  return { relation, sums, bytes, table: { ...shapeOf(relation.name, relation.columns), rows } };
}

/** With these pages as they are now. */
export async function refreshed(query: Query, copy: Required<Copy>, pages: readonly number[]): Promise<Copy> {
  const sums = copy.sums.slice();
  for (const page of pages) sums[page] = undefined;
  const found: Page[] = [];
  for await (const page of readPages(query, copy.relation, sums, pages)) found.push(page);
  return { ...copy, sums, table: { ...copy.table, rows: copy.table.rows.with(pages, found) } };
}

function formatOf({ columns }: Relation, parserOf: ParserOf): RowFormat {
  const parsers = columns.map(({ type, meaning }) => (meaning === 'other' ? parserOf(type) : String));
  const valuesOf = (text: string): readonly unknown[] =>
    fieldsOf(text).map((field, at) => (field === null ? null : (parsers[at] ?? String)(field)));
  return {
    rowsOf: (texts) => rowsOf(columns, texts.map(valuesOf)),
    hintOf(key) {
      const last = lastKeyText(key) ?? '';
      // A field with other characters may be quoted.
      return /^[\w-]+$/.test(last) ? `,${last})` : (last.match(/[\w -]+/)?.[0] ?? '');
    },
  };
}

/** Of the text of a record, such as `(1,,"a ""b""")`. An empty field is null. */
function fieldsOf(record: string): readonly (string | null)[] {
  const fields: (string | null)[] = [];
  for (let at = 1; at < record.length;) {
    // Quotes within a field are doubled, so a comma after an even number of them ends it.
    let end = at;
    while (record[end] === '"') end = record.indexOf('"', end + 1) + 1;
    if (end > at) fields.push(record.slice(at + 1, end - 1).replace(/(["\\])\1/g, '$1'));
    else {
      const comma = record.indexOf(',', at);
      end = comma === -1 ? record.length - 1 : comma;
      fields.push(end === at ? null : record.slice(at, end));
    }
    at = end + 1;
  }
  return fields;
}
