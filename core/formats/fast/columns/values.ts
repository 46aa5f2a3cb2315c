/** The fast path for values: reads them from the bytes of a file, as codes of a `ValueTable`. */

import { ABSENT } from '../../../history/columns/event-columns.ts';
import { NULL, type ValueTable } from '../../../history/columns/value-table.ts';
import { parseExactly } from '../../jsonl.ts';
import {
  BACKSLASH,
  CLOSE_BRACE,
  CLOSE_BRACKET,
  COMMA,
  isDigit,
  MINUS,
  OPEN_BRACE,
  OPEN_BRACKET,
  QUOTE,
  SPACE,
  ZERO,
} from '../characters.ts';

/** Longer numbers may need more digits than a double has. */
const maxDigits = 15;
const deepest = 20;
const DELETE = 127;

/** What the methods return for a value that needs the slow path. No value has this code. */
export const SLOW_PATH = ABSENT;

export class FastValueReader {
  readonly #bytes: Buffer;
  readonly #words: DataView;
  readonly #table: ValueTable;
  /** Text of an error → its code. */
  readonly #errors = new Map<string, number>();
  /** The position after the value that was read last. */
  end = 0;

  constructor(bytes: Buffer, table: ValueTable) {
    this.#bytes = bytes;
    this.#words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#table = table;
  }

  /** `NaN`: it needs the slow path. The caller has to check that no fraction or exponent follows. */
  number(from: number): number {
    const bytes = this.#bytes;
    const isNegative = bytes[from] === MINUS;
    const first = isNegative ? from + 1 : from;
    let at = first;
    let sum = 0;
    for (let word = this.#words.getInt32(at, true); isFourDigits(word); word = this.#words.getInt32(at, true)) {
      sum = sum * 10_000 + valueOfFourDigits(word);
      at += 4;
    }
    for (let next = bytes[at] as number; isDigit(next); next = bytes[++at] as number) sum = sum * 10 + (next - ZERO);
    const length = at - first;
    // JSON has no numbers such as 007, and -0 isn't 0.
    if (length === 0 || length > maxDigits || (bytes[first] === ZERO && (length > 1 || isNegative))) return Number.NaN;
    this.end = at;
    return isNegative ? -sum : sum;
  }

  value(at: number, depth = 0): number {
    const next = this.#bytes[at] as number;
    if (next === QUOTE) return this.text(at);
    if (isDigit(next) || next === MINUS) {
      const number = this.number(at);
      return Number.isNaN(number) ? SLOW_PATH : this.#table.number(number);
    }
    if (next === OPEN_BRACKET) return depth < deepest ? this.#list(at, depth + 1) : SLOW_PATH;
    if (this.#words.getInt32(at, true) === nullWord) {
      this.end = at + 4;
      return NULL;
    }
    if (this.#takes(trueWord, at)) return this.#table.truth(true);
    return this.#takes(falseWord, at) ? this.#table.truth(false) : SLOW_PATH;
  }

  #takes(word: Buffer, at: number): boolean {
    for (let i = 0; i < word.length; i++) if (this.#bytes[at + i] !== word[i]) return false;
    this.end = at + word.length;
    return true;
  }

  /** `quote`: the position of the first quote. */
  text(quote: number): number {
    const bytes = this.#bytes;
    let at = quote + 1;
    let hash = 0;
    for (let next = bytes[at] as number; next !== QUOTE; next = bytes[++at] as number) {
      if (next < SPACE || next >= DELETE || next === BACKSLASH) return SLOW_PATH;
      hash = (Math.imul(hash, 31) + next) | 0;
    }
    this.end = at + 1;
    return this.#table.text(bytes, quote + 1, at, hash);
  }

  #list(from: number, depth: number): number {
    const bytes = this.#bytes;
    const pair = this.#pairOfNumbers(from);
    if (pair !== SLOW_PATH) return pair;
    const codes: number[] = [];
    let at = from + 1;
    while (bytes[at] === SPACE) at++;
    if (bytes[at] === CLOSE_BRACKET) {
      this.end = at + 1;
      return this.#table.list(codes);
    }
    for (;;) {
      while (bytes[at] === SPACE) at++;
      const code = this.value(at, depth);
      if (code === SLOW_PATH) return SLOW_PATH;
      codes.push(code);
      at = this.end;
      while (bytes[at] === SPACE) at++;
      const next = bytes[at++];
      if (next === COMMA) continue;
      if (next !== CLOSE_BRACKET) return SLOW_PATH;
      this.end = at;
      return this.#table.list(codes);
    }
  }

  /** Most lists are like `[1,2]`, the argument of a compare-and-set. */
  #pairOfNumbers(from: number): number {
    const first = this.number(from + 1);
    if (Number.isNaN(first) || this.#bytes[this.end] !== COMMA) return SLOW_PATH;
    const second = this.number(this.end + 1);
    if (Number.isNaN(second) || this.#bytes[this.end++] !== CLOSE_BRACKET) return SLOW_PATH;
    return this.#table.pair(this.#table.number(first), this.#table.number(second));
  }

  /** Errors may also be objects. Each text of one is parsed once. */
  error(from: number): number {
    const bytes = this.#bytes;
    if (bytes[from] !== OPEN_BRACE) return this.value(from);
    let at = from;
    let depth = 0;
    let isQuoted = false;
    do {
      const next = bytes[at++] as number;
      if (next < SPACE || next >= DELETE || next === BACKSLASH) return SLOW_PATH;
      if (next === QUOTE) isQuoted = !isQuoted;
      else if (!isQuoted && next === OPEN_BRACE) depth++;
      else if (!isQuoted && next === CLOSE_BRACE) depth--;
    } while (depth > 0);
    this.end = at;
    const text = bytes.toString('latin1', from, at);
    const known = this.#errors.get(text);
    if (known !== undefined) return known;
    const code = codeOfError(text, this.#table);
    this.#errors.set(text, code);
    return code;
  }
}

/** The full parser reads long times within an error in its own way. */
function codeOfError(text: string, table: ValueTable): number {
  if (/\d{9}\.\d{7}/.test(text)) return SLOW_PATH;
  try {
    return table.add(parseExactly(text));
  } catch {
    return SLOW_PATH;
  }
}

const nullWord = Buffer.from('null').readInt32LE(0);
const trueWord = Buffer.from('true');
const falseWord = Buffer.from('false');

/**
 * `word`: four bytes, the first one lowest. The digits are the bytes from 0x30 that stay below 0x40 when 6 is added.
 */
function isFourDigits(word: number): boolean {
  return (word & 0xf0f0f0f0) === 0x30303030 && ((word + 0x06060606) & 0xf0f0f0f0) === 0x30303030;
}

function valueOfFourDigits(word: number): number {
  const digits = word & 0x0f0f0f0f;
  // The first and the third byte now hold two digits each.
  const pairs = Math.imul(digits, 10) + (digits >>> 8);
  return (pairs & 0xff) * 100 + ((pairs >>> 16) & 0xff);
}
