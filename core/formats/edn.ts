/**
 * Reads the part of EDN (Clojure's data notation) that Jepsen and Knossos use in histories. Keywords become their names
 * (`:read` → `"read"`), maps become objects, and lists, vectors and sets become arrays. Tags are dropped. An integer
 * that is too large for a double becomes a string of its digits, so that different values stay different. The members
 * of a set are sorted, so that equal sets stay equal whatever order they were printed in.
 */
import { maxDigits, maxNesting } from './limits.ts';
import { textOf } from './text-of.ts';

export class EdnError extends Error {
  /** Position of the error in the text. */
  readonly offset: number;
  readonly expected: string;
  readonly got: string | undefined;

  constructor(expected: string, offset: number, got?: string) {
    super(`expected ${expected}${got === undefined ? '' : `, got ${got}`}`);
    this.expected = expected;
    this.got = got;
    this.name = 'EdnError';
    this.offset = offset;
  }
}

/** The text has no mistake, but ends within a form. */
class EarlyEnd extends EdnError {}

/**
 * A keyword. It is not a plain string, because the meaning can differ: the keyword `:timed-out` in place of a value is
 * an error.
 */
export class Keyword {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }
}

/** Parses a text with exactly one form. Keywords are `Keyword` objects; `plain` converts them. */
export function parseEdn(text: string): unknown {
  const reader = new EdnReader(text);
  const form = reader.form();
  reader.skip();
  if (reader.at < text.length)
    throw new EdnError(
      'one form',
      reader.at,
      `more after it: ${JSON.stringify(text.slice(reader.at, reader.at + 20))}`,
    );
  return form;
}

/** Parses the first form of a text, and returns the rest of the text. */
export function parseFirstEdn(text: string): { readonly form: unknown; readonly rest: string } {
  const reader = new EdnReader(text);
  const form = reader.form();
  return { form, rest: text.slice(reader.at) };
}

/** Is this text the beginning of a form, without a mistake so far? */
export function endsEarly(text: string): boolean {
  try {
    parseFirstEdn(text);
    return false;
  } catch (error) {
    if (error instanceof EdnError) return error instanceof EarlyEnd;
    throw error;
  }
}

/** Converts a parsed form to plain JSON. */
export function plain(form: unknown): unknown {
  if (form instanceof Keyword) return form.name;
  if (typeof form === 'bigint') return String(form);
  if (Array.isArray(form)) return form.map(plain);
  if (form instanceof Map) return Object.fromEntries([...form].map(([name, value]) => [nameOf(name), plain(value)]));
  return form;
}

function nameOf(form: unknown): string {
  const value = plain(form);
  return typeof value === 'string' ? value : JSON.stringify(value);
}

function inOrder(members: readonly unknown[]): unknown[] {
  const texts = new Map(members.map((member) => [member, textOf(plain(member))]));
  return members.toSorted((a, b) => ((texts.get(a) ?? '') < (texts.get(b) ?? '') ? -1 : 1));
}

