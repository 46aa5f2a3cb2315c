/** Finds the commands of a caller. */
import { hash } from 'node:crypto';
import type { Part, RequestHead } from '../../messages/index.ts';
import { argumentBytesMax, headOf, silencesResponses, wordsOf } from './command.ts';
import { numberIn, readLine } from './line.ts';
import type { Meanings, Script } from './meaning.ts';

/** A command is kept until its key has arrived, but not if that needs more than this. */
const keptBytesMax = 64 * 1024;
const shapeLength = 16;
const shownDigits = 8;
const array = '*';
const value = '$';
const lineEndBytes = 2;
const printable = /^[\x20-\x7e\t\x80-\xff]*$/;
const nothing = Buffer.alloc(0);

export interface Awaited {
  readonly id: number;
  readonly method: string;
  readonly request: RequestHead;
}

interface Opening {
  readonly words: readonly string[];
  /** The index after these words. It may lie behind the bytes that have arrived. */
  readonly end: number;
  /** Further arguments. */
  readonly argumentsLeft: number;
  /** Its first argument in full, if that has arrived. */
  readonly first?: Buffer | undefined;
}

export class Commands {
  /** Commands without a complete response, in order. */
  readonly awaited: Awaited[] = [];
  kept: Buffer = nothing;
  #lastId = 0;
  /** Of the command that is arriving. */
  #argumentsLeft = 0;
  #bytesLeft = 0;
  readonly #meanings: Meanings;

  constructor(meanings: Meanings) {
    this.#meanings = meanings;
  }

  read(received: Buffer): readonly Part[] {
    const bytes = this.kept.length === 0 ? received : Buffer.concat([this.kept, received]);
    const parts: Part[] = [];
    const opaqueFrom = (at: number): readonly Part[] => {
      this.kept = nothing;
      return [...parts, { bytes: bytes.subarray(at), isOpaque: true }];
    };
    let from = 0;
    let at = 0;
    let begins: Omit<Part, 'bytes'> | undefined;
    const cut = (isLast: boolean): void => {
      if (at > from)
        parts.push({ bytes: bytes.subarray(from, at), id: this.#lastId, ...begins, ...(isLast ? { isLast } : {}) });
      from = at;
      begins = undefined;
    };
    while (at < bytes.length) {
      if (this.#bytesLeft > 0) {
        const taken = Math.min(this.#bytesLeft, bytes.length - at);
        this.#bytesLeft -= taken;
        at += taken;
        if (this.#bytesLeft === 0 && this.#argumentsLeft === 0) cut(true);
      } else if (this.#argumentsLeft > 0) {
        const line = readLine(bytes, at);
        if (line === 'incomplete') break;
        const length = line === 'malformed' || !line.text.startsWith(value) ? undefined : numberIn(line);
        if (line === 'malformed' || length === undefined || length < 0) {
          cut(false);
          return opaqueFrom(at);
        }
        at = line.end;
        this.#argumentsLeft -= 1;
        this.#bytesLeft = length + lineEndBytes;
      } else {
        const opening = openingAt(bytes, at);
        if (opening === 'incomplete') break;
        if (opening === 'malformed') return opaqueFrom(at);
        const { words, end, argumentsLeft } = opening;
        if (silencesResponses(words)) return opaqueFrom(at);
        if (words.length === 0) {
          // An empty line gets no response.
          parts.push({ bytes: bytes.subarray(at, end) });
          at = end;
          from = end;
          continue;
        }
        const head = headOf(words);
        const request = Object.assign(head, this.#meanings.of(head, scriptOf(head.method, opening)));
        this.#lastId += 1;
        this.awaited.push({ id: this.#lastId, method: request.method, request });
        begins = { request };
        at = Math.min(end, bytes.length);
        this.#bytesLeft = end - at;
        this.#argumentsLeft = argumentsLeft;
        if (this.#bytesLeft === 0 && argumentsLeft === 0) cut(true);
      }
    }
    cut(false);
    this.kept = at === bytes.length ? nothing : bytes.subarray(at);
    return parts;
  }
}

function openingAt(bytes: Buffer, at: number): Opening | 'incomplete' | 'malformed' {
  const first = readLine(bytes, at);
  if (typeof first === 'string')
    return first === 'incomplete' && !printable.test(bytes.toString('latin1', at, at + 1)) ? 'malformed' : first;
  if (!first.text.startsWith(array)) {
    // As people type it.
    return printable.test(first.text)
      ? { words: first.text.split(/\s+/).filter((word) => word !== ''), end: first.end, argumentsLeft: 0 }
      : 'malformed';
  }
  const count = numberIn(first);
  if (count === undefined) return 'malformed';
  const words: string[] = [];
  let end = first.end;
  let wanted = 1;
  let argument: Buffer | undefined;
  while (words.length < Math.min(count, wanted)) {
    const line = end > bytes.length ? 'incomplete' : readLine(bytes, end);
    const length = typeof line === 'string' || !line.text.startsWith(value) ? undefined : numberIn(line);
    const isThere = typeof line !== 'string' && line.end + Math.min(length ?? 0, argumentBytesMax) <= bytes.length;
    if (line === 'malformed' || (line !== 'incomplete' && (length === undefined || length < 0))) return 'malformed';
    if (line === 'incomplete' || length === undefined || !isThere) {
      if (words.length === 0 || bytes.length - at <= keptBytesMax) return 'incomplete';
      break;
    }
    words.push(bytes.toString('utf8', line.end, line.end + Math.min(length, argumentBytesMax)));
    end = line.end + length + lineEndBytes;
    if (words.length === 2 && end <= bytes.length) argument = bytes.subarray(line.end, line.end + length);
    wanted = wordsOf(words[0] ?? '');
  }
  return { words, end, argumentsLeft: Math.max(count, 0) - words.length, first: argument };
}

/** A client sends a script's text once, and then its SHA-1. Both are the same script. */
function scriptOf(method: string, { words: [, word = ''], first }: Opening): Script | undefined {
  if (!/^(?:EVAL|FCALL)/.test(method)) return undefined;
  const sha1 = method.startsWith('EVALSHA') ? word.toLowerCase() : first && hash('sha1', first);
  if (sha1 === undefined) return undefined;
  const label = method.startsWith('FCALL') ? `function:${word}` : `sha1:${sha1.slice(0, shownDigits)}`;
  return { label: label.replace(/[^\w:]/g, '_'), shape: sha1.slice(0, shapeLength) };
}
