/**
 * Splits a stream of EDN into its operations. These are the top-level maps, or the maps in a top-level vector or list.
 * It works chunk by chunk, so a history may be larger than the longest possible string.
 */
import { commentEnd } from './edn.ts';
import type { FastEntryReader } from './fast/entries.ts';
import type { Form } from './form.ts';
import { refuseTooLong } from './limits.ts';
import { stringEnd } from './nesting.ts';

/** How the stream ends. */
export interface FormsEnd {
  /** The last form, if it is incomplete. */
  readonly rest?: Form;
  /** Set if the top-level vector is still open: the line on which it begins. */
  readonly openVectorLine?: number;
}

export class EdnForms {
  readonly #plain: FastEntryReader;
  #rest = '';
  /** The line of the first character of `#rest`. */
  #line = 1;
  /** A top-level vector or list is open. */
  #inside = false;
  /** The lines on which the top-level vectors begin. */
  readonly vectorLines: number[] = [];
  #hasLongForms = false;
  /**
   * The next search for the end of an incomplete form begins when there is this much text. Each search reads the whole
   * form.
   */
  #searchAt = 0;

  readonly #endsWithVector: boolean;
  #isOver = false;

  /** `endsWithVector`: nothing after the first top-level vector is an operation. */
  constructor(plain: FastEntryReader, endsWithVector = false) {
    this.#plain = plain;
    this.#endsWithVector = endsWithVector;
  }

  /** True if a complete form had more than one line. */
  get hasLongForms(): boolean {
    return this.#hasLongForms;
  }

  /** Adds a chunk and yields the forms that are complete now, except those that `FastEntryReader` takes. */
  *push(chunk: string): Generator<Form> {
    if (this.#isOver) return;
    const text = this.#rest + chunk;
    if (text.length < this.#searchAt) {
      this.#rest = text;
      return;
    }
    let at = 0;
    let line = this.#line;
    const lastLineEnd = text.lastIndexOf('\n');
    for (;;) {
      const from = this.#skip(text, at);
      if (from === undefined) break;
      line += lineBreaks(text, at, from);
      at = from;
      const next = text[at];
      if (next === undefined) break;
      if (!this.#inside && (next === '[' || next === '(')) {
        this.#inside = true;
        this.vectorLines.push(line);
        at++;
        continue;
      }
      if (this.#inside && (next === ']' || next === ')')) {
        this.#inside = false;
        this.#isOver = this.#endsWithVector;
        at = this.#isOver ? text.length : at + 1;
        continue;
      }
      const plainEnd = at < lastLineEnd ? this.#plain.read(text, at, lastLineEnd) : undefined;
      if (plainEnd !== undefined) {
        this.#plain.take(line);
        at = plainEnd;
        continue;
      }
      const end = formEnd(text, at);
      if (end === undefined) break;
      yield { text: text.slice(at, end), line };
      const breaks = lineBreaks(text, at, end);
      this.#hasLongForms ||= breaks > 0;
      line += breaks;
      at = end;
    }
    this.#rest = text.slice(at);
    this.#line = line;
    refuseTooLong(this.#rest.length, line);
    this.#searchAt = 2 * this.#rest.length;
  }

  /** Ends the stream. Yields the last complete forms. */
  *end(): Generator<Form, FormsEnd> {
    this.#searchAt = 0;
    yield* this.push('\n');
    if (this.#rest.trim() !== '') return { rest: { text: this.#rest.slice(0, -1), line: this.#line } };
    return this.#inside ? { openVectorLine: this.vectorLines.at(-1) ?? 1 } : {};
  }

  /** The position after white space and comments. `undefined`: the text ends within a comment. */
  #skip(text: string, from: number): number | undefined {
    let at = from;
    for (;;) {
      const next = text[at];
      if (next === undefined) return at;
      if (next === ',' || next <= ' ') at++;
      else if (next === ';' || ((next === '#' || next === '/') && otherComment.test(text.slice(at, at + 100)))) {
        const end = commentEnd(text, at);
        if (end === undefined) return undefined;
        at = end + 1;
      } else return at;
    }
  }
}

/** Between entries, people also write the comments of other languages. They have no meaning in EDN. */
const otherComment = /^(?:#+\s|\/\/)/;

/** A tag or `#_` belongs to the form after it. */
const awaitsForm = (text: string): boolean => text.length < 200 && /^(?:#_\s*)*(?:#[^_\s]\S*\s*)?$/.test(text);

/** The end of the form that begins at `from`. `undefined`: the form is not complete. */
function formEnd(text: string, from: number): number | undefined {
  let depth = 0;
  for (let at = from; at < text.length; at++) {
    const next = text[at] as string;
    if (next === '"') {
      const end = stringEnd(text, at);
      if (end === undefined) return undefined;
      at = end;
    } else if (next === ';') {
      const end = commentEnd(text, at);
      if (end === undefined) return undefined;
      at = end;
    } else if (next === '\\') at++;
    else if (next === '{' || next === '[' || next === '(') depth++;
    else if (next === '}' || next === ']' || next === ')') {
      // An unmatched bracket becomes a separate form. `parseEdn` then reports it as an error.
      if (--depth <= 0) return depth < 0 && at > from ? at : at + 1;
    } else if (depth === 0 && (next === ',' || next <= ' ') && !awaitsForm(text.slice(from, at))) return at;
  }
  return undefined;
}

function lineBreaks(text: string, from: number, to: number): number {
  // A search in the whole text would run to its end for each form, if all forms are on one line.
  const part = text.slice(from, to);
  let count = 0;
  for (let at = part.indexOf('\n'); at !== -1; at = part.indexOf('\n', at + 1)) count++;
  return count;
}
