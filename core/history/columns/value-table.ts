/**
 * Numbers the values of a history, so that a column can hold them. Equal values have the same code. A whole number from
 * 0 to 2³⁰ is its own code; all other values have negative ones.
 */
const firstInTable = 2 ** 30;

/** `null` comes in most entries, so its code is fixed. */
export const NULL = -1;

export class ValueTable {
  /** `-1 - code` → the value. */
  readonly #values: unknown[] = [null, true, false];
  readonly #numbers = new Map<number, number>();
  readonly #lists = new Map<string, number>();
  readonly #pairs = new CodeHashes();
  readonly #texts = new CodeHashes();

  at(code: number): unknown {
    return code >= 0 ? code : this.#values[-1 - code];
  }

  /** How many codes are negative. */
  get size(): number {
    return this.#values.length;
  }

  truth(value: boolean): number {
    return value ? -2 : -3;
  }

  number(value: number): number {
    if (value >= 0 && value < firstInTable) return value;
    return this.#numbers.get(value) ?? this.#remember(this.#numbers, value, value);
  }

  /** ASCII without escapes. `hash`: the same for the same text. */
  text(bytes: Buffer, from: number, to: number, hash: number): number {
    const texts = this.#texts;
    for (let slot = texts.first(hash); ; slot = texts.next(slot)) {
      const code = texts.codeIn(slot);
      if (code === 0) return texts.put(slot, hash, this.add(bytes.toString('latin1', from, to)));
      if (texts.hashIn(slot) === hash && isText(this.#values[-1 - code] as string, bytes, from, to)) return code;
    }
  }

  /** `codes`: the values in the list. */
  list(codes: readonly number[]): number {
    if (codes.length === 2) return this.pair(codes[0] as number, codes[1] as number);
    const name = codes.join();
    return (
      this.#lists.get(name) ??
      this.#remember(
        this.#lists,
        name,
        codes.map((code) => this.at(code)),
      )
    );
  }

  /** Compare-and-sets have pairs, and may all have different ones. */
  pair(first: number, second: number): number {
    const pairs = this.#pairs;
    const hash = (Math.imul(first, 0x9e3779b1) ^ Math.imul(second, 0x85ebca6b)) | 0;
    for (let slot = pairs.first(hash); ; slot = pairs.next(slot)) {
      const code = pairs.codeIn(slot);
      if (code === 0) return pairs.put(slot, hash, this.add([this.at(first), this.at(second)]));
      if (pairs.hashIn(slot) !== hash) continue;
      const [one, other] = this.#values[-1 - code] as readonly [unknown, unknown];
      // A list within the pair is the same object each time.
      if (one === this.at(first) && other === this.at(second)) return code;
    }
  }

  /** Gives the value a code of its own. */
  add(value: unknown): number {
    this.#values.push(value);
    return -this.#values.length;
  }

  #remember<Name>(codes: Map<Name, number>, name: Name, value: unknown): number {
    const code = this.add(value);
    codes.set(name, code);
    return code;
  }
}

function isText(text: string, bytes: Buffer, from: number, to: number): boolean {
  if (text.length !== to - from) return false;
  for (let at = 0; at < text.length; at++) if (text.charCodeAt(at) !== bytes[from + at]) return false;
  return true;
}

/** A hash table of codes, with open addressing. Code 0 stands for an empty slot. */
class CodeHashes {
  #codes = new Int32Array(1024);
  #hashes = new Int32Array(1024);
  #used = 0;

  first(hash: number): number {
    return (hash ^ (hash >>> 15)) & (this.#codes.length - 1);
  }

  next(slot: number): number {
    return (slot + 1) & (this.#codes.length - 1);
  }

  codeIn(slot: number): number {
    return this.#codes[slot] as number;
  }

  hashIn(slot: number): number {
    return this.#hashes[slot] as number;
  }

  put(slot: number, hash: number, code: number): number {
    this.#codes[slot] = code;
    this.#hashes[slot] = hash;
    if (++this.#used * 2 > this.#codes.length) this.#grow();
    return code;
  }

  #grow(): void {
    const [codes, hashes] = [this.#codes, this.#hashes];
    this.#codes = new Int32Array(codes.length * 4);
    this.#hashes = new Int32Array(codes.length * 4);
    for (const [old, code] of codes.entries()) {
      if (code === 0) continue;
      const hash = hashes[old] as number;
      let slot = this.first(hash);
      while (this.codeIn(slot) !== 0) slot = this.next(slot);
      this.#codes[slot] = code;
      this.#hashes[slot] = hash;
    }
  }
}
