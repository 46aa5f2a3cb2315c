/** Takes the frames off a message, so that an id is found where the end of a frame cuts it in two. */

export interface FrameFormat {
  readonly headerBytes: number;
  readonly trailerBytes: number;
  payloadBytes(header: Buffer): number;
  /** Is the payload a part of the message's body? */
  isBody?(header: Buffer): boolean;
}

/** Returns a function that takes whole frames in chunks of any size. */
export function readPayloads(
  format: FrameFormat,
  onPayload: (bytes: Buffer, header: Buffer) => void,
): (chunk: Buffer) => void {
  const header = Buffer.alloc(format.headerBytes);
  let filled = 0;
  /** Of the payload and the trailer. */
  let left = 0;
  return (chunk) => {
    for (let at = 0; at < chunk.length;) {
      if (left > 0) {
        const piece = chunk.subarray(at, at + left);
        onPayload(piece.subarray(0, Math.max(0, left - format.trailerBytes)), header);
        at += piece.length;
        left -= piece.length;
      } else {
        const copied = chunk.copy(header, filled, at);
        at += copied;
        filled = (filled + copied) % header.length;
        if (filled === 0) left = format.payloadBytes(header) + format.trailerBytes;
      }
    }
  };
}
