/**
 * Puts a header block together. It is spread over a HEADERS or PUSH_PROMISE frame and the CONTINUATION frames after it
 * (RFC 9113, 4.3).
 */
import { type Frame, frameTypes, headBytes, readFrame } from './frames.ts';
import { Malformed } from './malformed.ts';

export type BlockRead =
  /** Reading on makes sense once there are this many bytes, from the first byte of the first frame. */
  | { readonly state: 'incomplete'; readonly wantedBytes: number }
  /** `end` is the index of the first byte after the last frame. */
  | { readonly state: 'complete'; readonly block: Buffer; readonly end: number };

const limitBytes = 1024 * 1024;
/** Frames may be empty. A full block has 64 of the usual size. */
const framesLimit = 1024;

/** `first` begins at the index `start`. */
export function readHeaderBlock(bytes: Buffer, start: number, first: Frame): BlockRead {
  const fragments: Buffer[] = [];
  let frame: Frame | undefined = first;
  for (let at = start; ;) {
    const end = at + headBytes + frame.payloadBytes;
    if (end - start > limitBytes || fragments.length === framesLimit)
      throw new Malformed('a header block is too large');
    if (bytes.length < end) return { state: 'incomplete', wantedBytes: end - start };
    fragments.push(fragmentOf(frame, bytes.subarray(at + headBytes, end)));
    if (frame.endsHeaders) return { state: 'complete', block: Buffer.concat(fragments), end };
    at = end;
    frame = readFrame(bytes, at);
    if (frame === undefined) return { state: 'incomplete', wantedBytes: at + headBytes - start };
    if (frame.type !== frameTypes.continuation || frame.stream !== first.stream)
      throw new Malformed('a header block is not continued');
  }
}

/** Leaves out the padding, the priority, and the number of a promised stream. */
function fragmentOf({ type, isPadded, hasPriority }: Frame, payload: Buffer): Buffer {
  if (type === frameTypes.continuation) return payload;
  const extraBytes = type === frameTypes.pushPromise ? 4 : hasPriority ? 5 : 0;
  const from = extraBytes + (isPadded ? 1 : 0);
  const to = payload.length - (isPadded ? (payload[0] ?? 0) : 0);
  if (from > to) throw new Malformed('a frame is shorter than its padding');
  return payload.subarray(from, to);
}
