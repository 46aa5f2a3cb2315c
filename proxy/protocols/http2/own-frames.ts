/** The frames that the proxy writes itself: to fail a request, and to repeat one. */
import { frameTypes, headBytes, readFrame } from './frames.ts';
import type { Field } from './hpack/tables.ts';

/** RFC 9113, 3.4 */
export const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

const [endStream, endHeaders] = [0x1, 0x4];
const cancel = 8;
/** What every peer accepts before it has announced more: in one frame, and in all DATA frames together. */
const [frameBytesMax, firstWindowBytes] = [16_384, 65_535];
const initialWindowSetting = Buffer.from([0, 4]);
const wideWindowBytes = 2 ** 30;

export function frameOf(type: number, flags: number, stream: number, payload: Buffer): Buffer {
  const head = Buffer.alloc(headBytes);
  head.writeUIntBE(payload.length, 0, 3);
  head.writeUInt8(type, 3);
  head.writeUInt8(flags, 4);
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, payload]);
}

export function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** RFC 7541, 5.1 and 5.2, without Huffman's code. */
function textOf(text: string): Buffer {
  const length = [Math.min(text.length, 127)];
  for (let rest = text.length - 127; rest >= 0; rest = rest < 128 ? -1 : rest >> 7)
    length.push(rest < 128 ? rest : (rest & 0x7f) | 0x80);
  return Buffer.concat([Buffer.from(length), Buffer.from(text, 'latin1')]);
}

/** As literals without indexing, which leave the table that caller and callee share as it is. */
const blockOf = (fields: readonly Field[]): Buffer =>
  Buffer.concat(fields.flatMap(([name, value]) => [Buffer.alloc(1), textOf(name), textOf(value)]));

export const cancellation = (stream: number): Buffer => frameOf(frameTypes.reset, 0, stream, uint32(cancel));

export const responseOf = (stream: number, fields: readonly Field[]): Buffer =>
  frameOf(frameTypes.headers, endStream | endHeaders, stream, blockOf(fields));

/** All that a caller sends on a connection with this one request. `undefined`: it is too large to be sent at once. */
export function connectionWith(fields: readonly Field[], frames: Buffer): Buffer | undefined {
  const [block, body] = [blockOf(fields), bodyIn(frames)];
  if (block.length > frameBytesMax || body.length > firstWindowBytes) return undefined;
  const all = [
    preface,
    frameOf(frameTypes.settings, 0, 0, Buffer.concat([initialWindowSetting, uint32(wideWindowBytes)])),
    frameOf(frameTypes.windowUpdate, 0, 0, uint32(wideWindowBytes)),
    frameOf(frameTypes.headers, endHeaders | (body.length === 0 ? endStream : 0), 1, block),
  ];
  for (let at = 0; at < body.length; at += frameBytesMax) {
    const flags = at + frameBytesMax >= body.length ? endStream : 0;
    all.push(frameOf(frameTypes.data, flags, 1, body.subarray(at, at + frameBytesMax)));
  }
  return Buffer.concat(all);
}

function bodyIn(frames: Buffer): Buffer {
  const parts: Buffer[] = [];
  for (let at = 0, frame = readFrame(frames, 0); frame !== undefined; frame = readFrame(frames, at)) {
    const payload = frames.subarray(at + headBytes, at + headBytes + frame.payloadBytes);
    if (frame.type === frameTypes.data)
      parts.push(frame.isPadded ? payload.subarray(1, payload.length - (payload[0] ?? 0)) : payload);
    at += headBytes + frame.payloadBytes;
  }
  return Buffer.concat(parts);
}
