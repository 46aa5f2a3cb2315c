/**
 * Finds fields in BSON without decoding the others, and writes small documents. A document may be cut off or senseless:
 * its fields end where they can't be followed any more.
 */

const types = {
  double: 1,
  string: 2,
  document: 3,
  array: 4,
  binary: 5,
  objectId: 7,
  boolean: 8,
  regex: 11,
  int32: 16,
  int64: 18,
} as const;

/** The size of a value by its type. */
const fixedBytes = new Map([
  ...[6, 10, 127, 255].map((type) => [type, 0] as const),
  ...[types.double, 9, 17, types.int64].map((type) => [type, 8] as const),
  [types.objectId, 12],
  [types.boolean, 1],
  [types.int32, 4],
  [19, 16],
]);
/** These begin with a length, and are so much longer than it says. */
const bytesBesideLength = new Map([
  ...[types.document, types.array, 15].map((type) => [type, 0] as const),
  ...[types.string, 13, 14].map((type) => [type, 4] as const),
  [types.binary, 5],
  [12, 16],
]);

const textBytesMax = 200;

/** The index after a value, which may lie behind the bytes. Below `at` if it makes no sense. */
function endOfValue(bytes: Buffer, type: number, at: number): number {
  const fixed = fixedBytes.get(type);
  if (fixed !== undefined) return at + fixed;
  if (type === types.regex) {
    const pattern = bytes.indexOf(0, at);
    return pattern === -1 ? -1 : bytes.indexOf(0, pattern + 1) + 1;
  }
  const beside = bytesBesideLength.get(type);
  return beside === undefined || at + 4 > bytes.length ? -1 : at + beside + bytes.readInt32LE(at);
}

/** A field of a document: type and name from `from`, its value from `at` to `end`. */
export class Value {
  readonly #bytes: Buffer;
  readonly #type: number;
  readonly #from: number;
  readonly #at: number;
  readonly #end: number;
  #fields: readonly Value[] | undefined;

  private constructor(bytes: Buffer, type: number, from: number, at: number, end: number) {
    this.#bytes = bytes;
    this.#type = type;
    this.#from = from;
    this.#at = at;
    this.#end = end;
  }

  /** A document that is no field of another. `undefined` if none begins there. */
  static documentAt(bytes: Buffer, at: number): Value | undefined {
    const end = endOfValue(bytes, types.document, at);
    return end < at + 5 ? undefined : new Value(bytes, types.document, at, at, end);
  }

  get end(): number {
    return this.#end;
  }

  get isWhole(): boolean {
    return this.#end <= this.#bytes.length;
  }

  get isArray(): boolean {
    return this.#type === types.array;
  }

  get name(): string {
    return this.#bytes.toString('utf8', this.#from + 1, Math.min(this.#at - 1, this.#from + textBytesMax));
  }

  /** The whole field, to be copied into another document. */
  get encoded(): Buffer {
    return this.#bytes.subarray(this.#from, this.#end);
  }

  /** Those of a document, or the elements of an array. */
  get fields(): readonly Value[] {
    this.#fields ??= this.firstFields(Number.POSITIVE_INFINITY);
    return this.#fields;
  }

  firstFields(count: number): readonly Value[] {
    const bytes = this.#bytes;
    const fields: Value[] = [];
    if (this.#type !== types.document && this.#type !== types.array) return fields;
    const last = Math.min(this.#end - 1, bytes.length);
    for (let from = this.#at + 4; from < last && fields.length < count;) {
      let at = from + 1;
      while (at < last && bytes[at] !== 0) at += 1;
      at += 1;
      const type = bytes[from] ?? 0;
      const end = endOfValue(bytes, type, at);
      if (at > last || end < at || end >= this.#end) break;
      fields.push(new Value(bytes, type, from, at, end));
      from = end;
    }
    return fields;
  }

  /** `name` is ASCII. */
  get(name: string): Value | undefined {
    for (const field of this.fields) if (field.#isNamed(name)) return field;
    return undefined;
  }

  #isNamed(name: string): boolean {
    if (this.#at - this.#from - 2 !== name.length) return false;
    for (let at = 0; at < name.length; at += 1)
      if (this.#bytes[this.#from + 1 + at] !== name.charCodeAt(at)) return false;
    return true;
  }

  /** Also of a boolean, because servers and clients write flags in either way. */
  get number(): number | undefined {
    if (!this.isWhole) return undefined;
    switch (this.#type) {
      case types.int32:
        return this.#bytes.readInt32LE(this.#at);
      case types.double:
        return this.#bytes.readDoubleLE(this.#at);
      case types.int64:
        return Number(this.#bytes.readBigInt64LE(this.#at));
      case types.boolean:
        return this.#bytes[this.#at];
      default:
        return undefined;
    }
  }

  get string(): string | undefined {
    return this.#type === types.string ? this.#slice('utf8', this.#at + 4, this.#end - 1) : undefined;
  }

  /** Of the types that ids have. Bytes become hexadecimal digits. */
  get text(): string | undefined {
    if (this.#type === types.objectId) return this.#slice('hex', this.#at, this.#end);
    if (this.#type === types.binary) return this.#slice('hex', this.#at + 5, this.#end);
    if (this.#type === types.int64 && this.isWhole) return String(this.#bytes.readBigInt64LE(this.#at));
    return this.string ?? this.number?.toString();
  }

  #slice(encoding: 'utf8' | 'hex', from: number, end: number): string | undefined {
    return this.isWhole ? this.#bytes.toString(encoding, from, Math.min(end, from + textBytesMax)) : undefined;
  }

  /**
   * Adds the names of the fields, and of theirs, to a hash in the manner of FNV-1a. The length of an array is a value,
   * so its indexes don't count, and equal neighbours count once. Nor does the order of a document's fields count, since
   * Go's driver sends those of a map in another each time.
   */
  hashNames(seed: number, depth = 5): number {
    const parts: number[] = [];
    for (const field of depth === 0 ? [] : this.firstFields(32)) {
      let own = 0;
      if (!this.isArray) for (let at = field.#from + 1; at < field.#at; at += 1) own = mix(own, this.#bytes[at] ?? 0);
      own = field.hashNames(own, depth - 1);
      if (own !== (parts.at(-1) ?? 0)) parts.push(own);
    }
    return (this.isArray ? parts : parts.sort((a, b) => a - b)).reduce(mix, seed);
  }
}

const mix = (hash: number, value: number): number => Math.imul(hash ^ value, 0x01000193);

export function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
}

export function encodeField(name: string, value: number | string | readonly string[]): Buffer {
  const named = (type: number, ...rest: readonly Buffer[]): Buffer =>
    Buffer.concat([Buffer.of(type), Buffer.from(`${name}\0`), ...rest]);
  if (typeof value === 'number') return named(types.int32, int32(value));
  if (typeof value !== 'string')
    return named(types.array, encodeDocument(value.map((text, index) => encodeField(String(index), text))));
  return named(types.string, int32(Buffer.byteLength(value) + 1), Buffer.from(`${value}\0`));
}

export function encodeDocument(fields: readonly Buffer[]): Buffer {
  const body = Buffer.concat(fields);
  return Buffer.concat([int32(body.length + 5), body, Buffer.of(0)]);
}
