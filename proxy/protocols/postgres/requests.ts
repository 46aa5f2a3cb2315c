/** Finds the requests among the messages of a caller, and what each of them does. */
import type { Part, RequestHead } from '../../messages/index.ts';
import { Scanner, type Visitor } from './scanner.ts';
import { headOf } from './statement.ts';

/**
 * A request that only prepares a statement is kept until it is clear that it doesn't execute it, but not if it is
 * larger than this.
 */
const keptBytesMax = 64 * 1024;

const extendedTypes = 'PBEDC';
const copyTypes = 'dcf';

export interface Awaited {
  readonly id: number;
  readonly method: string;
}

interface Request {
  /** `undefined` until its first bytes have been passed on. */
  id: number | undefined;
  head: RequestHead;
  /** It executes something, and isn't just the preparation of it. */
  isKnown: boolean;
}

export class Requests {
  readonly #scanner = new Scanner();
  /** Prepared statements, and what is bound to be executed, by their names. */
  readonly #statements = new Map<string, RequestHead>();
  readonly #portals = new Map<string, RequestHead>();
  /** Requests without a complete response, in order. */
  readonly awaited: Awaited[] = [];
  #current: Request | undefined;
  #lastId = 0;
  /**
   * The last request was one with a Sync. If it copies data to the server, the server ignores that Sync, and waits for
   * another one after the data.
   */
  #hadSync = false;
  #copyNeedsSync = false;
  #isCopying = false;

  get kept(): Buffer {
    return this.#scanner.kept;
  }

  /** The server is in no transaction, so it has forgotten what was bound. */
  transactionEnded(): void {
    this.#portals.clear();
  }

  read(received: Buffer): readonly Part[] {
    const bytes = this.#scanner.join(received);
    const parts: Part[] = [];
    let from = 0;
    const cut = (to: number, part: Omit<Part, 'bytes'> = {}): void => {
      if (to > from) parts.push({ bytes: bytes.subarray(from, to), ...part });
      from = to;
    };
    const cutRequest = (to: number, isLast?: true): void => {
      const request = this.#current;
      if (request === undefined) {
        cut(to);
        return;
      }
      const { head } = request;
      const begins = request.id === undefined ? { request: head } : {};
      const id = request.id ?? this.#lastId + 1;
      cut(to, { id, ...begins, ...(isLast === undefined ? {} : { isLast }) });
      if (request.id === undefined) this.awaited.push({ id, method: head.method });
      this.#lastId = Math.max(this.#lastId, id);
      request.id = id;
      if (isLast !== undefined) this.#current = undefined;
    };
    /** Data that is copied belongs to the request that asked for it. */
    const cutCopy = (to: number, isLast?: true): void => {
      const id = this.awaited.at(-1)?.id;
      cut(to, id === undefined ? {} : { id, ...(isLast === undefined ? {} : { isLast }) });
      this.#isCopying = false;
    };
    const visitor: Visitor = {
      types: 'BCDEFHPQSXcdfp',
      read: 'BCEPQ',
      began: (type, body, at) => {
        if (this.#isCopying && !copyTypes.includes(type)) cutCopy(at);
        if (this.#current === undefined && !copyTypes.includes(type)) cut(at);
        if (type === 'Q') this.#begin(headOf(textsIn(body)[0] ?? ''));
        else if (type === 'F') this.#begin({ method: 'FUNCTION', path: '', headers: {} });
        else if (type === 'S' && !this.#copyNeedsSync)
          this.#current ??= { id: undefined, head: { method: 'SYNC', path: '', headers: {} }, isKnown: true };
        else if (extendedTypes.includes(type)) this.#extend(type, body);
        else if (copyTypes.includes(type)) this.#isCopying = true;
      },
      ended: (type, at) => {
        if (type === 'Q' || type === 'F' || (type === 'S' && !this.#copyNeedsSync)) {
          this.#hadSync = type === 'S';
          cutRequest(at, true);
        } else if (type === 'S') {
          this.#copyNeedsSync = false;
          cutCopy(at, true);
        } else if (type === 'c' || type === 'f') {
          this.#copyNeedsSync = this.#hadSync;
          cutCopy(at, true);
        } else if (type === 'H') {
          // The caller waits for the response to a preparation, before it goes on.
          if (this.#current?.isKnown === false) this.#current = undefined;
          cutRequest(at);
        }
        return false;
      },
    };
    const { end, isOver } = this.#scanner.scan(bytes, visitor);
    if (this.#isCopying) {
      cutCopy(end);
      this.#isCopying = true;
    }
    if (isOver) {
      cutRequest(end);
      this.#scanner.keep(bytes, bytes.length, bytes.length);
      return [...parts, { bytes: bytes.subarray(end), isOpaque: true }];
    }
    if (
      this.#current === undefined ||
      this.#current.isKnown ||
      this.#current.id !== undefined ||
      end - from > keptBytesMax
    )
      cutRequest(end);
    this.#scanner.keep(bytes, from, end);
    return parts;
  }

  /** A query also ends what came before it without a Sync. */
  #begin(head: RequestHead): void {
    this.#current ??= { id: undefined, head: head, isKnown: true };
    this.#current.head = head;
    this.#current.isKnown = true;
  }

  /**
   * Reads a message of the extended protocol. Of several statements in one request, the last one that is known when it
   * begins gives it the name.
   */
  #extend(type: string, body: Buffer): void {
    const [first = '', second = ''] = textsIn(type === 'C' ? body.subarray(1) : body);
    let executed: RequestHead | undefined;
    if (type === 'P') this.#statements.set(first, headOf(second));
    else if (type === 'B') {
      executed = this.#statements.get(second) ?? { method: 'EXECUTE', path: second, headers: {} };
      this.#portals.set(first, executed);
    } else if (type === 'E') executed = this.#portals.get(first);
    else if (type === 'C') (body[0] === 0x53 ? this.#statements : this.#portals).delete(first);
    this.#current ??= {
      id: undefined,
      head: { method: 'PARSE', path: this.#statements.get(first)?.path ?? first, headers: {} },
      isKnown: false,
    };
    if (executed === undefined) return;
    this.#current.head = executed;
    this.#current.isKnown = true;
  }
}

/** The first two strings in a body. Each ends with a zero byte. The last one may be cut off. */
function textsIn(body: Buffer): readonly string[] {
  const end = body.indexOf(0);
  if (end === -1) return [body.toString()];
  const second = body.indexOf(0, end + 1);
  return [body.toString('utf8', 0, end), body.toString('utf8', end + 1, second === -1 ? body.length : second)];
}
