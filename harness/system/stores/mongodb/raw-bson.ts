/**
 * Turns raw BSON into values that the driver encodes to the same bytes. Its own decoding doesn't: it splits the `$ref`
 * of a DBRef at the dot, and an object puts the fields whose names are numbers first.
 */
import type * as driver from 'mongodb';

type Codec = Pick<typeof driver.BSON, 'serialize' | 'deserialize'>;

interface Element {
  readonly type: number;
  readonly name: string;
  readonly value: Buffer;
}

const documentType = 0x03;
const arrayType = 0x04;

/** The length of the value that begins at `at`, by https://bsonspec.org/spec.html. */
function lengthOf(type: number, bytes: Buffer, at: number): number {
  switch (type) {
    case 0x08: // boolean
      return 1;
    case 0x10: // int32
      return 4;
    case 0x01: // double
    case 0x09: // date
    case 0x11: // timestamp
    case 0x12: // int64
      return 8;
    case 0x07: // ObjectId
      return 12;
    case 0x13: // decimal128
      return 16;
    case documentType:
    case arrayType:
    case 0x0f: // code with scope
      return bytes.readInt32LE(at);
    case 0x02: // string
    case 0x0d: // code
    case 0x0e: // symbol
      return 4 + bytes.readInt32LE(at);
    case 0x05: // binary
      return 5 + bytes.readInt32LE(at);
    case 0x0c: // DBPointer
      return 16 + bytes.readInt32LE(at);
    case 0x0b: // regular expression
      return bytes.indexOf(0, bytes.indexOf(0, at) + 1) + 1 - at;
    default: // undefined, null, MinKey and MaxKey
      return 0;
  }
}

function elementsOf(document: Buffer): readonly Element[] {
  const elements: Element[] = [];
  for (let at = 4; at < document.length - 1;) {
    const type = document.readUInt8(at);
    const start = document.indexOf(0, at + 1) + 1;
    const end = start + lengthOf(type, document, start);
    elements.push({ type, name: document.toString('utf8', at + 1, start - 1), value: document.subarray(start, end) });
    at = end;
  }
  return elements;
}

function decodedValue(codec: Codec, { type, value }: Element): unknown {
  if (type === documentType) return decoded(codec, value);
  if (type === arrayType) return elementsOf(value).map((element) => decodedValue(codec, element));
  // The driver decodes only documents, so the value becomes the one field of a document, with an empty name.
  const document = Buffer.alloc(value.length + 7);
  document.writeInt32LE(document.length);
  document.writeUInt8(type, 4);
  value.copy(document, 6);
  return codec.deserialize(document, { promoteValues: false, bsonRegExp: true })[''];
}

/** As a Map, which keeps the order of the fields. */
export const decoded = (codec: Codec, document: Buffer): Map<string, unknown> =>
  new Map(elementsOf(document).map((element) => [element.name, decodedValue(codec, element)]));

/** Not so with a deprecated type, a field that comes twice, or a date beyond those of JavaScript. */
export function survivesDecoding(codec: Codec, document: Buffer): boolean {
  try {
    return document.equals(codec.serialize(decoded(codec, document)));
  } catch {
    return false;
  }
}
