/**
 * Divides what one side sends into operations: a line, and for messages a payload whose length the line gives. The
 * headers and the beginning of a payload are kept back until they have arrived. The rest streams through.
 */
import type { Draft } from '../../../core/util/draft.ts';
import type { Part, RequestHead, ResponseSummary } from '../../messages/index.ts';
import { Remainder } from '../../messages/remainder.ts';

const lineFeed = 0x0a;
const lineBytesMax = 64 * 1024;
const headerBytesMax = 64 * 1024;
/** Enough for JetStream's acknowledgements and errors, and for the settings of a consumer. */
const payloadBytesMax = 1024;
const lineEndBytes = 2;
const tlsHandshake = 0x16;
const length = /^\d{1,12}$/;
const separator = /[ \t]+/;

export const noBytes = Buffer.alloc(0);

/** Of an operation: the least and the most words before its lengths, its verb included, and how many lengths follow. */
export type Grammar = ReadonlyMap<string, readonly [wordsMin: number, wordsMax: number, lengths: number]>;

export interface Operation {
  /** In upper case. */
  readonly verb: string;
  /** The words of its line without the lengths. */
  readonly words: readonly string[];
  readonly headers: string;
  /** Its beginning, if it is long. */
  readonly payload: Buffer;
}

/** A request has `request`, a response has `answer`, and an operation that belongs to no request has neither. */
export interface Meaning {
  readonly id?: number;
  readonly request?: RequestHead;
  readonly answer?: ResponseSummary;
  /** Requests whose response is awaited no longer. */
  readonly givenUp?: readonly number[];
}

export class Operations {
  readonly #grammar: Grammar;
  readonly #interpret: (operation: Operation) => Meaning | undefined;
  readonly #remainder = new Remainder();
  #meaning: Meaning = {};
  #bytesLeft = 0;

  /** `interpret` returns `undefined` if it can't follow the connection any further. */
  constructor(grammar: Grammar, interpret: (operation: Operation) => Meaning | undefined) {
    this.#grammar = grammar;
    this.#interpret = interpret;
  }

  get kept(): Buffer {
    return this.#remainder.bytes;
  }

  read(received: Buffer): Part[] {
    const bytes = this.#remainder.add(received) ?? noBytes;
    const parts: Part[] = [];
    for (let at = 0; at < bytes.length;) {
      const isFirst = this.#bytesLeft === 0;
      const neededBytes = isFirst ? this.#begin(bytes, at) : 0;
      if (neededBytes === undefined) {
        const dark = bytes[at] === tlsHandshake ? 'tls' : 'unknown';
        parts.push({ bytes: bytes.subarray(at), isOpaque: true, dark });
        break;
      }
      if (neededBytes > 0) {
        this.#remainder.keep(bytes.subarray(at), neededBytes);
        break;
      }
      const { id, request, answer, givenUp } = this.#meaning;
      const end = Math.min(bytes.length, at + this.#bytesLeft);
      const part: Draft<Part> = { bytes: bytes.subarray(at, end) };
      this.#bytesLeft -= end - at;
      at = end;
      if (isFirst && givenUp !== undefined)
        for (const other of givenUp) parts.push({ bytes: noBytes, id: other, cancels: true });
      parts.push(part);
      if (id === undefined) continue;
      part.id = id;
      if (isFirst && request !== undefined) part.request = request;
      if (this.#bytesLeft === 0) part.isLast = true;
      if (this.#bytesLeft === 0 && answer !== undefined) part.answer = answer;
    }
    return parts;
  }

  /** Returns 0 if an operation has begun, or how many bytes are needed for that. `undefined`: this is none. */
  #begin(bytes: Buffer, at: number): number | undefined {
    // Binary data may never have a line feed, and its sender waits for a response.
    if (!isVerbStart(bytes[at] ?? 0)) return undefined;
    const from = bytes.indexOf(lineFeed, at) + 1;
    if ((from === 0 ? bytes.length : from) - at > lineBytesMax) return undefined;
    if (from === 0) return bytes.length - at + 1;
    const words = wordsOf(bytes.toString('utf8', at, from).trimEnd());
    const verb = words[0]?.toUpperCase() ?? '';
    const rule = this.#grammar.get(verb);
    if (rule === undefined) return undefined;
    const [wordsMin, wordsMax, lengths] = rule;
    const total = lengths > 0 ? (words.pop() ?? '') : '0';
    const head = lengths > 1 ? (words.pop() ?? '') : '0';
    if (words.length < wordsMin || words.length > wordsMax || !length.test(total) || !length.test(head))
      return undefined;
    const totalBytes = Number(total);
    const headerBytes = Number(head);
    if (headerBytes > totalBytes) return undefined;
    const isHuge = headerBytes > headerBytesMax;
    const payloadAt = from + (isHuge ? headerBytesMax : headerBytes);
    const end = isHuge ? payloadAt : Math.min(from + totalBytes, payloadAt + payloadBytesMax);
    if (end > bytes.length) return end - at;
    const headers = headerBytes === 0 ? '' : bytes.toString('utf8', from, payloadAt);
    const meaning = this.#interpret({ verb, words, headers, payload: bytes.subarray(payloadAt, end) });
    if (meaning === undefined) return undefined;
    this.#meaning = meaning;
    this.#bytesLeft = from - at + (lengths > 0 ? totalBytes + lineEndBytes : 0);
    return 0;
  }
}

/** `+OK`, `-ERR`, or a letter. */
const isVerbStart = (byte: number): boolean => byte >= 0x2b && byte <= 0x7a;

const wordsOf = (line: string): string[] => line.split(line.includes('\t') || line.includes('  ') ? separator : ' ');
