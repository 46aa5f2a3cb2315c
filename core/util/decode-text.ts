/**
 * Decodes the bytes of a text file in UTF-8 or UTF-16. Bytes that aren't UTF-8 are read as Latin-1, because
 * replacement characters would make different values equal.
 */
export interface Decoder {
  write(bytes: Buffer): string;
  /** The text of the last bytes, if they are incomplete. */
  end(): string;
}

/** `beginning`: the first bytes of the file. */
export function decoderFor(beginning: Buffer): Decoder {
  const order = utf16Order(beginning);
  return order === undefined
    ? new InPieces(utf8Length, decodeUtf8)
    : new InPieces(utf16Length(order), decodeUtf16(order));
}

export function decodeText(bytes: Buffer): string {
  const decoder = decoderFor(bytes);
  return decoder.write(bytes) + decoder.end();
}

type ByteOrder = 'little' | 'big';

/** How many bytes show whether every second one is 0. */
const sampleBytes = 64;

/**
 * Without a byte-order mark, UTF-16 shows by its zeros: in most languages, half of the bytes or nearly so are 0, and
 * always the same half.
 */
function utf16Order(beginning: Buffer): ByteOrder | undefined {
  if (beginning[0] === 0xff && beginning[1] === 0xfe) return 'little';
  if (beginning[0] === 0xfe && beginning[1] === 0xff) return 'big';
  const zeros = [0, 0];
  const sample = beginning.subarray(0, sampleBytes);
  for (const [at, byte] of sample.entries()) if (byte === 0) zeros[at % 2] = (zeros[at % 2] as number) + 1;
  const [even = 0, odd = 0] = zeros;
  const isHalfOf = (zeroes: number, others: number): boolean => zeroes * 4 > sample.length && zeroes > 4 * others;
  return isHalfOf(odd, even) ? 'little' : isHalfOf(even, odd) ? 'big' : undefined;
}

/** Keeps the bytes of an incomplete character until the rest of it comes. */
class InPieces implements Decoder {
  readonly #completeLength: (bytes: Buffer) => number;
  readonly #decode: (bytes: Buffer) => string;
  #rest: Buffer = Buffer.alloc(0);

  constructor(completeLength: (bytes: Buffer) => number, decode: (bytes: Buffer) => string) {
    this.#completeLength = completeLength;
    this.#decode = decode;
  }

  write(bytes: Buffer): string {
    const all = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]);
    const length = this.#completeLength(all);
    this.#rest = all.subarray(length);
    return this.#decode(all.subarray(0, length));
  }

  end(): string {
    return this.#decode(this.#rest);
  }
}

/** How many bytes a character has in UTF-8 that begins with this byte. */
const lengthFrom = (byte: number): number => (byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : byte >= 0xc0 ? 2 : 1);

function utf8Length(bytes: Buffer): number {
  for (let at = bytes.length - 1; at >= 0 && at >= bytes.length - 3; at--) {
    const byte = bytes[at] as number;
    if ((byte & 0xc0) !== 0x80) return at + lengthFrom(byte) > bytes.length ? at : bytes.length;
  }
  return bytes.length;
}

const replacement = '\uFFFD';

function decodeUtf8(bytes: Buffer): string {
  const text = bytes.toString('utf8');
  if (!text.includes(replacement)) return text;
  const parts: string[] = [];
  for (let at = 0; at < bytes.length;) {
    const end = at + lengthFrom(bytes[at] as number);
    const character = bytes.toString('utf8', at, end);
    // The file may also contain the replacement character itself.
    const isValid = !character.includes(replacement) || bytes.toString('latin1', at, end) === '\u00EF\u00BF\u00BD';
    parts.push(isValid ? character : String.fromCharCode(bytes[at] as number));
    at = isValid ? end : at + 1;
  }
  return parts.join('');
}

const utf16Length =
  (order: ByteOrder) =>
  (bytes: Buffer): number => {
    const even = bytes.length - (bytes.length % 2);
    if (even === 0) return 0;
    const last = order === 'little' ? bytes.readUInt16LE(even - 2) : bytes.readUInt16BE(even - 2);
    // The first half of a pair.
    return last >= 0xd800 && last < 0xdc00 ? even - 2 : even;
  };

const decodeUtf16 =
  (order: ByteOrder) =>
  (bytes: Buffer): string => {
    if (order === 'little') return bytes.toString('utf16le');
    return Buffer.from(bytes.subarray(0, bytes.length - (bytes.length % 2)))
      .swap16()
      .toString('utf16le');
  };
