/**
 * Finds the messages of one side, in a protocol whose messages begin with their length. It keeps a message back until
 * its first MiB is there, and has that read. The rest streams through.
 */
import { defined } from '../../core/util/defined.ts';
import type { Part } from './reader.ts';

const readBytesMax = 1024 * 1024;
const nothing = Buffer.alloc(0);

/** A message as a part. If it passes in several, the first gets `request`, and the last `isLast` and `answer`. */
export type Frame = Pick<Part, 'id' | 'request' | 'isLast' | 'answer' | 'isOpaque' | 'dark'>;

export const notUnderstood: Frame = { isOpaque: true };

export interface Framing {
  /** How many bytes `lengthOf` looks at. No message is shorter. */
  readonly headerBytes: number;
  /** The length of the whole message that begins at `at`. `undefined`: no message begins there. */
  lengthOf(bytes: Buffer, at: number): number | undefined;
  /** `beginning` is the whole message, unless it is too long. */
  read(beginning: Buffer, isWhole: boolean): Frame;
}

export class Frames {
  readonly #framing: Framing;
  /** As long as the bytes that are waited for, so that each byte is copied once however they are split. */
  #kept: Buffer = nothing;
  #filled = 0;
  /** The message that streams through, and how much of it is still to come. */
  #frame: Frame = {};
  #left = 0;

  constructor(framing: Framing) {
    this.#framing = framing;
  }

  get kept(): Buffer {
    return this.#kept.subarray(0, this.#filled);
  }

  read(bytes: Buffer): readonly Part[] {
    const parts: Part[] = [];
    for (let at = 0; at < bytes.length;) {
      if (this.#left > 0) {
        const piece = bytes.subarray(at, at + this.#left);
        at += piece.length;
        parts.push(this.#partOf(piece, false));
        continue;
      }
      if (this.#filled === 0) at = this.#begin(bytes, at, parts);
      else {
        const copied = bytes.copy(this.#kept, this.#filled, at);
        this.#filled += copied;
        at += copied;
        if (this.#filled === this.#kept.length) this.#begin(this.#kept, 0, parts);
      }
      if (this.#frame.isOpaque === undefined) continue;
      parts.push({ ...this.#frame, bytes: bytes.subarray(at) });
      break;
    }
    return parts;
  }

  /** Passes or keeps the beginning of the message at `from`. Returns the index after the bytes that it has taken. */
  #begin(bytes: Buffer, from: number, parts: Part[]): number {
    const { headerBytes } = this.#framing;
    const available = bytes.length - from;
    const length = available < headerBytes ? headerBytes : this.#framing.lengthOf(bytes, from);
    const wanted = Math.min(length ?? 0, readBytesMax);
    if (available < wanted) {
      this.#kept = Buffer.allocUnsafe(wanted);
      this.#filled = bytes.copy(this.#kept, 0, from);
      return bytes.length;
    }
    this.#kept = nothing;
    this.#filled = 0;
    const beginning = bytes.subarray(from, from + wanted);
    this.#frame = length === undefined ? notUnderstood : this.#framing.read(beginning, wanted === length);
    if (length === undefined || this.#frame.isOpaque !== undefined) {
      parts.push({ bytes: bytes.subarray(from) });
      return bytes.length;
    }
    this.#left = length;
    parts.push(this.#partOf(beginning, true));
    return from + wanted;
  }

  #partOf(bytes: Buffer, isFirst: boolean): Part {
    this.#left -= bytes.length;
    if (isFirst && this.#left === 0) return { bytes, ...this.#frame };
    const { request, isLast, answer, ...common } = this.#frame;
    return { bytes, ...common, ...(isFirst ? defined({ request }) : this.#left === 0 && defined({ isLast, answer })) };
  }
}
