/**
 * Canonical strings: two plain JSON values have the same string exactly when they are equal. Checkers compare and look
 * up values by this string. `{a, b}` and `{b, a}` are then the same value, and a key such as `__proto__` is safe, as it
 * would not be in a plain object used as a dictionary.
 */

/** The order of an object's properties does not matter. Types do: `1` and `"1"` differ, `0` and `-0` do not. */
export function canonical(value: unknown): string {
  switch (typeof value) {
    case 'string':
      return JSON.stringify(value);
    case 'number':
      return value === 0 ? '0' : String(value);
    case 'boolean':
      return value ? 'true' : 'false';
    case 'bigint':
      return `${value}`;
    case 'undefined':
      return 'null';
    case 'object':
      return value === null ? 'null' : Array.isArray(value) ? canonicalArray(value) : canonicalObject(value);
    case 'symbol':
    case 'function':
      throw new TypeError(`A value in a history must be plain JSON, got a ${typeof value}.`);
  }
}

function canonicalArray(values: readonly unknown[]): string {
  return `[${values.map(canonical).join(',')}]`;
}

function canonicalObject(value: object): string {
  const properties = Object.entries(value)
    .filter(([, property]) => property !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
    .map(([name, property]) => `${JSON.stringify(name)}:${canonical(property)}`);
  return `{${properties.join(',')}}`;
}

export function sameValue(a: unknown, b: unknown): boolean {
  return a === b || canonical(a) === canonical(b);
}

/** The table of small integers has at most this many entries for each value in the interner. */
const MAX_ENTRIES_PER_VALUE = 8;
const MIN_TABLE_LENGTH = 64;

/** Gives each distinct value an id: 0, 1, 2, … in the order of their first appearance. Equal values get the same id. */
export class Interner {
  /** Integer → its id + 1, or 0 if it has none. A table, because most values in histories are small integers. */
  #small = new Int32Array(0);
  readonly #primitives = new Map<unknown, number>();
  readonly #objects = new Map<string, number>();
  readonly #values: unknown[] = [];

  get size(): number {
    return this.#values.length;
  }

  intern(value: unknown): number {
    if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && this.#fitsTable(value))
      return this.#internSmall(value);
    const key = value === undefined ? null : value;
    const structured = typeof key === 'object' && key !== null;
    const known = structured ? this.#objects.get(canonical(key)) : this.#primitives.get(key);
    if (known !== undefined) return known;
    const id = this.#values.length;
    if (structured) this.#objects.set(canonical(key), id);
    else this.#primitives.set(key, id);
    this.#values.push(key);
    return id;
  }

  #internSmall(value: number): number {
    const known = this.#small[value] as number;
    if (known !== 0) return known - 1;
    this.#values.push(value);
    this.#small[value] = this.#values.length;
    return this.#values.length - 1;
  }

  /** Can the table hold this integer? Extends the table if needed, unless most of its entries would stay empty. */
  #fitsTable(value: number): boolean {
    const length = this.#small.length;
    if (value < length) return true;
    if (value >= MAX_ENTRIES_PER_VALUE * (this.#values.length + MIN_TABLE_LENGTH)) return false;
    const small = new Int32Array(Math.max(value + 1, 2 * length, MIN_TABLE_LENGTH));
    small.set(this.#small);
    // Copy the integers that were too large for the shorter table.
    for (const [key, id] of this.#primitives) if (typeof key === 'number' && key in small) small[key] = id + 1;
    this.#small = small;
    return true;
  }

  /** The value with this id. */
  at(id: number): unknown {
    return this.#values[id];
  }
}
