/**
 * Reads the simple parts of an entry, character by character: short numbers, strings without escapes, and words. Most
 * entries have nothing else, and this takes much less time and memory than a full parser.
 *
 * Anything else needs the slow path. Then the position moves to the last line end, where nothing matches any more, so a
 * caller needs no checks in between.
 */
import { BACKSLASH, isDigit, MINUS, POINT, QUOTE, SPACE, ZERO } from './characters.ts';

/** Longer numbers may need more digits than a double has. */
const maxDigits = 15;
/** Seconds since 1970 with this many places have one digit more, and a double still tells them apart. */
const microsecondPlaces = 6;
const maxWordLength = 40;
const knownWords = 4096;

export class FastScanner {
  #text = '';
  at = 0;
  /** The position of the last line end. The text after it may be incomplete. */
  #end = 0;
  /** Hash → a word with this hash. The same few words come in all entries, so each is in memory only once. */
  readonly #words: (string | undefined)[] = new Array<string | undefined>(knownWords).fill(undefined);

  /** `end`: the position of a line end. Nothing after it is read. */
  open(text: string, from: number, end: number): void {
    this.#text = text;
    this.at = from;
    this.#end = end;
  }

  get next(): number {
    return this.#text.charCodeAt(this.at);
  }

  codeAt(position: number): number {
    return this.#text.charCodeAt(position);
  }

  /** Goes on after `character`, if it comes next. */
  take(character: number): boolean {
    if (this.#text.charCodeAt(this.at) !== character) return false;
    this.at++;
    return true;
  }

  skipSpaces(): void {
    while (this.#text.charCodeAt(this.at) === SPACE) this.at++;
  }

  /** Returns `undefined`, which stands for a value that needs the slow path. */
  giveUp(): undefined {
    this.at = this.#end;
    return undefined;
  }

  /** The caller has to check that no exponent follows. */
  number(): number | undefined {
    const text = this.#text;
    const isNegative = text.charCodeAt(this.at) === MINUS;
    const from = isNegative ? this.at + 1 : this.at;
    let at = from;
    let value = 0;
    for (let next = text.charCodeAt(at); isDigit(next); next = text.charCodeAt(++at))
      value = value * 10 + (next - ZERO);
    const length = at - from;
    // JSON has no numbers such as 007, and -0 isn't 0.
    if (length === 0 || length > maxDigits || (text.charCodeAt(from) === ZERO && (length > 1 || isNegative)))
      return this.giveUp();
    this.at = at;
    const size = text.charCodeAt(at) === POINT ? this.#withFraction(value, length) : value;
    return isNegative && size !== undefined ? -size : size;
  }

  /** One division of two exact numbers rounds as a full parser does. */
  #withFraction(whole: number, wholeDigits: number): number | undefined {
    const text = this.#text;
    const from = ++this.at;
    let digits = whole;
    let divisor = 1;
    for (let next = text.charCodeAt(from); isDigit(next); next = text.charCodeAt(++this.at)) {
      digits = digits * 10 + (next - ZERO);
      divisor *= 10;
    }
    const places = this.at - from;
    const fits = wholeDigits + places <= maxDigits || (places <= microsecondPlaces && Number.isSafeInteger(digits));
    return places > 0 && fits ? digits / divisor : this.giveUp();
  }

  /** The string whose first quote comes next. */
  quoted(): string | undefined {
    const text = this.#text;
    const from = this.at + 1;
    let at = from;
    let hash = 0;
    for (let next = text.charCodeAt(at); next !== QUOTE; next = text.charCodeAt(++at)) {
      if (next < SPACE || next === BACKSLASH) return this.giveUp();
      hash = (hash * 31 + next) | 0;
    }
    this.at = at + 1;
    return this.#word(from, at, hash);
  }

  /** A name such as `write` or `compare-and-set`. */
  name(): string | undefined {
    const text = this.#text;
    const from = this.at;
    let at = from;
    let hash = 0;
    for (let next = text.charCodeAt(at); isNameCharacter(next); next = text.charCodeAt(++at))
      hash = (hash * 31 + next) | 0;
    if (at === from) return this.giveUp();
    this.at = at;
    return this.#word(from, at, hash);
  }

  #word(from: number, to: number, hash: number): string {
    const text = this.#text;
    const length = to - from;
    if (length > maxWordLength) return detached(text.slice(from, to));
    const slot = (hash ^ (hash >>> 12)) & (knownWords - 1);
    const known = this.#words[slot];
    if (known !== undefined && known.length === length) {
      let same = 0;
      while (same < length && known.charCodeAt(same) === text.charCodeAt(from + same)) same++;
      if (same === length) return known;
    }
    const word = detached(text.slice(from, to));
    this.#words[slot] = word;
    return word;
  }
}

/** `-`, digits, letters and `_`. */
const isNameCharacter = (code: number): boolean =>
  (code >= 97 && code <= 122) || code === MINUS || isDigit(code) || (code >= 65 && code <= 90) || code === 95;

/**
 * Copies a part of a text. The engine would keep the whole text in memory for it. The part has no quotes and no
 * escapes.
 */
const detached = (part: string): string => JSON.parse(`"${part}"`) as string;
