/**
 * Reads the forms that JSON and EDN have in common: lists, maps, words and numbers. It works on bytes and makes no
 * objects, because a history can have hundreds of megabytes.
 *
 * `bytes` is a part of the file. A form that goes on after its end throws `incomplete`; the caller then reads the entry
 * again with more bytes. The byte after the part is 0, so that loops need no other check for the end.
 */

import { largestPlainValue } from '../../history/transactions/names.ts';
import type { StagedOperations } from '../../history/transactions/staged.ts';
import { HistoryFormatError } from '../raw-operation.ts';

export const incomplete = Symbol('the entry goes on in the next part of the file');

const TAB = 9;
const LINE_END = 10;
const RETURN = 13;
const SPACE = 32;
export const QUOTE = 34;
const HASH = 35;
export const OPEN_LIST = 40;
export const CLOSE_LIST = 41;
const COMMA = 44;
const COLON = 58;
const SEMICOLON = 59;
export const OPEN_BRACKET = 91;
const BACKSLASH = 92;
export const CLOSE_BRACKET = 93;
const UNDERSCORE = 95;
export const OPEN_BRACE = 123;
export const CLOSE_BRACE = 125;

/** Byte → does it end a word or a number? */
const ends = new Uint8Array(256);
for (const byte of [0, TAB, LINE_END, RETURN, SPACE, QUOTE, OPEN_LIST, CLOSE_LIST, COMMA, SEMICOLON]) ends[byte] = 1;
for (const byte of [OPEN_BRACKET, CLOSE_BRACKET, OPEN_BRACE, CLOSE_BRACE]) ends[byte] = 1;

const decoder = new TextDecoder();

export class Scanner {
  bytes: Uint8Array = new Uint8Array(1);
  at = 0;
  end = 0;
  line = 1;
  /** Nothing follows these bytes. */
  isLast = false;
  /** Where the last word began and ended, without its quotes or colon. */
  wordFrom = 0;
  wordTo = 0;
  readonly isJson: boolean;

  constructor(isJson: boolean) {
    this.isJson = isJson;
  }

  /** The first byte of the next form, which is not read yet. 0 at the end of the file. */
  next(): number {
    const { bytes, isJson } = this;
    for (;;) {
      const byte = bytes[this.at] as number;
      if (byte === SPACE || byte === COMMA || byte === TAB || byte === RETURN || (isJson && byte === COLON)) this.at++;
      else if (byte === LINE_END) {
        this.at++;
        this.line++;
      } else if (byte === SEMICOLON) this.#skipComment();
      else if (byte === HASH && !isJson) {
        const after = bytes[this.at + 1] as number;
        if (after === OPEN_BRACE || after === QUOTE) return byte;
        this.at++;
        if (after === UNDERSCORE) {
          this.at++;
          this.skip();
        } else this.#readBareWord();
      } else {
        if (byte === 0 && this.at >= this.end && !this.isLast) throw incomplete;
        return byte;
      }
    }
  }

  #skipComment(): void {
    const { bytes } = this;
    while (bytes[this.at] !== LINE_END && this.at < this.end) this.at++;
    if (this.at >= this.end && !this.isLast) throw incomplete;
  }

  /** Reads a string, a keyword, a symbol or a number as a word. */
  readWord(): void {
    const byte = this.next();
    if (byte === QUOTE) {
      this.#readString();
      return;
    }
    if (byte === COLON) this.at++;
    if (byte === BACKSLASH) this.at += 2;
    this.#readBareWord();
  }

  #readString(): void {
    const { bytes } = this;
    let at = this.at + 1;
    this.wordFrom = at;
    for (;;) {
      if (at >= this.end) throw incomplete;
      const byte = bytes[at] as number;
      if (byte === QUOTE) break;
      if (byte === BACKSLASH) at++;
      else if (byte === LINE_END) this.line++;
      at++;
    }
    this.wordTo = at;
    this.at = at + 1;
  }

  #readBareWord(): void {
    const { bytes } = this;
    let at = this.at;
    this.wordFrom = at;
    while (ends[bytes[at] as number] === 0) at++;
    if (at >= this.end && !this.isLast) throw incomplete;
    this.wordTo = at;
    this.at = at;
  }

  get firstLetter(): number {
    return this.bytes[this.wordFrom] as number;
  }

  wordIs(text: string): boolean {
    const { bytes, wordFrom } = this;
    if (this.wordTo - wordFrom !== text.length) return false;
    for (let at = 0; at < text.length; at++) if (bytes[wordFrom + at] !== text.charCodeAt(at)) return false;
    return true;
  }

  word(): string {
    return decoder.decode(this.bytes.subarray(this.wordFrom, this.wordTo));
  }

  /** The whole number from 0 to `largestPlainValue` that comes next, or -1 and nothing read. */
  readSmallNumber(): number {
    const { bytes } = this;
    let at = this.at;
    let number = 0;
    let digit = (bytes[at] as number) - 48;
    if (digit < 0 || digit > 9) return -1;
    do {
      number = number * 10 + digit;
      digit = (bytes[++at] as number) - 48;
    } while (digit >= 0 && digit <= 9);
    if (ends[bytes[at] as number] === 0 || number > largestPlainValue) return -1;
    if (at >= this.end && !this.isLast) throw incomplete;
    this.at = at;
    return number;
  }

  /**
   * Reads small whole numbers as long as they follow one another with a comma or a space between them. Most of a long
   * history consists of them. The last one stays unread, because only what follows tells whether it is complete.
   */
  readPlainNumbers(staged: StagedOperations): void {
    const { bytes } = this;
    let { at } = this;
    for (;;) {
      let digit = (bytes[at] as number) - 48;
      if (digit < 0 || digit > 9) return;
      let number = digit;
      let next = at + 1;
      for (; next < at + 9; next++) {
        digit = (bytes[next] as number) - 48;
        if (digit < 0 || digit > 9) break;
        number = number * 10 + digit;
      }
      const after = bytes[next] as number;
      if (after !== COMMA && after !== SPACE) return;
      staged.addElement(number);
      at = next + 1;
      if (bytes[at] === SPACE) at++;
      this.at = at;
    }
  }

  /** Passes over a value, which mostly is a number. */
  skipValue(): void {
    this.next();
    if (this.readSmallNumber() < 0) this.skip();
  }

  /** Passes over one form, of any kind. */
  skip(): void {
    let depth = 0;
    for (;;) {
      const byte = this.next();
      if (byte === HASH && !this.isJson) {
        // A set or a pattern: its braces or quotes follow.
        this.at++;
        continue;
      }
      if (byte === OPEN_BRACKET || byte === OPEN_BRACE || byte === OPEN_LIST) {
        this.at++;
        depth++;
      } else if (byte === CLOSE_BRACKET || byte === CLOSE_BRACE || byte === CLOSE_LIST) {
        if (depth === 0) throw this.unexpected('a value', String.fromCharCode(byte));
        this.at++;
        depth--;
      } else if (byte === 0) throw incomplete;
      else this.readWord();
      if (depth === 0) return;
    }
  }

  /** The text of the next form, as the file writes it. */
  readText(): string {
    this.next();
    const from = this.at;
    this.skip();
    return decoder.decode(this.bytes.subarray(from, this.at));
  }

  unexpected(expected: string, got: string): HistoryFormatError {
    return new HistoryFormatError(this.line, expected, JSON.stringify(got));
  }
}
