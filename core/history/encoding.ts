/** How lines become the bytes of a file: as they are, or compressed while the file grows. */
import { constants, crc32, deflateRawSync } from 'node:zlib';

export interface Encoder {
  /** The next bytes of the file. With these, a reader gets the whole text so far. */
  encode(text: string): Buffer;
  /** The last bytes of the file. Later calls return nothing. */
  end(): Buffer;
}

const nothing = Buffer.alloc(0);
export const plain: Encoder = { encode: (text) => Buffer.from(text), end: () => nothing };

const header = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff]);
/** An empty block that is marked as the last one. */
const lastBlock = Buffer.from([3, 0]);
/** How far back compressed data can refer to earlier text. */
const windowBytes = 32 * 1024;
/**
 * Lines of traffic are full of digests and times, in which short matches only cost room. This level and strategy make
 * them 7 % smaller.
 */
const tuning = { level: 7, strategy: constants.Z_FILTERED, finishFlush: constants.Z_SYNC_FLUSH };

/**
 * Writes a gzip file in pieces that end at whole bytes. The text before a piece serves as its dictionary, so many short
 * pieces compress nearly as well as one long text. Unlike a stream, this can also write the rest synchronously when the
 * process exits.
 */
export class GzipEncoder implements Encoder {
  #window: Buffer = nothing;
  #sum = 0;
  #length = 0;
  #hasBegun = false;
  #hasEnded = false;

  encode(text: string): Buffer {
    const bytes = Buffer.from(text);
    if (bytes.length === 0) return nothing;
    const options = { ...tuning, ...(this.#window.length === 0 ? {} : { dictionary: this.#window }) };
    const compressed = deflateRawSync(bytes, options);
    this.#window = Buffer.concat([this.#window, bytes.subarray(-windowBytes)]).subarray(-windowBytes);
    this.#sum = crc32(bytes, this.#sum);
    this.#length = (this.#length + bytes.length) % 2 ** 32;
    return this.#begun(compressed);
  }

  end(): Buffer {
    if (this.#hasEnded) return nothing;
    this.#hasEnded = true;
    const sums = Buffer.alloc(8);
    sums.writeUInt32LE(this.#sum, 0);
    sums.writeUInt32LE(this.#length, 4);
    return this.#begun(Buffer.concat([lastBlock, sums]));
  }

  #begun(bytes: Buffer): Buffer {
    if (this.#hasBegun) return bytes;
    this.#hasBegun = true;
    return Buffer.concat([header, bytes]);
  }
}
