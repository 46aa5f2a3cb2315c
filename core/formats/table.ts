/**
 * Reads a table with a title row, as spreadsheets save it: with commas, semicolons or tabs between the cells. Each row
 * becomes a line of JSON, so the rest of the reader treats it like any other.
 */
import { EdnError, parseEdn, plain } from './edn.ts';
import type { Form } from './form.ts';
import { meaningOf, typeOf } from './infer/spelling.ts';
import { nestingOf } from './nesting.ts';
import { HistoryFormatError, type RawOperation } from './raw-operation.ts';

interface TitleRow {
  readonly delimiter: string;
  readonly titles: readonly string[];
}

/** `undefined`: the line isn't the title row of a history. */
export function readTitleRow(line: string): TitleRow | undefined {
  for (const delimiter of [',', ';', '\t']) {
    if (!line.includes(delimiter)) continue;
    const titles = new RowSplitter(delimiter).add(line)?.map((title) => title.trim()) ?? [];
    const fields = new Set(titles.map((title) => meaningOf(title)?.field));
    if (fields.has('f') && (fields.has('type') || fields.has('call'))) return { delimiter, titles };
  }
  return undefined;
}

/**
 * What a last line without a line end is. `without-return`: a whole operation up to the time of its return.
 * `empty-value`: it may be whole, or end just before its value.
 */
export type LineEnding = 'whole' | 'torn' | 'without-return' | 'empty-value';

/** The fields that tell how a whole operation ended. */
const outcomeFields: ReadonlySet<unknown> = new Set(['return', 'output', 'type', 'succeeded']);
const optionalFields: ReadonlySet<unknown> = new Set([undefined, 'error', 'node']);

/** Turns the lines of a table into lines of JSON. */
export class TableRows {
  #row: { readonly titles: readonly string[]; readonly delimiter: string; readonly splitter: RowSplitter } | undefined;
  /** The line on which the current row begins. */
  #from: number | undefined;
  /** The kinds of rows that had fewer cells than titles. Some writers leave out empty cells at the end. */
  readonly #shortKinds = new Set<string>();
  #fields: readonly (keyof RawOperation | undefined)[] = [];

  /** `undefined`: the line holds no operation, or its row goes on on the next line. */
  add({ text, line }: Form): Form | undefined {
    if (this.#row === undefined) {
      const found = readTitleRow(text);
      if (found !== undefined) this.#row = { ...found, splitter: new RowSplitter(found.delimiter) };
      this.#fields = found?.titles.map((title) => meaningOf(title)?.field) ?? [];
      return undefined;
    }
    const { titles, delimiter, splitter } = this.#row;
    const from = this.#from ?? line;
    const cells = splitter.add(text);
    this.#from = cells === undefined ? from : undefined;
    if (cells === undefined || cells.every((cell) => cell.trim() === '')) return undefined;
    if (cells.length > titles.length && cells.slice(titles.length).some((cell) => cell.trim() !== '')) {
      const expected = `${titles.length} cells, as in the title row`;
      throw new HistoryFormatError(
        from,
        expected,
        `${cells.length}; a cell that contains ${JSON.stringify(delimiter)} needs quotes`,
      );
    }
    if (cells.length < titles.length) this.#shortKinds.add(this.#kindOf(cells));
    const members = titles.flatMap((title, column) => {
      const cell = cells[column]?.trim() ?? '';
      if (title === '' || cell === '') return [];
      const field = this.#fields[column];
      if (shortened.test(cell) && (field === 'value' || field === 'key' || field === 'input' || field === 'output'))
        throw new HistoryFormatError(
          from,
          `the whole ${title}`,
          `${cell}: the spreadsheet left out digits. Format the column as text`,
        );
      return [`${JSON.stringify(title)}:${jsonOf(cell, field, delimiter)}`];
    });
    return { text: `{${members.join(',')}}`, line: from };
  }

