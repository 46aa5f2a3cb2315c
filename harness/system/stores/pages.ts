/**
 * The rows of a table that may be huge, as pages of text. The first copy lies in a file, and all snapshots share it.
 * Each has in memory only the pages that have changed since, and a row is parsed only when it differs or is asked for.
 */
import { type FiledPage, PageFile } from './page-file.ts';
import type { Row } from './row.ts';

export type Rows = ReadonlyMap<string, Row> | PagedRows;

interface Table {
  readonly rows: Rows;
}

export interface Page {
  /** By whatever the store divides its rows. A row may move to another page. */
  readonly number: number;
  readonly size: number;
  /** A JSON array with a text for each row. */
  readonly content: string;
}

export interface RowFormat {
  rowsOf(texts: readonly string[]): ReadonlyMap<string, Row>;
  /** A part of the text of the row with this key. The rarer it is, the fewer rows are parsed. */
  hintOf(key: string): string;
}

type KeptPage = Pick<Page, 'size'> & { readonly content: string | FiledPage };
type KeptPages = ReadonlyMap<number, KeptPage>;

/** A copy with more characters goes to a file. */
const unfiledLengthMax = 2 ** 20;

export class PagedRows {
  readonly size: number;
  readonly #format: RowFormat;
  readonly #filed: KeptPages;
  /** They replace the filed pages with the same numbers. */
  readonly #recent: KeptPages;

  private constructor(format: RowFormat, filed: KeptPages, recent: KeptPages, size: number) {
    this.#format = format;
    this.#filed = filed;
    this.#recent = recent;
    this.size = size;
  }

  /** From all pages of a table. */
  static async of(format: RowFormat, all: AsyncIterable<Page> | Iterable<Page>): Promise<PagedRows> {
    const [filed, recent] = [new Map<number, KeptPage>(), new Map<number, Page>()];
    let file: PageFile | undefined;
    let [length, size] = [0, 0];
    for await (const page of all) {
      recent.set(page.number, page);
      length += page.content.length;
      size += page.size;
      if (length <= unfiledLengthMax) continue;
      file ??= new PageFile();
      for (const [number, { size, content }] of recent) filed.set(number, { size, content: file.append(content) });
      recent.clear();
    }
    return new PagedRows(format, filed, recent, size);
  }

  /** With these pages replaced. Those of `numbers` that are not among `pages` are empty now. */
  with(numbers: readonly number[], pages: Iterable<Page>): PagedRows {
    const changed = new Map<number, KeptPage>(numbers.map((number) => [number, { size: 0, content: '[]' }]));
    for (const page of pages) changed.set(page.number, page);
    let { size } = this;
    for (const [number, page] of changed) size += page.size - (this.#pageAt(number)?.size ?? 0);
    return new PagedRows(this.#format, this.#filed, new Map([...this.#recent, ...changed]), size);
  }

  get(key: string): Row | undefined {
    return this.#search(this.#format.hintOf(key)).find(([found]) => found === key)?.[1];
  }

  /** See `rowsThatMayHave`. Stores quote and escape other characters in their own ways. */
  mayHave(value: string): IteratorObject<[string, Row]> {
    return this.#search(value.match(/[\w-]+/)?.[0] ?? '');
  }

  /** See `recentRows`. */
  recent(hint = ''): ReadonlyMap<string, Row> {
    return this.#format.rowsOf([...this.#recent.values()].flatMap((page) => textsOf(page, hint)));
  }

  whole(): ReadonlyMap<string, Row> {
    const numbers = new Set([...this.#filed.keys(), ...this.#recent.keys()]);
    return this.#format.rowsOf([...numbers].flatMap((number) => textsOf(this.#pageAt(number))));
  }

  /** See `differingRows`. */
  against(later: PagedRows): readonly [ReadonlyMap<string, Row>, ReadonlyMap<string, Row>] {
    const others = this.#filed === later.#filed ? [] : [this.#filed, later.#filed];
    const numbers = new Set([...others, this.#recent, later.#recent].flatMap((pages) => [...pages.keys()]));
    const surplus = new Map<string, number>();
    function count(page: KeptPage | undefined, by: number): void {
      for (const text of textsOf(page)) {
        const times = (surplus.get(text) ?? 0) + by;
        // After VACUUM FULL, all rows may have moved a little, and must not pile up here.
        if (times === 0) surplus.delete(text);
        else surplus.set(text, times);
      }
    }
    for (const number of [...numbers].sort((one, other) => one - other)) {
      const [was, is] = [this.#pageAt(number), later.#pageAt(number)];
      if (identityOf(was) === identityOf(is)) continue;
      count(was, -1);
      count(is, 1);
    }
    const textsWith = (sign: number): readonly string[] =>
      [...surplus].flatMap(([text, times]) => Array<string>(Math.max(0, sign * times)).fill(text));
    return [this.#format.rowsOf(textsWith(-1)), later.#format.rowsOf(textsWith(1))];
  }

  #pageAt(number: number): KeptPage | undefined {
    return this.#recent.get(number) ?? this.#filed.get(number);
  }

  /** Recent pages first, since customers' rows are there. Equal rows without a key are numbered per filed page. */
  *#search(hint: string): Generator<[string, Row]> {
    yield* this.recent(hint);
    for (const [number, page] of this.#filed)
      if (!this.#recent.has(number)) yield* this.#format.rowsOf(textsOf(page, hint));
  }
}

const identityOf = ({ content }: KeptPage = { size: 0, content: '[]' }): string =>
  typeof content === 'string' ? content : content.digest;

function textsOf(page: KeptPage | undefined, hint = ''): readonly string[] {
  if (page === undefined) return [];
  const json = typeof page.content === 'string' ? page.content : page.content.file.read(page.content);
  if (!json.includes(JSON.stringify(hint).slice(1, -1))) return [];
  return (JSON.parse(json) as string[]).filter((text) => text.includes(hint));
}

/** The rows of one table in two snapshots. Those that are equal in both may be left out. */
export function differingRows(
  was: Table | undefined,
  is: Table | undefined,
): readonly [ReadonlyMap<string, Row>, ReadonlyMap<string, Row>] {
  if (was?.rows === is?.rows) return [new Map(), new Map()];
  if (was?.rows instanceof PagedRows && is?.rows instanceof PagedRows) return was.rows.against(is.rows);
  return [allRows(was), allRows(is)];
}

/** In memory, however many there are. */
export const allRows = (table: Table | undefined): ReadonlyMap<string, Row> =>
  table?.rows instanceof PagedRows ? table.rows.whole() : (table?.rows ?? new Map());

/** Of a large table, those that have been written since it was copied, and their neighbours. Otherwise all. */
export const recentRows = ({ rows }: Table): ReadonlyMap<string, Row> =>
  rows instanceof PagedRows ? rows.recent() : rows;

/** At least those that have this text as the value of a column. */
export const rowsThatMayHave = ({ rows }: Table, value: string): IteratorObject<Row> =>
  rows instanceof PagedRows ? rows.mayHave(value).map(([, row]) => row) : rows.values();
