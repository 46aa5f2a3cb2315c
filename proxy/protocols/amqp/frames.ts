/**
 * Divides what one side sends into commands: a method frame, and for some methods a header frame and body frames.
 * Frames of different channels interleave. A command is kept back until it can be told what it means, and so is
 * everything behind it.
 */
import type { Draft } from '../../../core/util/draft.ts';
import type { Part, RequestHead, ResponseSummary } from '../../messages/index.ts';
import { Remainder } from '../../messages/remainder.ts';
import { type Content, readContent, sample } from './content.ts';
import { Fields } from './fields.ts';
import { hasContent, methods } from './methods.ts';

export const frameTypes = { method: 1, header: 2, body: 3, heartbeat: 8 } as const;
export const frameHeadBytes = 7;
export const frameEnd = 0xce;
export const noBytes = Buffer.alloc(0);

/** For methods and headers. RabbitMQ allows 128 KiB unless it is told otherwise. */
const frameBytesMax = 1024 * 1024;
/** If more waits behind an incomplete command, it is named by what is known of it. */
const heldBytesMax = 256 * 1024;

export interface Command {
  readonly channel: number;
  readonly method: number;
  /** The arguments of the method. */
  readonly fields: Fields;
  readonly content: Content | undefined;
}

/** A request has `request`, a response has `answer`, and a command that belongs to no request has neither. */
export interface Meaning {
  readonly id?: number;
  readonly request?: RequestHead;
  readonly answer?: ResponseSummary;
  /** The last parts of other requests that this command answers too. */
  readonly others?: readonly Part[];
}

interface Arriving extends Command {
  content: Content | undefined;
  bodyBytesLeft: number;
  meaning: Meaning | undefined;
}

/** Adjacent bytes of one command. */
interface Span {
  readonly command: Arriving;
  readonly source: Buffer;
  readonly from: number;
  end: number;
  readonly isFirst: boolean;
  isLast: boolean;
}

export class Frames {
  readonly #interpret: (command: Command) => Meaning;
  readonly #remainder = new Remainder();
  /** Commands whose content is incomplete, by channel. */
  readonly #open = new Map<number, Arriving>();
  #held: Span[] = [];
  #heldBytes = 0;
  /** The command whose body frame is passing, and the rest of that frame with its end marker. */
  #streaming: Arriving | undefined;
  #frameBytesLeft = 0;

  /** `interpret` throws a RangeError if it can't follow the connection any further. */
  constructor(interpret: (command: Command) => Meaning) {
    this.#interpret = interpret;
  }

