/** Decodes and encodes the body of a message by a description of its fields, which holds for all its versions. */
import { type Cursor, outOfBytes } from './cursor.ts';

/** `int32s` and `strings` are arrays that are skipped. A layout stands for an array of such structures. */
type Type = 'int8' | 'int16' | 'int32' | 'int64' | 'uuid' | 'string' | 'int32s' | 'strings' | 'records' | Layout;

/** A field, and the first and last version that have it. By default all have it. */
type Field = readonly [name: string, type: Type, from?: number, to?: number];
export type Layout = readonly Field[];

export interface Version {
  readonly number: number;
  /** Lengths are varints, and each structure ends with tagged fields. */
  readonly isFlexible: boolean;
}

/** Record batches. `bytes` are fewer than `length` if the message was read only in part. */
export interface Records {
  readonly bytes: Buffer;
  readonly length: number;
}

export type Structure = Record<string, unknown>;

/** A message with more counts as cut off there. */
const structuresMax = 20_000;
/** Kafka allows 249 for the name of a topic. Ids of members are longer. */
const stringBytesMax = 1000;

const has = ({ number }: Version, field: Field): boolean => number >= (field[2] ?? 0) && number <= (field[3] ?? number);

export class Decoder {
  readonly #cursor: Cursor;
  readonly #version: Version;
  #structures = 0;
  /** Where the fields named `errorCode` stand. */
  readonly errorCodesAt: number[] = [];

  constructor(cursor: Cursor, version: Version) {
    this.#cursor = cursor;
    this.#version = version;
  }

  /** Fills `into` field by field, so that it has the beginning of a message that is cut off. */
  structure(layout: Layout, into: Structure): void {
    if (++this.#structures > structuresMax) throw outOfBytes;
    for (const field of layout) {
      if (!has(this.#version, field)) continue;
      const [name, type] = field;
      if (name === 'errorCode') this.errorCodesAt.push(this.#cursor.at);
      if (typeof type === 'string') this.#primitive(name, type, into);
      else {
        const elements: Structure[] = [];
        into[name] = elements;
        for (let left = this.#length('int32'); left > 0; left -= 1) {
          const element = {};
          elements.push(element);
          this.structure(type, element);
        }
      }
    }
    const tags = this.tags();
    if (tags !== undefined) into['tags'] = tags;
  }

  /** Skips tagged fields, and returns their tags. */
  tags(): readonly number[] | undefined {
    const cursor = this.#cursor;
    let tags: number[] | undefined;
    for (let left = this.#version.isFlexible ? cursor.unsignedVarint() : 0; left > 0; left -= 1) {
      tags ??= [];
      tags.push(cursor.unsignedVarint());
      cursor.skip(cursor.unsignedVarint());
    }
    return tags;
  }

  #primitive(name: string, type: Exclude<Type, Layout>, into: Structure): void {
    const cursor = this.#cursor;
    const { bytes } = cursor;
    switch (type) {
      case 'int8':
      case 'int16':
      case 'int32':
      case 'int64':
        into[name] = cursor[type]();
        return;
      case 'uuid':
        into[name] = bytes.toString('base64url', cursor.skip(16), cursor.at);
        return;
      case 'string': {
        const length = this.#length('int16');
        const from = cursor.skip(Math.max(length, 0));
        if (length >= 0) into[name] = bytes.toString('utf8', from, from + Math.min(length, stringBytesMax));
        return;
      }
      case 'int32s':
        cursor.skip(4 * Math.max(this.#length('int32'), 0));
        return;
      case 'strings':
        for (let left = this.#length('int32'); left > 0; left -= 1) cursor.skip(this.#length('int16'));
        return;
      case 'records': {
        const length = Math.max(this.#length('int32'), 0);
        if (length > 0) into[name] = { bytes: bytes.subarray(cursor.at, cursor.at + length), length };
        cursor.skip(length);
        return;
      }
    }
  }

  /** -1 is null. */
  #length(fixed: 'int16' | 'int32'): number {
    return this.#version.isFlexible ? this.#cursor.unsignedVarint() - 1 : this.#cursor[fixed]();
  }
}

function unsignedVarint(value: number): Buffer {
  return value < 0x80 ? Buffer.of(value) : Buffer.of((value & 0x7f) | 0x80, ...unsignedVarint(value >> 7));
}

export function integer(value: number, bytes: 2 | 4): Buffer {
  const encoded = Buffer.alloc(bytes);
  encoded.writeIntBE(value, 0, bytes);
  return encoded;
}

/** Encodes strings and `int32`. Other fields, and those without a value, are null. */
export function encode(layout: Layout, version: Version, values: Readonly<Record<string, string | number>>): Buffer {
  const length = (count: number, bytes: 2 | 4): Buffer =>
    version.isFlexible ? unsignedVarint(count + 1) : integer(count, bytes);
  const fields = layout
    .filter((field) => has(version, field))
    .flatMap(([name, type]) => {
      const value = values[name];
      if (typeof value === 'number') return [integer(value, 4)];
      if (value === undefined) return [length(-1, type === 'string' ? 2 : 4)];
      return [length(Buffer.byteLength(value), 2), Buffer.from(value)];
    });
  return Buffer.concat([...fields, Buffer.alloc(version.isFlexible ? 1 : 0)]);
}
