/**
 * Reads the frames that one side of a connection sends. Keeps back only what it must know in full: heads of frames,
 * header blocks, resets, and how much the other side may send.
 */
import type { Part } from '../../messages/index.ts';
import { type Frame, frameTypes, headBytes, readFrame } from './frames.ts';
import { readHeaderBlock } from './header-block.ts';
import { HeaderDecoder } from './hpack/decoder.ts';
import { Malformed } from './malformed.ts';
import { PartList } from './part-list.ts';
import type { Meaning, Side } from './streams.ts';

export class FrameReader {
  readonly #side: Side;
  readonly #headers = new HeaderDecoder();
  /** What is still to come before the first frame. */
  #preface: Buffer;
  #isFirst = true;
  /** A frame that passes as it comes, and how much of it is still to come. */
  #passing: Frame | undefined;
  #passingBytes = 0;
  #kept: Buffer[] = [];
  #keptBytes = 0;
  /** Until there are so many bytes, looking at them again is of no use. */
  #wantedBytes = 0;

  constructor(side: Side, preface: Buffer) {
    this.#side = side;
    this.#preface = preface;
  }

  get kept(): Buffer {
    return Buffer.concat(this.#kept);
  }

  /** Can another frame stand behind the parts that were returned so far? */
  get isBetweenFrames(): boolean {
    return this.#passing === undefined && this.#preface.length === 0;
  }

  /** No other frame may come before its settings. */
  get hasBegun(): boolean {
    return !this.#isFirst;
  }

  read(received: Buffer): readonly Part[] {
    this.#kept.push(received);
    this.#keptBytes += received.length;
    if (this.#keptBytes < this.#wantedBytes) return [];
    const bytes = this.#kept.length === 1 ? received : this.kept;
    this.#keep(bytes, bytes.length);
    const parts = new PartList(bytes);
    try {
      this.#readAll(bytes, parts);
      this.#keep(bytes, parts.end);
    } catch (error) {
      if (!(error instanceof Malformed)) throw error;
      parts.add(bytes.length, { isOpaque: true });
    }
    return parts.parts;
  }

  #keep(bytes: Buffer, from: number): void {
    this.#kept = from < bytes.length ? [bytes.subarray(from)] : [];
    this.#keptBytes = bytes.length - from;
  }

  #readAll(bytes: Buffer, parts: PartList): void {
    this.#wantedBytes = 0;
    this.#readPreface(bytes, parts);
    while (parts.end < bytes.length && this.#wantedBytes === 0) {
      if (this.#passing === undefined) this.#readFrame(bytes, parts);
      else this.#pass(this.#passing, parts.end, bytes, parts);
    }
  }

  #readPreface(bytes: Buffer, parts: PartList): void {
    const length = Math.min(this.#preface.length, bytes.length);
    if (length === 0) return;
    if (bytes.compare(this.#preface, 0, length, 0, length) !== 0) throw new Malformed('this is not HTTP/2');
    this.#preface = this.#preface.subarray(length);
    parts.add(length, {});
  }

  #readFrame(bytes: Buffer, parts: PartList): void {
    const start = parts.end;
    const frame = readFrame(bytes, start);
    if (frame === undefined) {
      this.#wantedBytes = headBytes;
      return;
    }
    if (this.#isFirst && frame.type !== frameTypes.settings) throw new Malformed('the first frame has no settings');
    this.#isFirst = false;
    switch (frame.type) {
      case frameTypes.headers:
      case frameTypes.pushPromise:
        this.#readHeaders(frame, bytes, parts);
        break;
      case frameTypes.continuation:
        throw new Malformed('there is no header block to continue');
      case frameTypes.reset:
      case frameTypes.windowUpdate: {
        const end = start + headBytes + frame.payloadBytes;
        if (bytes.length < end) {
          this.#wantedBytes = end - start;
          break;
        }
        const number = bytes.readUInt32BE(start + headBytes);
        parts.add(
          end,
          frame.type === frameTypes.reset
            ? this.#side.reset(frame.stream, number)
            : this.#side.allows(frame.stream, number),
        );
        break;
      }
      default:
        this.#passingBytes = frame.payloadBytes;
        this.#pass(frame, start + headBytes, bytes, parts);
    }
  }

  #readHeaders(frame: Frame, bytes: Buffer, parts: PartList): void {
    const read = readHeaderBlock(bytes, parts.end, frame);
    if (read.state === 'incomplete') {
      this.#wantedBytes = read.wantedBytes;
      return;
    }
    const fields = this.#headers.decode(read.block);
    parts.add(
      read.end,
      frame.type === frameTypes.headers ? this.#side.headers(frame.stream, fields, frame.endsStream) : {},
    );
  }

  #pass(frame: Frame, from: number, bytes: Buffer, parts: PartList): void {
    const end = Math.min(bytes.length, from + this.#passingBytes);
    const passed = end - from;
    this.#passingBytes -= passed;
    this.#passing = this.#passingBytes > 0 ? frame : undefined;
    parts.add(end, this.#meaningOf(frame, passed));
  }

  #meaningOf(frame: Frame, bytes: number): Meaning {
    if (frame.type === frameTypes.data)
      return this.#side.data(frame.stream, frame.endsStream && this.#passing === undefined, bytes);
    return frame.type === frameTypes.settings || frame.type === frameTypes.ping ? this.#side.upkeep : {};
  }
}
