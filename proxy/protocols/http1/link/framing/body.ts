/**
 * Finds the end of a message body, however its bytes are split into pieces. The readers only look at the bytes, and
 * don't copy the payload.
 */
import type { BodyFraming, BodyReader, BodyState } from './body-reader.ts';
import { ChunkedBody } from './chunked.ts';

export function createBodyReader(framing: BodyFraming): BodyReader {
  switch (framing.kind) {
    case 'none':
      return new CountedBody(0);
    case 'length':
      return new CountedBody(framing.bytes);
    case 'chunked':
      return new ChunkedBody();
    case 'until-close':
      return new BodyUntilClose();
  }
}

class CountedBody implements BodyReader {
  #left: number;

  constructor(bytes: number) {
    this.#left = bytes;
  }

  get state(): BodyState {
    return this.#left === 0 ? 'complete' : 'open';
  }

  read(bytes: Buffer, from: number, onPayload: (part: Buffer) => void): number {
    const end = Math.min(bytes.length, from + this.#left);
    if (end > from) onPayload(bytes.subarray(from, end));
    this.#left -= end - from;
    return end;
  }

  close(): void {
    // If fewer bytes arrived than were announced, the body stays incomplete.
  }
}

class BodyUntilClose implements BodyReader {
  #closed = false;

  get state(): BodyState {
    return this.#closed ? 'complete' : 'open';
  }

  read(bytes: Buffer, from: number, onPayload: (part: Buffer) => void): number {
    if (bytes.length > from) onPayload(bytes.subarray(from));
    return bytes.length;
  }

  close(): void {
    this.#closed = true;
  }
}