  get kept(): Buffer {
    return Buffer.concat([...this.#held.map(bytesOf), this.#remainder.bytes]);
  }

  /** Some of this request has not been handed on yet. */
  isUnfinished(channel: number, id: number): boolean {
    return this.#open.get(channel)?.meaning?.id === id || this.#held.some(({ command }) => command.meaning?.id === id);
  }

  read(received: Buffer): Part[] {
    const bytes = this.#remainder.add(received);
    if (bytes === undefined) return [];
    let at = 0;
    try {
      while (at < bytes.length)
        at = this.#streaming === undefined ? this.#readFrame(bytes, at) : this.#stream(this.#streaming, bytes, at);
      if (this.#heldBytes > heldBytesMax) this.#explainHeld();
      return this.#release();
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      const parts = this.#release();
      const rest = Buffer.concat([this.kept, bytes.subarray(at)]);
      this.#held = [];
      this.#remainder.clear();
      return [...parts, { bytes: rest, isOpaque: true }];
    }
  }

  /** Returns the index behind what it has read or kept. */
  #readFrame(bytes: Buffer, at: number): number {
    const type = bytes[at];
    if (type !== frameTypes.heartbeat && (type === undefined || type < frameTypes.method || type > frameTypes.body))
      throw new RangeError('unknown type of frame');
    if (at + frameHeadBytes > bytes.length) return this.#keep(bytes, at, frameHeadBytes);
    const channel = bytes.readUInt16BE(at + 1);
    const size = bytes.readUInt32BE(at + 3);
    const from = at + frameHeadBytes;
    const open = this.#open.get(channel);
    if (type === frameTypes.body) {
      if (open?.content === undefined || size > open.bodyBytesLeft) throw new RangeError('a body without a header');
      this.#streaming = open;
      this.#frameBytesLeft = size + 1;
      return this.#hold(open, bytes, at, from, false);
    }
    const end = from + size + 1;
    if (size > frameBytesMax) throw new RangeError('the frame is too large');
    if (end > bytes.length) return this.#keep(bytes, at, end - at);
    if (bytes[end - 1] !== frameEnd) throw new RangeError('the frame has no end marker');
    const fields = new Fields(bytes, from, end - 1);
    if (type === frameTypes.header) {
      if (open === undefined || open.content !== undefined) throw new RangeError('a header without a method');
      open.content = readContent(fields, open.method === methods.deliver || open.method === methods.getOk);
      open.bodyBytesLeft = open.content.bodyBytes;
      return this.#holdContent(open, bytes, at, end);
    }
    if (open !== undefined) throw new RangeError('a method in the middle of content');
    const method = type === frameTypes.heartbeat ? methods.heartbeat : fields.long();
    const command: Arriving = { channel, method, fields, content: undefined, bodyBytesLeft: 0, meaning: undefined };
    const isLast = !hasContent(method);
    if (isLast) command.meaning = this.#interpret(command);
    else this.#open.set(channel, command);
    this.#held.push({ command, source: bytes, from: at, end, isFirst: true, isLast });
    this.#heldBytes += end - at;
    return end;
  }

  #stream(command: Arriving, bytes: Buffer, at: number): number {
    const end = Math.min(bytes.length, at + this.#frameBytesLeft);
    this.#frameBytesLeft -= end - at;
    const isEnd = this.#frameBytesLeft === 0;
    if (isEnd && bytes[end - 1] !== frameEnd) throw new RangeError('the frame has no end marker');
    if (isEnd) this.#streaming = undefined;
    const bodyBytes = end - at - (isEnd ? 1 : 0);
    if (command.content !== undefined) sample(command.content, bytes, at, bodyBytes);
    command.bodyBytesLeft -= bodyBytes;
    return this.#holdContent(command, bytes, at, end);
  }

  #holdContent(command: Arriving, bytes: Buffer, at: number, end: number): number {
    if (command.content?.sampleBytesLeft === 0) command.meaning ??= this.#interpret(command);
    const isLast = command.bodyBytesLeft === 0 && this.#streaming === undefined;
    if (isLast) this.#open.delete(command.channel);
    return this.#hold(command, bytes, at, end, isLast);
  }

  #hold(command: Arriving, source: Buffer, from: number, end: number, isLast: boolean): number {
    const last = this.#held.at(-1);
    if (last?.command === command && last.source === source && last.end === from) {
      last.end = end;
      last.isLast = isLast;
    } else this.#held.push({ command, source, from, end, isFirst: false, isLast });
    this.#heldBytes += end - from;
    return end;
  }

  #keep(bytes: Buffer, at: number, neededBytes: number): number {
    this.#remainder.keep(bytes.subarray(at), neededBytes);
    return bytes.length;
  }

  #explainHeld(): void {
    for (const { command } of this.#held) command.meaning ??= this.#interpret(command);
  }

  #release(): Part[] {
    const parts: Part[] = [];
    let count = 0;
    for (const span of this.#held) {
      const { meaning } = span.command;
      if (meaning === undefined) break;
      count += 1;
      this.#heldBytes -= span.end - span.from;
      if (span.isFirst) for (const other of meaning.others ?? []) parts.push(other);
      parts.push(partOf(span, meaning));
    }
    if (count > 0) this.#held = this.#held.slice(count);
    return parts;
  }
}

const bytesOf = ({ source, from, end }: Span): Buffer => source.subarray(from, end);

function partOf(span: Span, { id, request, answer }: Meaning): Part {
  const part: Draft<Part> = { bytes: bytesOf(span) };
  if (id === undefined) return part;
  part.id = id;
  if (span.isFirst && request !== undefined) part.request = request;
  if (span.isLast) part.isLast = true;
  if (span.isLast && answer !== undefined) part.answer = answer;
  return part;
}
