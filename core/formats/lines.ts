/** Splits a stream of text into its lines. */
import { LINE_END, RETURN } from './fast/characters.ts';
import type { FastEntryReader } from './fast/entries.ts';
import type { Form } from './form.ts';
import { refuseTooLong } from './limits.ts';

export class LineSplitter {
  readonly #plain: FastEntryReader;
  #rest = '';
  #line = 1;

  constructor(plain: FastEntryReader) {
    this.#plain = plain;
  }

  /** Yields the lines that are complete now, except those that `FastEntryReader` takes. */
  *push(chunk: string): Generator<Form> {
    const first = chunk.indexOf('\n');
    if (first === -1) {
      this.#rest += chunk;
      refuseTooLong(this.#rest.length, this.#line);
      return;
    }
    const text = this.#rest + chunk.slice(0, first);
    refuseTooLong(text.length, this.#line);
    yield this.#form(text);
    const last = chunk.lastIndexOf('\n');
    this.#rest = chunk.slice(last + 1);
    for (let from = first + 1; from <= last;) {
      const next = this.#takePlain(chunk, from, last);
      if (next !== undefined) {
        from = next;
        continue;
      }
      const end = chunk.indexOf('\n', from);
      refuseTooLong(end - from, this.#line);
      yield this.#form(chunk.slice(from, end));
      from = end + 1;
    }
    refuseTooLong(this.#rest.length, this.#line);
  }

  /** The last line, if it has no line end. */
  rest(): Form | undefined {
    return this.#rest === '' ? undefined : { text: this.#rest, line: this.#line };
  }

  #form(text: string): Form {
    return { text: text.endsWith('\r') ? text.slice(0, -1) : text, line: this.#line++ };
  }

  /** Returns the position after the line that begins at `from`. `undefined`: it isn't a plain entry. */
  #takePlain(text: string, from: number, last: number): number | undefined {
    const end = this.#plain.read(text, from, last);
    if (end === undefined) return undefined;
    const next = text.charCodeAt(end) === RETURN ? end + 1 : end;
    if (text.charCodeAt(next) !== LINE_END) return undefined;
    this.#plain.take(this.#line++);
    return next + 1;
  }
}
