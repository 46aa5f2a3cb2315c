/** The messages of MongoDB's wire protocol: a header of 16 bytes, and a command or its reply in BSON. */
import { encodeDocument, int32, Value } from './bson.ts';

export const opcodes = { reply: 1, query: 2004, compressed: 2012, message: 2013 } as const;
export const headerBytes = 16;
/** Servers take 48 MB. */
const messageBytesMax = 64 * 1024 * 1024;
const flags = { checksumPresent: 1, moreToCome: 2 } as const;
const sections = { body: 0, sequence: 1 } as const;

/** So many statements of a request are looked at. */
export const statementsMax = 100;

export const requestIdOf = (bytes: Buffer): number => bytes.readInt32LE(4);
export const responseToOf = (bytes: Buffer): number => bytes.readInt32LE(8);
export const opcodeOf = (bytes: Buffer, at = 0): number => bytes.readInt32LE(at + 12);

const known: ReadonlySet<number> = new Set(Object.values(opcodes));

export function lengthOf(bytes: Buffer, at: number): number | undefined {
  const length = bytes.readInt32LE(at);
  return length > headerBytes + 4 && length <= messageBytesMax && known.has(opcodeOf(bytes, at)) ? length : undefined;
}

export interface Message {
  /** Absent if it stands behind more documents than were read. */
  readonly body: Value | undefined;
  /** The first documents of arrays that are sent beside the body, by their names. */
  readonly sequences?: ReadonlyMap<string, readonly Value[]> | undefined;
  /** Of a request: it gets no reply. Of a reply: another follows without a request. */
  readonly hasMoreToCome: boolean;
}

/** `bytes` may be only the beginning of the message. `undefined`: they make no sense. */
export function decodeMessage(bytes: Buffer): Message | undefined {
  const opcode = opcodeOf(bytes);
  if (opcode === opcodes.message) return decodeSections(bytes);
  // Clients still say their first hello in the old way: flags, a namespace, two numbers, and the command.
  const at = opcode === opcodes.query ? bytes.indexOf(0, headerBytes + 4) + 9 : headerBytes + 20;
  if (opcode === opcodes.query && bytes.toString('latin1', at - 14, at - 9) !== '.$cmd') return undefined;
  const body = Value.documentAt(bytes, at);
  return body && { body: body.get('$query') ?? body, hasMoreToCome: false };
}

function decodeSections(bytes: Buffer): Message | undefined {
  const flagBits = bytes.readUInt32LE(headerBytes);
  const end = Math.min(bytes.length - 4, bytes.readInt32LE(0) - (flagBits & flags.checksumPresent ? 4 : 0));
  let body: Value | undefined;
  let sequences: Map<string, readonly Value[]> | undefined;
  for (let at = headerBytes + 4; at < end;) {
    const length = bytes.readInt32LE(at + 1);
    const next = at + 1 + length;
    if (length < 5) return undefined;
    if (bytes[at] === sections.body) body = Value.documentAt(bytes, at + 1);
    else if (bytes[at] === sections.sequence) {
      const nameEnd = bytes.indexOf(0, at + 5);
      if (nameEnd === -1 || nameEnd >= next) return undefined;
      sequences ??= new Map();
      sequences.set(bytes.toString('latin1', at + 5, nameEnd), documentsIn(bytes, nameEnd + 1, next));
    }
    at = next;
  }
  return { body, sequences, hasMoreToCome: (flagBits & flags.moreToCome) !== 0 };
}

function documentsIn(bytes: Buffer, from: number, end: number): readonly Value[] {
  const documents: Value[] = [];
  for (let at = from; at < end && documents.length < statementsMax;) {
    const document = Value.documentAt(bytes, at);
    if (document === undefined) break;
    documents.push(document);
    at = document.end;
  }
  return documents;
}

/** An OP_MSG with these fields in its body, and with the ids of the message that it stands in for. */
export function encodeInPlaceOf(original: Buffer, fields: readonly Buffer[]): Buffer {
  const rest = [original.subarray(4, 12), int32(opcodes.message), int32(0), Buffer.of(sections.body)];
  const bytes = Buffer.concat([int32(0), ...rest, encodeDocument(fields)]);
  bytes.writeInt32LE(bytes.length);
  return bytes;
}
