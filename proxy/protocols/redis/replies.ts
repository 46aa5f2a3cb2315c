/** Finds where each response ends, however deep its arrays are. */
import type { Part, ResponseSummary } from '../../messages/index.ts';
import { startsStream } from './command.ts';
import type { Commands } from './commands.ts';
import { type Line, numberIn, readLine } from './line.ts';
import { answerTo } from './meaning.ts';

const nothing = Buffer.alloc(0);
const lineEndBytes = 2;
const lineFeed = 0x0a;
const codeLengthMax = 100;

/**
 * Types whose line is all of them, those with a value of the given length behind it, and how many elements follow for
 * each that is counted.
 */
const simple = '+-:_#,(';
const lengthy = '$!=';
const elements: Readonly<Record<string, number>> = { '*': 1, '~': 1, '>': 1, '%': 2, '|': 2 };
const push = '>';
/** Stands before a value, and is none itself. */
const attribute = '|';
/** The first word of what a subscriber gets. Only that tells a message from a response in RESP 2. */
const subscriptionWord = /^\$\d{1,2}\r\n([ps]?(?:message|(?:un)?subscribe))\r\n/;
/** The only commands that RESP 2 allows on a connection that has subscribed. */
const whileSubscribed = /SUBSCRIBE$|^(?:PING|QUIT|RESET)$/;

export class Replies {
  readonly #commands: Commands;
  kept: Buffer = nothing;
  /** Elements of the response that is arriving, and bytes of its current element. */
  #elementsLeft = 0;
  #bytesLeft = 0;
  /** The server sends this by itself. It answers nothing. */
  #isPush = false;
  #hasSubscribed = false;
  #firstLine = '';
  /** How many elements of the response are texts. */
  #texts = 0;
  /** Absent unless the command failed. */
  #answer: ResponseSummary | undefined;
  /** What has arrived of an error that has a length before it. Absent: this response is none. */
  #problem: string | undefined;

  constructor(commands: Commands) {
    this.#commands = commands;
  }

  read(received: Buffer): readonly Part[] {
    const bytes = this.kept.length === 0 ? received : Buffer.concat([this.kept, received]);
    const parts: Part[] = [];
    let from = 0;
    let at = 0;
    const cut = (isLast: boolean): void => {
      const awaited = this.#isPush ? undefined : this.#commands.awaited[0];
      const ending =
        isLast && awaited !== undefined
          ? { isLast, answer: answerTo(awaited.request, this.#firstLine, this.#texts, this.#answer) }
          : {};
      if (at > from)
        parts.push({
          bytes: bytes.subarray(from, at),
          ...(awaited === undefined ? {} : { id: awaited.id }),
          ...ending,
        });
      from = at;
      if (isLast && awaited !== undefined) this.#commands.awaited.shift();
    };
    const opaque = (dark: 'unknown' | false = 'unknown'): readonly Part[] => {
      this.kept = nothing;
      return [...parts, { bytes: bytes.subarray(at), isOpaque: true, dark }];
    };
    while (at < bytes.length) {
      if (this.#bytesLeft > 0) {
        const taken = Math.min(this.#bytesLeft, bytes.length - at);
        if (this.#problem !== undefined && this.#problem.length < codeLengthMax) {
          this.#problem += bytes.toString('latin1', at, at + Math.min(taken, codeLengthMax));
          this.#answer = failure(this.#problem);
        }
        this.#bytesLeft -= taken;
        at += taken;
      } else {
        if (this.#elementsLeft === 0 && bytes[at] === lineFeed) {
          // A primary that prepares a copy for its replica sends these meanwhile.
          at += 1;
          parts.push({ bytes: bytes.subarray(from, at) });
          from = at;
          continue;
        }
        const line = readLine(bytes, at);
        if (line === 'incomplete') break;
        const word = line === 'malformed' ? '' : this.#subscriptionWordAfter(line, bytes);
        if (word === undefined) break;
        if (line === 'malformed' || !this.#begin(line, word)) {
          cut(false);
          return opaque();
        }
        at = line.end;
      }
      if (this.#elementsLeft > 0 || this.#bytesLeft > 0) continue;
      const method = this.#isPush ? undefined : this.#commands.awaited[0]?.method;
      const isStream = method !== undefined && startsStream(method) && this.#answer === undefined;
      cut(true);
      if (isStream) return opaque(false);
    }
    cut(false);
    this.kept = at === bytes.length ? nothing : bytes.subarray(at);
    return parts;
  }

  /** Empty: the line begins nothing of a subscription. `undefined`: that is not known yet. */
  #subscriptionWordAfter({ text, end }: Line, bytes: Buffer): string | undefined {
    this.#hasSubscribed ||= this.#commands.awaited[0]?.method.endsWith('SUBSCRIBE') === true;
    if (!this.#hasSubscribed || this.#elementsLeft > 0 || !/^[*>][34]$/.test(text)) return '';
    const next = bytes.toString('latin1', end, end + '$12\r\npunsubscribe\r\n'.length);
    const mayGoOn = end + next.length === bytes.length && /^(?:\$\d{0,2}(?:\r(?:\n[a-z]*\r?)?)?)?$/.test(next);
    return mayGoOn ? undefined : (subscriptionWord.exec(next)?.[1] ?? '');
  }

  /** Returns `false` if the line begins no element. */
  #begin(line: Line, word: string): boolean {
    const type = line.text.charAt(0);
    const isFirst = this.#elementsLeft === 0;
    const awaited = this.#commands.awaited[0]?.method;
    if (isFirst) {
      this.#elementsLeft = 1;
      this.#firstLine = line.text;
      this.#texts = 0;
      this.#isPush = isUnasked(type, word, awaited);
      this.#answer = undefined;
      this.#problem = undefined;
    }
    if (/^(?:\+|[$=][1-9])/.test(line.text)) this.#texts += 1;
    if (simple.includes(type) && type !== '') {
      this.#elementsLeft -= 1;
      if (isFirst && type === '-') this.#answer = failure(line.text.slice(1));
      else if (isFirst && type === '_') this.#answer = nilTo(awaited);
      return true;
    }
    const count = numberIn(line);
    if (count === undefined) return false;
    if (lengthy.includes(type)) {
      this.#elementsLeft -= 1;
      if (count >= 0) this.#bytesLeft = count + lineEndBytes;
      if (isFirst && type === '!') this.#problem = '';
      return true;
    }
    const each = elements[type];
    if (each === undefined) return false;
    if (isFirst && count < 0) this.#answer = nilTo(awaited);
    this.#elementsLeft += Math.max(count, 0) * each - (type === attribute ? 0 : 1);
    return true;
  }
}

/** A command with several channels is confirmed once for each. The first counts as its response. */
function isUnasked(type: string, word: string, awaited: string | undefined): boolean {
  if (word.endsWith('subscribe')) return word !== awaited?.toLowerCase();
  return type === push || (word !== '' && (awaited === undefined || whileSubscribed.test(awaited)));
}

/** The first word of an error is its code. */
const failure = (text: string): ResponseSummary => ({ status: 500, problem: text.split(/[\s\r]/, 1)[0] ?? '' });

/**
 * A transaction whose watched keys were changed by another client did not happen. The server says so with a value that
 * is nil.
 */
const nilTo = (method: string | undefined): ResponseSummary | undefined =>
  method === 'EXEC' ? { status: 500, problem: 'nil' } : undefined;
