/** Reads the fields of a method or of a content header, one after the other. Throws a RangeError if one is cut off. */
export class Fields {
  readonly #bytes: Buffer;
  readonly #end: number;
  #at: number;

  constructor(bytes: Buffer, from: number, end: number) {
    this.#bytes = bytes;
    this.#at = from;
    this.#end = end;
  }

  skip(count: number): this {
    this.#take(count);
    return this;
  }

  /** Also up to eight flags in a row, of which the first is the lowest bit. */
  octet(): number {
    return this.#bytes.readUInt8(this.#take(1));
  }

  short(): number {
    return this.#bytes.readUInt16BE(this.#take(2));
  }

  long(): number {
    return this.#bytes.readUInt32BE(this.#take(4));
  }

  longLong(): number {
    return this.long() * 2 ** 32 + this.long();
  }

  shortString(): string {
    const from = this.#take(this.octet());
    return from === this.#at ? '' : this.#bytes.toString('utf8', from, this.#at);
  }

  table(): Buffer {
    return this.#bytes.subarray(this.#take(this.long()), this.#at);
  }

  #take(count: number): number {
    const from = this.#at;
    this.#at += count;
    if (this.#at > this.#end) throw new RangeError('a field ends behind its frame');
    return from;
  }
}
