/**
 * Finds the messages of one side: a type of one byte, a length of four bytes that counts itself, and a body. Only the
 * beginning of a body is read; the rest is skipped by its length.
 */

export const headerBytes = 5;
const nothing = Buffer.alloc(0);

export interface Visitor {
  /** `types` of messages that this side may send. */
  readonly types: string;
  /** How many bytes of its body `began` wants to see, by type. */
  readonly read: Readonly<Record<string, number>>;
  /** A message of `size` bytes begins at `at`. `body` is its beginning, or empty. */
  began(type: string, body: Buffer, at: number, size: number): void;
  /** A message ended before `at`. Returns `true` if no messages follow. */
  ended(type: string, at: number): boolean;
}

export class Scanner {
  #kept: Buffer = nothing;
  /** How many of the kept bytes were scanned before. */
  #scanned = 0;
  #type = '';
  #left = 0;

  get kept(): Buffer {
    return this.#kept;
  }

  /** What was kept, with the new bytes behind it. */
  join(bytes: Buffer): Buffer {
    return this.#kept.length === 0 ? bytes : Buffer.concat([this.#kept, bytes]);
  }

  /**
   * Scans joined bytes. `end` is the index after the last byte that belongs to a known message. `isOver`: what follows
   * are no messages.
   */
  scan(bytes: Buffer, visitor: Visitor): { readonly end: number; readonly isOver: boolean } {
    let at = this.#scanned;
    while (at < bytes.length) {
      if (this.#left > 0) {
        const end = Math.min(bytes.length, at + this.#left);
        this.#left -= end - at;
        at = end;
        if (this.#left === 0 && visitor.ended(this.#type, at)) return { end: at, isOver: true };
        continue;
      }
      const type = String.fromCharCode(bytes[at] ?? 0);
      if (!visitor.types.includes(type)) return { end: at, isOver: true };
      if (bytes.length - at < headerBytes) break;
      const length = bytes.readUInt32BE(at + 1);
      if (length < headerBytes - 1) return { end: at, isOver: true };
      const known = Math.min(length + 1, headerBytes + (visitor.read[type] ?? 0));
      if (bytes.length - at < known) break;
      const body = known === headerBytes ? nothing : bytes.subarray(at + headerBytes, at + known);
      visitor.began(type, body, at, length + 1);
      this.#type = type;
      this.#left = length + 1;
    }
    return { end: at, isOver: false };
  }

  /** Keeps the bytes from `from` on. They were scanned up to `end`. */
  keep(bytes: Buffer, from: number, end: number): void {
    this.#kept = from === bytes.length ? nothing : bytes.subarray(from);
    this.#scanned = end - from;
  }
}
