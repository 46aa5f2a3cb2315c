/** The frames of a tunnel: type (1 byte), connection (4), length (4), body. */

export const frameTypes = { open: 0, opened: 1, data: 2, end: 3, reset: 4, credit: 5, close: 6 } as const;
export type FrameType = keyof typeof frameTypes;

const typeNames = Object.keys(frameTypes) as FrameType[];
const headBytes = 9;
/** Longer writes are split. So a longer frame shows that something else writes into the stream. */
export const bodyBytesMax = 256 * 1024;

export function headOf(type: FrameType, connection: number, length: number): Buffer {
  const head = Buffer.allocUnsafe(headBytes);
  head[0] = frameTypes[type];
  head.writeUInt32BE(connection, 1);
  head.writeUInt32BE(length, 5);
  return head;
}

/** Returns a function that takes the stream's bytes, however they are split. It throws on bytes that are no frame. */
export function frameReader(
  take: (type: FrameType, connection: number, body: Buffer) => void,
): (bytes: Buffer) => void {
  let rest: Buffer = Buffer.alloc(0);
  return (bytes) => {
    rest = rest.length === 0 ? bytes : Buffer.concat([rest, bytes]);
    while (rest.length >= headBytes) {
      const type = typeNames[rest[0] ?? 0];
      const end = headBytes + rest.readUInt32BE(5);
      if (type === undefined || end > headBytes + bodyBytesMax) throw new Error('its stream carries something else');
      if (rest.length < end) return;
      const frame = rest;
      rest = rest.subarray(end);
      take(type, frame.readUInt32BE(1), frame.subarray(headBytes, end));
    }
  };
}