  /** For a last line without a line end, before it is added. Throws an error if it may as well be whole as torn. */
  endingOf({ text, line }: Form): LineEnding {
    if (this.#row === undefined || this.#from !== undefined) return 'whole';
    const cells = new RowSplitter(this.#row.delimiter).add(text);
    if (cells === undefined) return 'torn';
    if (cells.every((cell) => cell.trim() === '')) return 'whole';
    const last = cells.at(-1)?.trim() ?? '';
    if (/^[[{]/.test(last) && !text.endsWith('"') && nestingOf(last).isUnclosed) return 'torn';
    const missing = this.#fields.slice(cells.length);
    const type = typeOf(cells[this.#fields.indexOf('type')] ?? '');
    if (missing.length === 0) {
      const field = this.#fields.at(-1);
      return last === '' && (field === 'value' || field === 'output') && (type ?? 'ok') === 'ok'
        ? 'empty-value'
        : 'whole';
    }
    if (this.#shortKinds.has(this.#kindOf(cells))) return 'whole';
    // Without this row, a read of the value that it wrote would have no explanation.
    const lacksOnlyOutcome = missing.every((field) => outcomeFields.has(field) || optionalFields.has(field));
    if (missing.includes('return') && lacksOnlyOutcome && last !== '') return 'without-return';
    if (this.#shortKinds.size === 0) return 'torn';
    if (missing.every((field) => optionalFields.has(field))) return 'whole';
    if (type === 'invoke') return 'torn';
    const expected = `${this.#fields.length} cells or a line end. Add a line end if the row is whole, or else remove the row`;
    throw new HistoryFormatError(line, expected, `${cells.length} cells at the end of the file`);
  }

  #kindOf(cells: readonly string[]): string {
    return `${cells.length} ${cells[this.#fields.indexOf('type')]} ${cells[this.#fields.indexOf('f')]}`;
  }

  /** Throws an error if the last row has a quoted cell that never ends. Its text would hide all rows that follow. */
  end(): void {
    if (this.#from !== undefined) throw new HistoryFormatError(this.#from, 'a closing quote', 'the end of the file');
  }
}

/** How spreadsheets show large numbers. Different ones may then look the same. */
const shortened = /^-?\d(?:\.\d+)?E\+\d\d+$/;
const nothing = /^(?:nil|null|none)$/i;
const truth = /^(?:true|false)$/i;
const number = /^-?(?:0|[1-9]\d*)(?:\.\d+)?$/;

function jsonOf(cell: string, field: keyof RawOperation | undefined, delimiter: string): string {
  if (field === 'time' || field === 'call' || field === 'return') {
    // Where a comma stands before the fraction, semicolons separate the cells.
    return JSON.stringify(delimiter === ',' ? cell : cell.replace(/^(-?\d+),(\d+)$/, '$1.$2'));
  }
  if (nothing.test(cell)) return 'null';
  // The keys 1 and 1.0 are different texts.
  if (field === 'key') return JSON.stringify(cell);
  if (truth.test(cell)) return cell.toLowerCase();
  if (number.test(cell) || isJson(cell)) return cell;
  return JSON.stringify(/^[[{]/.test(cell) ? ednValue(cell) : cell);
}

function isJson(cell: string): boolean {
  if (!/^["[{]/.test(cell)) return false;
  try {
    JSON.parse(cell);
    return true;
  } catch {
    return false;
  }
}

/** The value of a cell such as `[1 2]`, or its text if it is no EDN either. */
function ednValue(cell: string): unknown {
  try {
    return plain(parseEdn(cell));
  } catch (error) {
    if (error instanceof EdnError) return cell;
    throw error;
  }
}

/** Splits rows into cells. A cell in quotes may contain the delimiter, line ends, and quotes that are doubled. */
export class RowSplitter {
  readonly #delimiter: string;
  #cells: string[] = [];
  /** The text so far of a quoted cell that goes on on the next line. */
  #open: string | undefined;

  constructor(delimiter: string) {
    this.#delimiter = delimiter;
  }

  /** `undefined`: a cell goes on on the next line. */
  add(line: string): readonly string[] | undefined {
    let at = 0;
    let text = this.#open === undefined ? undefined : `${this.#open}\n`;
    this.#open = undefined;
    for (;;) {
      if (text === undefined && line[at] === '"') {
        text = '';
        at++;
      }
      if (text !== undefined) {
        const end = quoteEnd(line, at);
        text += line.slice(at, end).replaceAll('""', '"');
        if (end === undefined) {
          this.#open = text;
          return undefined;
        }
        at = end + 1;
      }
      const next = line.indexOf(this.#delimiter, at);
      this.#cells.push((text ?? '') + line.slice(at, next === -1 ? undefined : next));
      text = undefined;
      if (next === -1) break;
      at = next + 1;
    }
    const cells = this.#cells;
    this.#cells = [];
    return cells;
  }
}

/** The closing quote of a cell whose text begins at `from`. `undefined`: it is on a later line. */
function quoteEnd(line: string, from: number): number | undefined {
  for (let at = line.indexOf('"', from); at !== -1; at = line.indexOf('"', at + 2)) if (line[at + 1] !== '"') return at;
  return undefined;
}
