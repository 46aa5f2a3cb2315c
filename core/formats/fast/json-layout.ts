/**
 * Reads entries of JSON that have the same fields in the same order as the first one. One regular expression matches a
 * whole entry. The engine compiles it at once, whereas code that reads character by character is slow for the first ten
 * thousand lines.
 */
import type { FastFields } from './fields.ts';

const whole = '(0|[1-9]\\d{0,14})';
/** A longer part of a text would keep the whole text in memory. */
const word = '"([\\w./:-]{1,12})"';

/** What each field may hold. */
const patterns = {
  index: whole,
  time: whole,
  process: whole,
  intended: whole,
  type: word,
  f: word,
  key: word,
  node: word,
  value: `(?:null|${whole}|${word}|\\[${whole}, ?${whole}\\])`,
} as const;

type Name = keyof typeof patterns;

/** If so many more entries differ than fit, trying isn't worth it. */
const patience = 64;
const maxWords = 4096;

export class JsonLayout {
  readonly #pattern: RegExp;
  /** Field → its first group in the pattern, or 0 if the entries lack it. */
  readonly #groups: Record<Name, number> = {
    index: 0,
    time: 0,
    process: 0,
    intended: 0,
    type: 0,
    f: 0,
    key: 0,
    node: 0,
    value: 0,
  };
  /** The same few words come in all entries, so each is in memory only once. */
  readonly #words = new Map<string, string>();
  #patience = patience;

  /** `entry` took the fast path. Its `error` is left out, because most entries have none. */
  constructor(entry: string) {
    const names = Object.keys(JSON.parse(entry) as object).filter((name): name is Name => name in patterns);
    let group = 1;
    for (const name of names) {
      this.#groups[name] = group;
      group += name === 'value' ? 4 : 1;
    }
    this.#pattern = new RegExp(`\\{${names.map((name) => `"${name}": ?${patterns[name]}`).join(', ?')}\\}`, 'y');
  }

  /**
   * Returns the position after the entry that begins at `from`. `undefined`: it doesn't fit, and `fields` are as
   * before.
   */
  read(text: string, from: number, fields: FastFields): number | undefined {
    if (this.#patience === 0) return undefined;
    this.#pattern.lastIndex = from;
    const found = this.#pattern.exec(text);
    if (found === null) {
      this.#patience--;
      return undefined;
    }
    this.#patience++;
    const { index, time, process, intended, type, f, key, node, value } = this.#groups;
    if (index !== 0) fields.index = Number(found[index]);
    if (time !== 0) fields.time = Number(found[time]);
    if (process !== 0) fields.process = Number(found[process]);
    if (intended !== 0) fields.intended = Number(found[intended]);
    if (type !== 0) fields.type = this.#once(found[type] as string);
    if (f !== 0) fields.f = this.#once(found[f] as string);
    if (key !== 0) fields.key = this.#once(found[key] as string);
    if (node !== 0) fields.node = this.#once(found[node] as string);
    if (value !== 0) fields.value = this.#valueAt(found, value);
    return this.#pattern.lastIndex;
  }

  #valueAt(found: RegExpExecArray, group: number): unknown {
    if (found[group] !== undefined) return Number(found[group]);
    if (found[group + 2] !== undefined) return [Number(found[group + 2]), Number(found[group + 3])];
    const text = found[group + 1];
    return text === undefined ? null : this.#once(text);
  }

  #once(text: string): string {
    const known = this.#words.get(text);
    if (known !== undefined) return known;
    if (this.#words.size >= maxWords) return text;
    // The engine compares a short text from its own parser by address, and a match character by character.
    const shared = JSON.parse(`"${text}"`) as string;
    this.#words.set(shared, shared);
    return shared;
  }
}