const closing: Readonly<Record<string, string>> = { '[': ']', '(': ')', '{': '}' };
const named: Readonly<Record<string, unknown>> = {
  nil: null,
  true: true,
  false: false,
  '##Inf': Infinity,
  '##-Inf': -Infinity,
  '##NaN': Number.NaN,
};
const characters: Readonly<Record<string, string>> = {
  newline: '\n',
  space: ' ',
  tab: '\t',
  return: '\r',
  backspace: '\b',
  formfeed: '\f',
};
const escapes: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  b: '\b',
  f: '\f',
  '"': '"',
  '\\': '\\',
  '/': '/',
};
const delimiter = /[\s,;"()[\]{}]/;
const endOfPlainText = /["\\]/g;
const lineBreak = /[\n\r]/g;

/**
 * The end of a comment that begins at `from`: the next `\n` or `\r`, as in Clojure's reader. `undefined`: the text ends
 * first.
 */
export function commentEnd(text: string, from: number): number | undefined {
  lineBreak.lastIndex = from;
  return lineBreak.exec(text)?.index;
}

class EdnReader {
  readonly #text: string;
  at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
  }

  /** Skips white space, commas, comments and discarded forms. */
  skip(): void {
    for (;;) {
      const next = this.#text[this.at];
      if (next === undefined) return;
      if (next === ',' || /\s/.test(next)) this.at++;
      else if (next === ';') {
        const end = commentEnd(this.#text, this.at);
        this.at = end === undefined ? this.#text.length : end + 1;
      } else if (next === '#' && this.#text[this.at + 1] === '_') {
        this.at += 2;
        this.#inner();
      } else return;
    }
  }

  form(): unknown {
    this.skip();
    const start = this.at;
    const next = this.#text[start];
    if (next === undefined) throw new EarlyEnd('a form', start, 'the end of the text');
    if (next === '"') return this.#string();
    if (next === '[' || next === '(') return this.#sequence(closing[next] as string);
    if (next === '{') return this.#map();
    if (next === '#') return this.#dispatch();
    if (next === '\\') return this.#character();
    if (next === ')' || next === ']' || next === '}') throw new EdnError('a form', start, `an unmatched ${next}`);
    return this.#atom(this.#token());
  }

  /** The form after a tag or `#_`. */
  #inner(): unknown {
    this.#descend();
    const form = this.form();
    this.#depth--;
    return form;
  }

  /** The reader calls itself for each bracket, tag and `#_`, so it would run out of stack. */
  #descend(): void {
    if (++this.#depth > maxNesting)
      throw new EdnError(`values nested at most ${maxNesting} deep`, this.at, 'a value that is nested deeper');
  }

  #token(): string {
    const start = this.at;
    while (this.at < this.#text.length && !delimiter.test(this.#text[this.at] as string)) this.at++;
    return this.#text.slice(start, this.at);
  }

  #atom(token: string): unknown {
    if (Object.hasOwn(named, token)) return named[token];
    if (token.startsWith(':') && token.length > 1) return new Keyword(token.slice(1));
    if (/^[+-]?\d+N?$/.test(token)) {
      const digits = token.replace('N', '').replace('+', '');
      if (digits.length > maxDigits)
        throw new EdnError(
          `a number with at most ${maxDigits} digits`,
          this.at,
          `a number with ${digits.length} digits`,
        );
      const number = Number(digits);
      return Number.isSafeInteger(number) ? number : BigInt(digits);
    }
    if (/^[+-]?\d+(\.\d*)?([eE][+-]?\d+)?M?$/.test(token)) return Number(token.replace('M', ''));
    if (token === '') throw new EdnError('a form', this.at, JSON.stringify(this.#text[this.at]));
    // A symbol becomes its name.
    return token;
  }

  #sequence(end: string): unknown[] {
    const start = this.at++;
    const forms: unknown[] = [];
    this.#descend();
    for (;;) {
      this.skip();
      const next = this.#text[this.at];
      if (next === undefined) throw new EarlyEnd(`${end} to close what begins here`, start);
      if (next === end) {
        this.at++;
        this.#depth--;
        return forms;
      }
      forms.push(this.form());
    }
  }

  #map(): Map<unknown, unknown> {
    const start = this.at;
    const forms = this.#sequence('}');
    if (forms.length % 2 === 1)
      throw new EdnError('a map to have a value for each key', start, 'an odd number of forms');
    const map = new Map<unknown, unknown>();
    for (let at = 0; at < forms.length; at += 2) map.set(plain(forms[at]), forms[at + 1]);
    return map;
  }

  #dispatch(): unknown {
    const next = this.#text[this.at + 1];
    if (next === '{') {
      this.at++;
      return inOrder(this.#sequence('}'));
    }
    if (next === '#') return this.#atom(this.#token());
    this.at++;
    const tag = this.#token();
    if (tag === '' && next !== undefined) throw new EdnError('a tag after #', this.at);
    return this.#inner();
  }

  #character(): string {
    const token = this.#token();
    const name = token.slice(1);
    if (name === '') return this.#text[this.at++] ?? '';
    return (
      characters[name] ??
      (/^u[0-9a-fA-F]{4}$/.test(name) ? String.fromCharCode(Number.parseInt(name.slice(1), 16)) : name)
    );
  }

  #string(): string {
    const start = this.at++;
    let value = '';
    for (;;) {
      endOfPlainText.lastIndex = this.at;
      const end = endOfPlainText.exec(this.#text)?.index;
      if (end === undefined) throw new EarlyEnd('" to close the string that begins here', start);
      value += this.#text.slice(this.at, end);
      this.at = end + 1;
      if (this.#text[end] === '"') return value;
      value += this.#escape();
    }
  }

  #escape(): string {
    if (/^(?:u[0-9a-fA-F]{0,3})?$/.test(this.#text.slice(this.at, this.at + 5)))
      throw new EarlyEnd('an escape in a string', this.at, 'the end of the text');
    const letter = this.#text[this.at++] ?? '';
    if (letter === 'u') {
      const code = this.#text.slice(this.at, this.at + 4);
      if (!/^[0-9a-fA-F]{4}$/.test(code))
        throw new EdnError('four hexadecimal digits after \\u', this.at, JSON.stringify(code));
      this.at += 4;
      return String.fromCharCode(Number.parseInt(code, 16));
    }
    const value = escapes[letter];
    if (value === undefined) throw new EdnError('a known escape in a string', this.at - 2, `\\${letter}`);
    return value;
  }
}
