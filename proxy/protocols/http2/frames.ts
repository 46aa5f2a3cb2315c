/** The head of an HTTP/2 frame (RFC 9113, 4.1). */
import { Malformed } from './malformed.ts';

export const headBytes = 9;

export const frameTypes = {
  data: 0,
  headers: 1,
  priority: 2,
  reset: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

const flags = { endStream: 0x1, endHeaders: 0x4, padded: 0x8, priority: 0x20 } as const;

export interface Frame {
  readonly type: number;
  /** 0: the frame concerns the whole connection. */
  readonly stream: number;
  readonly payloadBytes: number;
  /** These four are flags. Not every type has them all, and some types use their bits for something else. */
  readonly endsStream: boolean;
  readonly endsHeaders: boolean;
  readonly isPadded: boolean;
  readonly hasPriority: boolean;
}

const typesOfStreams: readonly number[] = [
  frameTypes.data,
  frameTypes.headers,
  frameTypes.priority,
  frameTypes.reset,
  frameTypes.pushPromise,
  frameTypes.continuation,
];
const typesOfConnections: readonly number[] = [frameTypes.settings, frameTypes.ping, frameTypes.goAway];
const fixedPayloadBytes = new Map<number, number>([
  [frameTypes.priority, 5],
  [frameTypes.reset, 4],
  [frameTypes.ping, 8],
  [frameTypes.windowUpdate, 4],
]);

/** `undefined`: the head is not complete. */
export function readFrame(bytes: Buffer, at: number): Frame | undefined {
  if (bytes.length < at + headBytes) return undefined;
  const payloadBytes = bytes.readUIntBE(at, 3);
  const type = bytes.readUInt8(at + 3);
  const set = bytes.readUInt8(at + 4);
  const stream = bytes.readUInt32BE(at + 5) & 0x7fff_ffff;
  const misplaced = stream === 0 ? typesOfStreams : typesOfConnections;
  if (misplaced.includes(type)) throw new Malformed(`a frame of type ${type} can't belong to stream ${stream}`);
  if (payloadBytes !== (fixedPayloadBytes.get(type) ?? payloadBytes)) {
    throw new Malformed(`a frame of type ${type} can't have ${payloadBytes} bytes`);
  }
  return {
    type,
    stream,
    payloadBytes,
    endsStream: (set & flags.endStream) !== 0,
    endsHeaders: (set & flags.endHeaders) !== 0,
    isPadded: (set & flags.padded) !== 0,
    hasPriority: (set & flags.priority) !== 0,
  };
}
