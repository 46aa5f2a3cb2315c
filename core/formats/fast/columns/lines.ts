/**
 * The fast path for lines of JSON, which it reads into columns: the usual fields, each once, with short whole numbers,
 * ASCII text without escapes, and lists of these. Any other line is left to the full parser.
 */

import { ABSENT, type EventColumns } from '../../../history/columns/event-columns.ts';
import { NULL } from '../../../history/columns/value-table.ts';
import { CLOSE_BRACE, COMMA, LINE_END, OPEN_BRACE, QUOTE, RETURN, SPACE } from '../characters.ts';
import {
  ERROR,
  F,
  fieldAt,
  INDEX,
  INTENDED,
  KEY,
  NODE,
  nameLengths,
  PROCESS,
  TIME,
  TYPE,
  typeAt,
  typeLengths,
  VALUE,
} from './field-names.ts';
import { UsualBeginning, usualFields } from './usual-beginning.ts';
import { FastValueReader, SLOW_PATH } from './values.ts';

const required = (1 << PROCESS) | (1 << TYPE) | (1 << F);
const largestProcess = 2 ** 31 - 1;

export class FastLineReader {
  readonly #bytes: Buffer;
  readonly #words: DataView;
  readonly #columns: EventColumns;
  readonly #values: FastValueReader;
  readonly #beginning: UsualBeginning;

  /** The bytes may change between two calls. */
  constructor(bytes: Buffer, columns: EventColumns) {
    this.#bytes = bytes;
    this.#words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#columns = columns;
    this.#values = new FastValueReader(bytes, columns.table);
    this.#beginning = new UsualBeginning(bytes, this.#values);
  }

  /**
   * Adds the line that begins at `from` to the columns, and returns where the next one begins. -1: it needs the slow
   * path. A line end has to follow, and `wordBytes` after that.
   */
  take(from: number, line: number): number {
    const bytes = this.#bytes;
    const words = this.#words;
    const values = this.#values;
    if (bytes[from] !== OPEN_BRACE) return -1;
    let index = Number.NaN;
    let time = Number.NaN;
    let intended = Number.NaN;
    let process = -1;
    let type = -1;
    let f = ABSENT;
    let value = NULL;
    let key = ABSENT;
    let node = ABSENT;
    let error = ABSENT;
    let seen = 0;
    let at = this.#beginning.read(from + 1);
    let next = COMMA;
    if (at === -1) at = from + 1;
    else {
      next = bytes[at++] as number;
      ({ index, time, process, type, f, value } = this.#beginning);
      seen = usualFields;
    }
    while (next !== CLOSE_BRACE) {
      if (next !== COMMA) return -1;
      while (bytes[at] === SPACE) at++;
      const field = fieldAt(words, at);
      // Of a name that comes twice, the last value counts.
      if (field === -1 || (seen & (1 << field)) !== 0) return -1;
      seen |= 1 << field;
      at += nameLengths[field] as number;
      while (bytes[at] === SPACE) at++;
      if (field <= INTENDED) {
        const number = values.number(at);
        if (Number.isNaN(number)) return -1;
        if (field === INDEX) index = number;
        else if (field === TIME) time = number;
        else if (field === PROCESS) process = number;
        else intended = number;
        at = values.end;
      } else if (field === TYPE) {
        type = typeAt(words, at);
        if (type === -1) return -1;
        at += typeLengths[type] as number;
      } else {
        const code =
          field === ERROR ? values.error(at) : field === F && bytes[at] !== QUOTE ? SLOW_PATH : values.value(at);
        if (code === SLOW_PATH) return -1;
        if (field === VALUE) value = code;
        else if (field === F) f = code;
        else if (field === KEY) key = code;
        else if (field === NODE) node = code;
        else error = code;
        at = values.end;
      }
      while (bytes[at] === SPACE) at++;
      next = bytes[at++] as number;
    }
    if ((seen & required) !== required || process < 0 || process > largestProcess) return -1;
    if (bytes[at] === RETURN) at++;
    if (bytes[at] !== LINE_END) return -1;
    const columns = this.#columns;
    const row = columns.add(line);
    columns.types[row] = type;
    columns.processes[row] = process;
    columns.functions[row] = f;
    columns.values[row] = value;
    columns.indexes[row] = index;
    columns.times[row] = time;
    if (key !== ABSENT) columns.setKey(row, key);
    if (node !== ABSENT) columns.setNode(row, node);
    if (error !== ABSENT) columns.setError(row, error);
    if (!Number.isNaN(intended)) columns.setIntended(row, intended);
    return at + 1;
  }
}
