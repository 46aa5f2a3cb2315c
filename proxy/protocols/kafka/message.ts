/**
 * The headers of Kafka's messages. Each begins with its length. A request goes on with the key of its API, a version, a
 * correlation id and the client's id; a response with the correlation id.
 */
import { keyMax, versionMax } from './apis.ts';
import { Cursor, readsToEnd } from './cursor.ts';
import { Decoder, encode, integer, type Layout, type Version } from './layout.ts';
import type { Layouts } from './layouts.ts';
import type { Decoded } from './meaning.ts';

export const requestHeaderBytes = 14;
export const responseHeaderBytes = 8;
/** Brokers take 100 MiB by default. The first bytes of TLS would be more than this. */
const requestBytesMax = 256 * 1024 * 1024;

export function lengthOfRequest(bytes: Buffer, at: number): number | undefined {
  const length = 4 + bytes.readUInt32BE(at);
  const clientIdBytes = bytes.readInt16BE(at + 12);
  const isKnown = bytes.readUInt16BE(at + 4) <= keyMax && bytes.readUInt16BE(at + 6) <= versionMax;
  const fits = clientIdBytes >= -1 && requestHeaderBytes + Math.max(clientIdBytes, 0) <= length;
  return isKnown && fits && length <= requestBytesMax ? length : undefined;
}

export function lengthOfResponse(bytes: Buffer, at: number): number | undefined {
  const length = 4 + bytes.readInt32BE(at);
  return length >= responseHeaderBytes ? length : undefined;
}

export interface Header {
  readonly key: number;
  readonly version: number;
  readonly correlationId: number;
  /** The index after the client's id. */
  readonly end: number;
}

export const headerOf = (request: Buffer): Header => ({
  key: request.readInt16BE(4),
  version: request.readInt16BE(6),
  correlationId: request.readInt32BE(8),
  end: requestHeaderBytes + Math.max(request.readInt16BE(12), 0),
});

/** `undefined`: the layouts don't describe this version. */
export function versionIn(layouts: Layouts | undefined, number: number): Version | undefined {
  if (layouts === undefined || number < layouts.versions[0] || number > layouts.versions[1]) return undefined;
  return { number, isFlexible: number >= layouts.flexibleFrom };
}

/** Decodes what follows the part of a header that all versions have. */
export function decode(
  bytes: Buffer,
  at: number,
  layout: Layout | undefined,
  version: Version,
): Decoded & { readonly errorCodesAt: readonly number[] } {
  const body = {};
  const decoder = new Decoder(new Cursor(bytes, at), version);
  const isWhole =
    layout !== undefined &&
    readsToEnd(() => {
      decoder.tags();
      decoder.structure(layout, body);
    });
  return { body, isWhole, errorCodesAt: decoder.errorCodesAt };
}

/** A request in the first version of its layouts, with the correlation id and the client's id of another. */
export function encodeLike(
  other: Buffer,
  key: number,
  { versions: [number], flexibleFrom, request = [] }: Layouts,
  values: Readonly<Record<string, string | number>>,
): Buffer {
  const version = { number, isFlexible: number >= flexibleFrom };
  const header = [integer(key, 2), integer(number, 2), other.subarray(8, headerOf(other).end), encode([], version, {})];
  const bytes = Buffer.concat([...header, encode(request, version, values)]);
  return Buffer.concat([integer(bytes.length, 4), bytes]);
}
