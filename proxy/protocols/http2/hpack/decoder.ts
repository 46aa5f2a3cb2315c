/**
 * Decodes the header blocks that one side of a connection sends (RFC 7541). It must see all of them, in order, because
 * a block can refer to fields of earlier ones.
 */
import { Malformed } from '../malformed.ts';
import { decodeHuffman } from './huffman.ts';
import { type Field, sizeOf, Tables } from './tables.ts';

/** A few bytes can stand for a long field, again and again. */
const fieldsLimitBytes = 1024 * 1024;
/** Larger numbers would lose bits. None is needed: blocks are smaller. */
const numberLimit = 2 ** 31;

export class HeaderDecoder {
  readonly #tables = new Tables();
  #block: Buffer = Buffer.alloc(0);
  #at = 0;

  decode(block: Buffer): readonly Field[] {
    this.#block = block;
    this.#at = 0;
    const fields: Field[] = [];
    let bytes = 0;
    while (this.#at < block.length) {
      const field = this.#field();
      if (field === undefined) continue;
      fields.push(field);
      bytes += sizeOf(field);
      if (bytes > fieldsLimitBytes) throw new Malformed('the headers are too large');
    }
    return fields;
  }

  /** `undefined`: instead of a field there was a new size for the table. */
  #field(): Field | undefined {
    const first = this.#block[this.#at] ?? 0;
    if (first >= 0x80) return this.#tables.get(this.#number(7));
    if (first >= 0x40) {
      const field = this.#literal(6);
      this.#tables.add(field);
      return field;
    }
    if (first >= 0x20) {
      this.#tables.resize(this.#number(5));
      return undefined;
    }
    return this.#literal(4);
  }

  #literal(prefixBits: number): Field {
    const index = this.#number(prefixBits);
    const name = index === 0 ? this.#text() : this.#tables.get(index)[0];
    return [name, this.#text()];
  }

  #text(): string {
    const isHuffman = this.#byte() >= 0x80;
    this.#at -= 1;
    const length = this.#number(7);
    const from = this.#at;
    this.#at += length;
    if (this.#at > this.#block.length) throw new Malformed('a header block ends within a string');
    return isHuffman
      ? decodeHuffman(this.#block.subarray(from, this.#at))
      : this.#block.toString('latin1', from, this.#at);
  }

  /**
   * RFC 7541, 5.1: the last bits of a byte. If all of them are set, the number goes on in the bytes that follow, 7 bits
   * in each.
   */
  #number(prefixBits: number): number {
    const full = 2 ** prefixBits - 1;
    let value = this.#byte() & full;
    if (value < full) return value;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.#byte();
      value += (byte & 0x7f) * factor;
      if (value > numberLimit || factor > numberLimit) throw new Malformed('a number in a header block is too large');
      if (byte < 0x80) return value;
    }
  }

  #byte(): number {
    const byte = this.#block[this.#at];
    if (byte === undefined) throw new Malformed('a header block ends too early');
    this.#at += 1;
    return byte;
  }
}
