/** Splits any JSON, JSON-lines or CSV text into its entries, and gives them no meaning. */
import { messageOf } from '../../util/message-of.ts';
import type { Form } from '../form.ts';
import { parseExactly } from '../jsonl.ts';
import { refuseTooDeep } from '../limits.ts';
import { stringEnd } from '../nesting.ts';
import { HistoryFormatError, show } from '../raw-operation.ts';
import { RowSplitter } from '../table.ts';

export interface Entry {
  /** A JSON value, or the cells of a row as strings by their titles. */
  readonly value: unknown;
  /** Among the entries, from 0. */
  readonly position: number;
  readonly line: number;
}

/** Nothing is left out, not even a last entry that breaks off: only the user knows what it would have meant. */
export function* entriesOf(text: string): Generator<Entry> {
  let position = 0;
  for (const entry of /^\s*[[{]/.test(text) ? jsonEntries(text) : rows(text)) yield { ...entry, position: position++ };
}

type Unnumbered = Omit<Entry, 'position'>;

/** The elements of an array that is the whole text, or else the values at the top level. */
function* jsonEntries(text: string): Generator<Unnumbered> {
  const from = text.search(/\S/);
  const end = valueEnd(text, from);
  const isOneArray = text[from] === '[' && text[end - 1] === ']' && text.slice(end).trim() === '';
  // Blanks in place of the brackets keep the line numbers right.
  const values = isOneArray ? `${text.slice(0, from)} ${text.slice(from + 1, end - 1)}` : text;
  for (const { text: source, line } of topLevelValues(values)) {
    refuseTooDeep(source, line);
    let value: unknown;
    try {
      value = parseExactly(source);
    } catch (error) {
      throw new HistoryFormatError(line, 'a JSON value', `${show(source.slice(0, 100))} (${messageOf(error)})`);
    }
    yield { value, line };
  }
}

function* topLevelValues(text: string): Generator<Form> {
  let line = 1;
  let end = 0;
  for (let at = 0; at < text.length; at++) {
    if (text[at] === '\n') line++;
    else if (at >= end && !isSeparator(text[at] as string)) {
      end = valueEnd(text, at);
      yield { text: text.slice(at, end), line };
    }
  }
}

const isSeparator = (character: string): boolean => character === ',' || character <= ' ';

/** The position after the value that begins at `from`. For a value that never ends, a position beyond the text. */
function valueEnd(text: string, from: number): number {
  let depth = 0;
  for (let at = from; at < text.length; at++) {
    const next = text[at] as string;
    if (next === '"') at = stringEnd(text, at) ?? text.length;
    else if (next === '{' || next === '[') depth++;
    else if (next === '}' || next === ']') {
      if (--depth <= 0) return at + 1;
    } else if (depth === 0 && isSeparator(next)) return at;
  }
  return text.length + 1;
}

function* rows(text: string): Generator<Unnumbered> {
  const lines = text.split(/\r\n?|\n/);
  const first = lines.findIndex((line) => line.trim() !== '');
  if (first === -1) return;
  const { delimiter, titles } = titleRow(lines[first] as string, first + 1);
  const splitter = new RowSplitter(delimiter);
  /** The line on which the current row begins. */
  let line: number | undefined;
  for (let at = first + 1; at < lines.length; at++) {
    if (line === undefined && lines[at]?.trim() === '') continue;
    line ??= at + 1;
    const cells = splitter.add(lines[at] as string);
    if (cells === undefined) continue;
    if (cells.length !== titles.length)
      throw new HistoryFormatError(line, `${titles.length} cells, as in the title row`, `${cells.length}`);
    yield { value: Object.fromEntries(titles.map((title, column) => [title, cells[column]])), line };
    line = undefined;
  }
  if (line !== undefined) throw new HistoryFormatError(line, 'a closing quote', 'the end of the file');
}

/** The delimiter is the one that gives most cells. */
function titleRow(text: string, line: number): { readonly delimiter: string; readonly titles: readonly string[] } {
  const { delimiter, titles } = [',', ';', '\t']
    .map((one) => ({ delimiter: one, titles: new RowSplitter(one).add(text)?.map((title) => title.trim()) ?? [] }))
    .reduce((best, one) => (one.titles.length > best.titles.length ? one : best));
  if (titles.length < 2) throw new HistoryFormatError(line, 'JSON, JSON lines or the title row of a table', show(text));
  const twice = titles.find((title, column) => title !== '' && titles.indexOf(title) < column);
  if (twice !== undefined)
    throw new HistoryFormatError(line, 'a title of its own for each column', `${show(twice)} twice`);
  return { delimiter, titles };
}
