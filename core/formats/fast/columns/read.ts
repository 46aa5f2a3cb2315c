/**
 * Reads a file of JSON lines into columns, several times as fast as into objects. Lines that the fast path can't read
 * go to the full parser. A file that begins in any other way, or has a mistake, is left to `readHistoryChunks`, which
 * knows all forms and all messages.
 */
import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { EventColumns } from '../../../history/columns/event-columns.ts';
import { EntryParser } from '../../entries.ts';
import { HistoryFormatError } from '../../raw-operation.ts';
import { LINE_END, OPEN_BRACE, RETURN } from '../characters.ts';
import { wordBytes } from './field-names.ts';
import { FastLineReader } from './lines.ts';

const bufferBytes = 1 << 20;
/**
 * A little more than the first lines suggest, since numbers get longer. Memory that is never written to costs nothing.
 */
const spare = 1.1;

const mostOthers = 1000;

/** `undefined`: the file isn't of this kind. `onProgress` gets the number of bytes read so far. */
export function readColumns(file: string, onProgress?: (bytes: number) => void): EventColumns | undefined {
  const stats = statSync(file);
  // What was read from a pipe can't be read again, and opening it may block.
  if (!stats.isFile()) return undefined;
  const descriptor = openSync(file, 'r');
  try {
    const reader = new ColumnReader(stats.size);
    let total = 0;
    for (let count = reader.fill(descriptor); count > 0; count = reader.fill(descriptor)) {
      if (!reader.takeLines()) return undefined;
      total += count;
      onProgress?.(total);
    }
    return reader.end();
  } finally {
    closeSync(descriptor);
  }
}

interface Destination {
  readonly columns: EventColumns;
  readonly fast: FastLineReader;
}

class ColumnReader {
  readonly #buffer = Buffer.allocUnsafeSlow(bufferBytes + 1 + wordBytes);
  readonly #size: number;
  /** Only the full parser knows the invocation of a completion. The error leaves the file to it. */
  readonly #entries = new EntryParser('jsonl', false, (_, line) => {
    throw new HistoryFormatError(line, 'expected a value or a result, got both');
  });
  /** How many bytes at the beginning of the buffer are still to be taken. */
  #filled = 0;
  #line = 1;
  #into: Destination | undefined;

  /** `size`: that of the file. */
  constructor(size: number) {
    this.#size = size;
  }

  fill(descriptor: number): number {
    const count = readSync(descriptor, this.#buffer, this.#filled, bufferBytes - this.#filled, null);
    this.#filled += count;
    return count;
  }

  /** False: the file has to be read in another way. */
  takeLines(): boolean {
    const buffer = this.#buffer;
    const end = buffer.lastIndexOf(LINE_END, this.#filled - 1) + 1;
    // A line as long as the buffer needs the slow path.
    if (end === 0) return this.#filled < bufferBytes;
    this.#into ??= this.#begin(end);
    if (this.#into === undefined) return false;
    const { columns, fast } = this.#into;
    for (let at = 0; at < end; this.#line++) {
      const next = fast.take(at, this.#line);
      const lineEnd = next === -1 ? buffer.indexOf(LINE_END, at) : next - 1;
      if (next === -1 && !this.#takeOther(columns, at, lineEnd)) return false;
      at = lineEnd + 1;
    }
    buffer.copyWithin(0, end, this.#filled);
    this.#filled -= end;
    // The full parser alone takes less time and memory.
    return columns.others.size < mostOthers || columns.others.size * 4 < columns.length;
  }

  end(): EventColumns | undefined {
    if (this.#filled === 0) return this.#into?.columns;
    // The last line has no line end. If a crash cut it off, the user needs a warning, which `readHistoryChunks` gives.
    this.#buffer[this.#filled++] = LINE_END;
    const others = this.#into?.columns.others.size ?? 0;
    return this.takeLines() && this.#into?.columns.others.size === others ? this.#into.columns : undefined;
  }

  /** The first line decides how the others are read, so it has to take the fast path. */
  #begin(end: number): Destination | undefined {
    const buffer = this.#buffer;
    let lines = 0;
    for (let at = buffer.indexOf(LINE_END); at !== -1 && at < end; at = buffer.indexOf(LINE_END, at + 1)) lines++;
    const first = new EventColumns(1);
    if (new FastLineReader(buffer, first).take(0, 1) === -1) return undefined;
    this.#entries.parse({ text: buffer.toString('latin1', 0, buffer.indexOf(LINE_END)), line: 1 });
    const columns = new EventColumns(Math.ceil((Math.max(this.#size, end) / end) * lines * spare) + 1);
    return { columns, fast: new FastLineReader(buffer, columns) };
  }

  #takeOther(columns: EventColumns, from: number, lineEnd: number): boolean {
    const to = this.#buffer[lineEnd - 1] === RETURN ? lineEnd - 1 : lineEnd;
    if (to <= from) return true;
    if (this.#buffer[from] !== OPEN_BRACE || !isUtf8(this.#buffer.subarray(from, to))) return false;
    try {
      for (const event of this.#entries.parse({
        text: this.#buffer.toString('utf8', from, to),
        line: this.#line,
      })) {
        // Only `readHistoryChunks` compares such an entry with all others.
        if (event.remark !== undefined) return false;
        columns.addOther(event);
      }
      return true;
    } catch (error) {
      if (error instanceof HistoryFormatError) return false;
      throw error;
    }
  }
}
