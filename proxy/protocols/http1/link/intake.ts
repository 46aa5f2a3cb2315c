/**
 * Keeps the bytes from the caller that belong to no request in progress: part of a head, or requests that the caller
 * sent ahead.
 */
import { Backlog } from './backlog.ts';
import { type RequestHead, readRequestHead } from './framing/head.ts';
import { type Operation, operationAt } from './operation.ts';

export type NextRequest =
  /** `undecided`: the head is complete, but only the whole body can name the request. */
  | { readonly state: 'incomplete' | 'malformed' | 'undecided' }
  | {
      readonly state: 'complete';
      readonly head: RequestHead;
      readonly operation: Operation;
      /** The head and all bytes received after it. `end` is the index of the first byte after the head. */
      readonly bytes: Buffer;
      readonly end: number;
      /** When the first byte arrived, however long the request then waited for others. */
      readonly receivedAt: number;
    };

interface Arrival {
  /** Position of the first byte among all bytes that have passed here. */
  readonly position: number;
  readonly at: number;
}

export class Intake {
  readonly #now: () => number;
  readonly #unread = new Backlog();
  /** Position of the first unread byte. */
  #position = 0;
  /** The last one at or before that position, and all later ones. */
  #arrivals: Arrival[] = [];

  constructor(now: () => number) {
    this.#now = now;
  }

  get bytes(): number {
    return this.#unread.bytes;
  }

  push(bytes: Buffer): void {
    this.#arrivals.push({ position: this.#position + this.#unread.bytes, at: this.#now() });
    this.#unread.push(bytes);
  }

  /** Takes back the end of what `next` has returned. It belongs to later requests. */
  giveBack(bytes: Buffer): void {
    this.#position -= bytes.length;
    this.#unread.push(bytes);
  }

  /** Takes all bytes if they begin with a complete head. Otherwise takes nothing. */
  next(mayWait = true): NextRequest {
    const bytes = this.#unread.takeJoined();
    const read = readRequestHead(bytes);
    if (read.state === 'complete') {
      const operation = operationAt(read.head, bytes, read.end);
      if (operation.isUndecided && mayWait) {
        this.#unread.push(bytes);
        return { state: 'undecided' };
      }
      const first = this.#arrivals.findLastIndex(({ position }) => position <= this.#position);
      this.#arrivals = this.#arrivals.slice(first);
      this.#position += bytes.length;
      return {
        state: 'complete',
        head: read.head,
        operation,
        bytes,
        end: read.end,
        receivedAt: this.#arrivals[0]?.at ?? this.#now(),
      };
    }
    this.#unread.push(bytes);
    return read;
  }

  takeAll(): readonly Buffer[] {
    return this.#unread.take();
  }
}
