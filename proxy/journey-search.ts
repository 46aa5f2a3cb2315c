/**
 * Finds the journeys that a request belongs to. Their ids are ASCII with a common prefix, so a byte search finds them
 * in every protocol, without decoding the values.
 */
import { idLengths } from '../core/evidence/journeys.ts';

const wholeKey = new RegExp(`^[a-z0-9]{${idLengths.key}}$`);
/** So much of a key can be in an earlier chunk. */
const overlapBytes = idLengths.key - 1;

export class JourneySearch {
  readonly #prefix: string;
  #keys: Set<string> | undefined;
  #tail = '';

  constructor(prefix: string) {
    this.#prefix = prefix;
  }

  /** The distinct keys so far. `undefined`: there are none. */
  get keys(): readonly string[] | undefined {
    return this.#keys && [...this.#keys];
  }

  /** Searches the next bytes of a stream. */
  addChunk(bytes: Buffer): this {
    if (this.#tail !== '') this.addText(this.#tail + bytes.toString('latin1', 0, overlapBytes));
    for (let at = bytes.indexOf(this.#prefix); at !== -1; at = bytes.indexOf(this.#prefix, at + 1))
      this.#add(bytes.toString('latin1', at, at + idLengths.key));
    this.#tail = (this.#tail + bytes.toString('latin1', Math.max(0, bytes.length - overlapBytes))).slice(-overlapBytes);
    return this;
  }

  /** Searches a head after decoding, because HTTP/2 compresses it (HPACK). */
  addHead({ path, headers }: { readonly path: string; readonly headers: Readonly<Record<string, string>> }): this {
    this.addText(path);
    for (const value of Object.values(headers)) this.addText(value);
    return this;
  }

  addText(text: string): void {
    for (let at = text.indexOf(this.#prefix); at !== -1; at = text.indexOf(this.#prefix, at + 1))
      this.#add(text.slice(at, at + idLengths.key));
  }

  #add(key: string): void {
    if (!wholeKey.test(key)) return;
    this.#keys ??= new Set();
    this.#keys.add(key);
  }
}
