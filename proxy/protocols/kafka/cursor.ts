/** Reads the primitive types of Kafka's protocol, one after the other. */

/** Thrown when the bytes end. It is made once, because its stack would cost more than reading a message. */
export const outOfBytes = new RangeError('the message ends in the middle of a field');

export class Cursor {
  readonly bytes: Buffer;
  at: number;

  constructor(bytes: Buffer, at = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  /** Returns where these bytes begin. */
  skip(count: number): number {
    const { at } = this;
    if (!(count >= 0 && at + count <= this.bytes.length)) throw outOfBytes;
    this.at = at + count;
    return at;
  }

  int8(): number {
    return this.bytes.readInt8(this.skip(1));
  }

  int16(): number {
    return this.bytes.readInt16BE(this.skip(2));
  }

  int32(): number {
    return this.bytes.readInt32BE(this.skip(4));
  }

  /** Exact for all offsets and producer ids that a cluster reaches. */
  int64(): number {
    return this.int32() * 2 ** 32 + (this.int32() >>> 0);
  }

  unsignedVarint(): number {
    for (let value = 0, weight = 1; weight < 2 ** 70; weight *= 128) {
      const byte = this.bytes[this.skip(1)] ?? 0;
      value += (byte & 0x7f) * weight;
      if (byte < 0x80) return value;
    }
    throw outOfBytes;
  }

  /** In zigzag encoding. */
  varint(): number {
    const value = this.unsignedVarint();
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
  }
}

/** Runs `read` as far as the bytes go. Returns whether it came to its end. */
export function readsToEnd(read: () => void): boolean {
  try {
    read();
    return true;
  } catch (error) {
    if (error !== outOfBytes) throw error;
    return false;
  }
}
