/**
 * Gives keys, clients and values numbers. Whole numbers in a file are mostly small, and then need no search in a map.
 */

const smallest = 1024;
const largestSmall = 1 << 22;

/** Keys or clients. The number 1 and the string "1" are different names. */
export class Names {
  #small = new Int32Array(smallest).fill(-1);
  readonly #numbers = new Map<number | string, number>();
  readonly #names: (number | string)[] = [];

  get count(): number {
    return this.#names.length;
  }

  numberOf(name: number | string): number {
    if (typeof name === 'string' || name < 0 || name >= largestSmall) return this.#find(name);
    if (name >= this.#small.length) {
      const larger = new Int32Array(Math.min(largestSmall, 2 ** Math.ceil(Math.log2(name + 1)))).fill(-1);
      larger.set(this.#small);
      this.#small = larger;
    }
    const known = this.#small[name] as number;
    if (known >= 0) return known;
    this.#small[name] = this.#names.push(name) - 1;
    return this.#names.length - 1;
  }

  nameOf(number: number): string {
    return String(this.#names[number]);
  }

  #find(name: number | string): number {
    const found = this.#numbers.get(name);
    if (found !== undefined) return found;
    this.#numbers.set(name, this.#names.push(name) - 1);
    return this.#names.length - 1;
  }
}

/** Values from 0 to this are their own codes. */
export const largestPlainValue = 0x3fffffff;
/** Other values have codes from here downwards. -1 and -2 have a meaning of their own. */
const firstOther = -3;

export class Values {
  readonly #others: string[] = [];
  readonly #codes = new Map<string, number>();

  /** The code of a value that is no small whole number. `text` is as the file writes it. */
  codeOf(text: string): number {
    const found = this.#codes.get(text);
    if (found !== undefined) return found;
    const code = firstOther - (this.#others.push(text) - 1);
    this.#codes.set(text, code);
    return code;
  }

  textOf(code: number): string {
    return code >= 0 ? String(code) : code === -1 ? 'nil' : (this.#others[firstOther - code] ?? 'unknown');
  }
}
