/**
 * Finds requests and responses on an HTTP/2 connection without TLS whose caller knows that the callee speaks HTTP/2.
 * Anything else, also an upgrade from HTTP/1.1, is bytes.
 */
import type { MessageReader } from '../../messages/index.ts';
import { FrameReader } from './frame-reader.ts';
import { connectionWith, preface } from './own-frames.ts';
import { Streams } from './streams.ts';

const dataFrame = 0;

export function readHttp2(): MessageReader {
  const streams = new Streams();
  const caller = new FrameReader(streams.caller, preface);
  const callee = new FrameReader(streams.callee, Buffer.alloc(0));
  return {
    frames: {
      headerBytes: 9,
      trailerBytes: 0,
      payloadBytes: (header) => header.readUIntBE(0, 3),
      isBody: (header) => header[3] === dataFrame,
    },
    fromCaller: (bytes) => caller.read(bytes),
    fromCallee: (bytes) => callee.read(bytes),
    rest: () => ({ fromCaller: caller.kept, fromCallee: callee.kept }),
    allowMore: () => (caller.isBetweenFrames ? streams.allowMore() : Buffer.alloc(0)),
    failing: {
      begin: (id, part) => streams.fail(id, part),
      swallows: (part) => streams.failed.swallows(part),
      takeResponses: () => (callee.hasBegun && callee.isBetweenFrames ? streams.failed.takeResponses() : []),
    },
    repeat(id, frames) {
      const fields = streams.fieldsOf(id);
      const bytes = fields && connectionWith(fields, frames);
      return bytes && { bytes, reader: readHttp2() };
    },
  };
}
