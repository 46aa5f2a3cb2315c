/**
 * The harness's copy of one table, page by page. It has the old values, which the log doesn't. Rows stay text until
 * they differ, so a million of them take little memory, and two looks share all pages that have not changed.
 */
import { type Column, pathOf, type Query, rowsOf, selectedOf, shapeOf } from '../sql.ts';
import { type Pages, rowSeparator, type Table } from '../state.ts';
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
}

export interface Copy {
  readonly relation: Relation;
  /** For each page, the sum of `rowHash`. */
  readonly sums: readonly (number | undefined)[];
  /** Absent: it is too large, so only the sums are kept. */
  readonly table?: Table & { readonly pages: Pages };
  readonly bytes: number;
}

export type ParserOf = (type: number) => (text: string) => unknown;

/**
 * Each version of a row has its own place and transaction, so the content need not be read. Not by `hashtid`, which
 * PostgreSQL 11 lacks.
 */
const rowHash = "hashtext(encode(tidsend(ctid) || xidsend(xmin), 'hex'))";
const fetchedRows = 20_000;

export const sourceOf = ({ columns }: Relation): string => pathOf(dialect, columns[0] as Column);

export const totalQuery = (source: string, place: number): string =>
  `select ${place} as place, coalesce(sum(${rowHash}), 0)::float8 as total from ${source}`;

export const totalOf = ({ sums }: Copy): number => sums.reduce<number>((total, sum = 0) => total + sum, 0);

/** By all places that they can have, because PostgreSQL 13 would scan the whole table for a range. */
const within = (pages: readonly number[] | undefined): string =>
  pages === undefined
    ? ''
    : `where ctid = any(array(select format('(%s,%s)', page, item)::tid from unnest('{${pages}}'::bigint[]) as page,
        generate_series(1, current_setting('block_size')::int / 28) as item))`;

/** Of these pages, or of all. */
export async function sumsOf(query: Query, relation: Relation, pages?: readonly number[]): Promise<Copy['sums']> {
  const sums: number[] = [];
  const list = `(ctid::text::point)[0] as page, sum(${rowHash})::float8 as total`;
  for (const { page, total } of await query(`select ${list} from ${sourceOf(relation)} ${within(pages)} group by 1`))
    sums[Number(page)] = Number(total);
  return sums;
}

export function emptyCopy(relation: Relation, parserOf: ParserOf, bytes: number): Required<Copy> {
  const parsers = relation.columns.map(({ type, meaning }) => (meaning === 'other' ? parserOf(type) : String));
  const valuesOf = (text: string): readonly unknown[] =>
    fieldsOf(text).map((field, at) => (field === null ? null : (parsers[at] ?? String)(field)));
  const pages: Pages = { texts: [], rowsOf: (texts) => rowsOf(relation.columns, texts.map(valuesOf)) };
  return { relation, sums: [], table: tableOf(relation, pages), bytes };
}

/** With these pages, or all, as they are now. */
export async function refreshed(query: Query, copy: Required<Copy>, pages?: readonly number[]): Promise<Copy> {
  const { relation, table } = copy;
  const [texts, sums] = pages === undefined ? [[], []] : [table.pages.texts.slice(), copy.sums.slice()];
  for (const page of pages ?? []) [texts[page], sums[page]] = [undefined, undefined];
  const [place, hash] = relation.storage === 'other' ? ["'(0,0)'", '0'] : ['ctid', rowHash];
  const list = `${place} as place, ${hash} as hash, row(${selectedOf(dialect, relation.columns)})::text as content`;
  const select = `select ${list} from ${sourceOf(relation)} ${within(pages)}`;
  for await (const rows of batchesOf(query, select, pages === undefined)) {
    const contents = new Map<number, unknown[]>();
    for (const row of rows) {
      const page = Number.parseInt(String(row['place']).slice(1), 10);
      if (!contents.has(page)) contents.set(page, texts[page] === undefined ? [] : [texts[page]]);
      contents.get(page)?.push(row['content']);
      sums[page] = (sums[page] ?? 0) + Number(row['hash']);
    }
    for (const [page, content] of contents) texts[page] = content.join(rowSeparator);
  }
  return { ...copy, sums, table: tableOf(relation, { ...table.pages, texts }) };
}

async function* batchesOf(query: Query, select: string, mayBeMany: boolean): AsyncIterable<Awaited<ReturnType<Query>>> {
  if (!mayBeMany) return yield await query(select);
  for (let start = `declare copied no scroll cursor for ${select}; `; ; start = '') {
    const rows = await query(`${start}fetch ${fetchedRows} from copied`);
    yield rows;
    if (rows.length < fetchedRows) return;
  }
}

function tableOf({ name, columns }: Relation, pages: Pages): Table & { readonly pages: Pages } {
  let rows: Table['rows'] | undefined;
  return {
    ...shapeOf(name, columns),
    pages,
    get rows() {
      rows ??= pages.rowsOf(pages.texts.flatMap((text) => text?.split(rowSeparator) ?? []));
      return rows;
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
