/**
 * Finds the packets of one side: a length of three bytes, a sequence number, and a payload. A payload of 16 MB goes on
 * in the next packet. Only its beginning is read; the rest is skipped by its length.
 */
export const headerBytes = 4;
export const payloadBytesMax = 0xff_ff_ff;
const nothing = Buffer.alloc(0);

export interface Visitor {
  /** How many bytes of the payload `began` must see. `undefined`: this is no packet, and no more follow. */
  wants(length: number, sequence: number): number | undefined;
  /** A packet begins at `at`. Returns `false` if it isn't understood. */
  began(bytes: Buffer, at: number, length: number): boolean;
  /** The payload ended before `at`. */
  ended(at: number): void;
}

export class Packets {
  kept: Buffer = nothing;
  #left = 0;
  #goesOn = false;

  /** What was kept, with the new bytes behind it. */
  join(bytes: Buffer): Buffer {
    return this.kept.length === 0 ? bytes : Buffer.concat([this.kept, bytes]);
  }

  /** Scans joined bytes, and keeps those from `end` on. `isOver`: they are no packets, and aren't kept. */
  scan(bytes: Buffer, visitor: Visitor): { readonly end: number; readonly isOver: boolean } {
    this.kept = nothing;
    let at = 0;
    while (at < bytes.length) {
      if (this.#left === 0) {
        if (bytes.length - at < headerBytes) break;
        const length = bytes.readUIntLE(at, 3);
        if (!this.#goesOn) {
          const wanted = visitor.wants(length, bytes[at + 3] ?? 0);
          if (wanted === undefined) return { end: at, isOver: true };
          if (bytes.length - at < headerBytes + Math.min(length, wanted)) break;
          if (!visitor.began(bytes, at, length)) return { end: at, isOver: true };
        }
        this.#left = headerBytes + length;
        this.#goesOn = length === payloadBytesMax;
      }
      const end = Math.min(bytes.length, at + this.#left);
      this.#left -= end - at;
      at = end;
      if (this.#left === 0 && !this.#goesOn) visitor.ended(at);
    }
    if (at < bytes.length) this.kept = bytes.subarray(at);
    return { end: at, isOver: false };
  }
}

/** Reads the fields of a payload in turn. Behind its end, all bytes are 0. */
export class Fields {
  readonly #bytes: Buffer;
  readonly #end: number;
  at: number;

  constructor(bytes: Buffer, at: number, end: number) {
    this.#bytes = bytes;
    this.at = at;
    this.#end = end;
  }

  get left(): number {
    return this.#end - this.at;
  }

  integer(size: number): number {
    let value = 0;
    for (let at = this.at + size - 1; at >= this.at; at -= 1)
      value = value * 256 + (at < this.#end ? (this.#bytes[at] ?? 0) : 0);
    this.at += size;
    return value;
  }

  /** A length-encoded integer. */
  count(): number {
    const first = this.integer(1);
    if (first === 0xfc) return this.integer(2);
    if (first === 0xfd) return this.integer(3);
    return first === 0xfe ? this.integer(8) : first;
  }

  /** Stops at the end: a length may be so large that positions behind it can't be counted. */
  skip(size: number): this {
    this.at = Math.min(this.#end, this.at + size);
    return this;
  }

  rest(): string {
    return this.left > 0 ? this.#bytes.toString('utf8', this.at, this.#end) : '';
  }
}

export function packet(sequence: number, payload: Buffer): Buffer {
  const header = Buffer.alloc(headerBytes, sequence);
  header.writeUIntLE(payload.length, 0, 3);
  return Buffer.concat([header, payload]);
}
