/**
 * The harness's copy of a large table. Its rows are divided into buckets by a hash of their keys, and only the buckets
 * whose checksums differ are read again.
 */
import { type Page, PagedRows } from '../pages.ts';
import { type Column, jsonFormatOf, pathOf, type Query, selectedOf, shapeOf } from '../sql.ts';
import { rowsMax, type Table } from '../state.ts';
import { crcOf, dialect } from './dialect.ts';

export interface Copy {
  readonly columns: readonly Column[];
  /** By bucket. They come from the same statement as its rows, so a row that changes and changes back is seen. */
  readonly sums: ReadonlyMap<number, number>;
  readonly table: Table & { readonly rows: PagedRows };
}

const buckets = 8192;

const sourceOf = (columns: readonly Column[]): string => pathOf(dialect, columns[0] as Column);

function bucketOf(columns: readonly Column[]): string {
  const keys = columns.filter(({ is_key }) => is_key).map(({ name }) => `crc32(${dialect.quoted(name)})`);
  return `ifnull(${keys.join(' + ') || crcOf(columns)}, 0) % ${buckets}`;
}

/** Never 0, so each row counts. A row that is too long for a checksum always differs. */
const weightOf = (columns: readonly Column[]): string => `ifnull(${crcOf(columns)}, floor(rand() * 4e9)) + 1`;

/** With the table as it is now. Its `rows` stay the same object if nothing has changed. */
export async function copyOf(query: Query, name: string, columns: readonly Column[], earlier?: Copy): Promise<Copy> {
  const found = await query(`select ${bucketOf(columns)} as bucket, count(*) as size, sum(${weightOf(columns)}) as total
    from ${sourceOf(columns)} group by 1`);
  const totals = new Map(found.map(({ bucket, total }) => [Number(bucket), Number(total)]));
  const size = found.reduce((sum, { size }) => sum + Number(size), 0);
  const all = [...Array(buckets).keys()];
  const changed = all.filter((bucket) => totals.get(bucket) !== earlier?.sums.get(bucket));
  const isAnew = JSON.stringify(earlier?.columns) !== JSON.stringify(columns) || changed.length > buckets / 2;
  const sums = new Map(isAnew ? [] : earlier?.sums);

  async function* read(numbers: readonly number[]): AsyncIterable<Page> {
    const step = Math.ceil((buckets * rowsMax) / Math.max(size, rowsMax));
    for (let at = 0; at < numbers.length; at += step)
      yield* await readBuckets(query, columns, numbers.slice(at, at + step), sums);
  }

  if (earlier === undefined || isAnew)
    return {
      columns,
      sums,
      table: { ...shapeOf(name, columns), rows: await PagedRows.of(jsonFormatOf(columns), read(all)) },
    };
  if (changed.length === 0) return earlier;
  const pages: Page[] = [];
  for await (const page of read(changed)) pages.push(page);
  return { columns, sums, table: { ...earlier.table, rows: earlier.table.rows.with(changed, pages) } };
}

/** Replaces their `sums`. */
async function readBuckets(
  query: Query,
  columns: readonly Column[],
  numbers: readonly number[],
  sums: Map<number, number>,
): Promise<readonly Page[]> {
  const list = [bucketOf(columns), weightOf(columns), ...selectedOf(dialect, columns)];
  const found = await query(`select ${list.map((value, at) => `${value} as c${at}`)} from ${sourceOf(columns)}
    where ${bucketOf(columns)} in (${numbers})`);
  for (const number of numbers) sums.delete(number);
  return [...Map.groupBy(found.map(Object.values), ([bucket]) => Number(bucket))].map(([number, rows]) => {
    sums.set(
      number,
      rows.reduce((sum, [, weight]) => sum + Number(weight), 0),
    );
    const texts = rows.map((row) =>
      JSON.stringify(row.slice(2).map((one) => (Buffer.isBuffer(one) ? one.toString('hex') : one))),
    );
    return { number, size: rows.length, content: JSON.stringify(texts) };
  });
}
