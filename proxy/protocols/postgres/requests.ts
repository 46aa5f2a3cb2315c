/** Finds the requests among the messages of a caller, and what each of them does. */
import type { Draft } from '../../../core/util/draft.ts';
import type { Part, RequestHead } from '../../messages/index.ts';
import { RecentMap } from '../../messages/recent-map.ts';
import {
  postgresDialect,
  type Script,
  type Session,
  type Statement,
  scriptOf,
  sqlBytesMax,
  unknownScript,
  unknownStatement,
} from '../../sql/index.ts';
import { type Conflictable, placeOfConflict, placeOfDeadlock } from './conflict.ts';
import { headerBytes, Scanner, type Visitor } from './scanner.ts';

/**
 * A request is kept back until its Sync or Flush, because only then is it known what it executes. The server owes no
 * response before either. A larger request is named by its beginning.
 */
const keptBytesMax = 64 * 1024;
const nameBytesMax = 256;
const read = { Q: sqlBytesMax, P: sqlBytesMax, B: nameBytesMax, C: nameBytesMax, E: nameBytesMax };
const preparedMax = 4096;
/** Further statements of one request are judged by their command tags alone. */
const statementsMax = 100_000;

const extendedTypes = 'PBEDC';
const copyTypes = 'dcf';
const offersFailure = ['fail'] as const;
const offersDeadlock = ['fail', 'deadlock'] as const;

export interface Awaited extends Conflictable {
  readonly id: number;
}

interface Request {
  readonly id: number;
  /** What it binds or executes. Empty if it only prepares. */
  readonly scripts: Script[];
  readonly statements: Statement[];
  /** What it is if it executes nothing. */
  readonly method: string;
  path: string;
  /** It is one Query message. */
  readonly isSimple: boolean;
  parsed: Script | undefined;
  size: number;
  /** Set once it is known. Until then its bytes are kept back. */
  head: RequestHead | undefined;
  isBegun: boolean;
}

export class Requests {
  readonly #session: Session;
  readonly #scanner = new Scanner();
  /** Prepared statements, and what is bound to be executed, by their names. */
  readonly #statements = new RecentMap<string, Script>(preparedMax);
  readonly #portals = new RecentMap<string, { readonly script: Script; readonly boundIn: number }>(preparedMax);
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

  constructor(session: Session) {
    this.#session = session;
  }

  get kept(): Buffer {
    return this.#scanner.kept;
  }

  read(received: Buffer): readonly Part[] {
    const bytes = this.#scanner.join(received);
    const parts: Part[] = [];
    let from = 0;
    const cut = (to: number, part?: Omit<Part, 'bytes'>): void => {
      if (to > from) parts.push({ bytes: bytes.subarray(from, to), ...part });
      from = to;
    };
    const cutRequest = (to: number, isLast?: true): void => {
      const request = this.#current;
      if (request?.head === undefined || to === from) {
        cut(to);
        return;
      }
      const part: Draft<Part> = { bytes: bytes.subarray(from, to), id: request.id };
      if (!request.isBegun) part.request = request.head;
      request.isBegun = true;
      if (isLast !== undefined) {
        part.isLast = isLast;
        this.#current = undefined;
      }
      parts.push(part);
      from = to;
    };
    /** Data that is copied belongs to the request that asked for it. */
    const cutCopy = (to: number, isLast?: true): void => {
      const id = this.awaited.at(-1)?.id;
      cut(to, id === undefined ? {} : { id, ...(isLast === undefined ? {} : { isLast }) });
      this.#isCopying = false;
    };
    const visitor: Visitor = {
      types: 'BCDEFHPQSXcdfp',
      read,
      began: (type, body, at, size) => {
        const isCopy = copyTypes.includes(type);
        if (this.#isCopying && !isCopy) cutCopy(at);
        if (this.#current === undefined && !isCopy) cut(at);
        if (isCopy) {
          if (this.#current !== undefined) this.#name(this.#current, false);
          cutRequest(at);
          this.#isCopying = true;
        } else this.#take(type, body, size);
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
          if (this.#current?.head === undefined) this.#current = undefined;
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
    if (this.#current === undefined || this.#current.head !== undefined) cutRequest(end);
    this.#scanner.keep(bytes, from, end);
    return parts;
  }

  #take(type: string, body: Buffer, size: number): void {
    // A query also ends what came before it without a Sync.
    const ends = type === 'Q' || type === 'F' || (type === 'S' && !this.#copyNeedsSync);
    if (this.#current === undefined && !ends && !extendedTypes.includes(type)) return;
    this.#current ??= {
      id: this.#lastId + 1,
      scripts: [],
      statements: [],
      method: type === 'S' ? 'SYNC' : 'PARSE',
      path: '',
      isSimple: type === 'Q',
      parsed: undefined,
      size: 0,
      head: undefined,
      isBegun: false,
    };
    const request = this.#current;
    request.size += size;
    const isCut = size > headerBytes + body.length;
    if (type === 'Q') {
      const script = scriptOf(textAt(body, 0), postgresDialect, isCut);
      request.scripts.push(script);
      request.statements.push(...script.statements);
    } else if (type === 'F') {
      request.scripts.push({ ...unknownScript(''), command: 'FUNCTION' });
      request.statements.push(unknownStatement);
    } else if (type !== 'D' && extendedTypes.includes(type)) this.#extend(request, type, body, isCut);
    if (ends) this.#name(request, true, request.isSimple || type === 'S');
    else if (type === 'X' || request.size > keptBytesMax || (type === 'H' && request.scripts.length > 0))
      this.#name(request, false);
  }

  /** Reads a message of the extended protocol. */
  #extend(request: Request, type: string, body: Buffer, isCut: boolean): void {
    const first = textAt(body, type === 'C' ? 1 : 0);
    const second = (): string => textAt(body, body.indexOf(0) + 1);
    const isNamed = request.head !== undefined;
    if (type === 'P') {
      request.parsed = scriptOf(second(), postgresDialect, isCut);
      request.path ||= request.parsed.path;
      this.#statements.set(keyOf(first), request.parsed);
    } else if (type === 'B') {
      const name = second();
      const script = this.#statements.get(keyOf(name)) ?? unknownScript(name);
      this.#portals.set(keyOf(first), { script, boundIn: request.id });
      if (!isNamed) request.scripts.push(script);
    } else if (type === 'E') {
      const { script, boundIn } = this.#portals.get(keyOf(first)) ?? { script: unknownScript(first) };
      if (!isNamed && boundIn !== request.id) request.scripts.push(script);
      if (request.statements.length < statementsMax) request.statements.push(script.statements[0] ?? emptyStatement);
    } else (body[0] === 0x53 ? this.#statements : this.#portals).delete(keyOf(first));
  }

  /** `isWhole`: no more statements follow in it. */
  #name(request: Request, isWhole: boolean, mayFail = false): void {
    if (request.head !== undefined) return;
    const { id, method, path, parsed, statements } = request;
    // The Bind of a large statement comes too late to wait for.
    const scripts = request.scripts.length === 0 && !isWhole && parsed !== undefined ? [parsed] : request.scripts;
    const head: Draft<RequestHead> =
      scripts.length === 0
        ? { method, path, headers: {}, name: named(method, parsed?.statements[0]?.name), purpose: 'setup' }
        : this.#session.expect(
            id,
            scripts,
            this.awaited.every((earlier) => earlier.statements.length === 0),
          );
    if (!isWhole) head.mayWrite = true;
    if (mayFail && head.purpose === 'work' && placeOfConflict(statements, request.isSimple) !== -1)
      head.offers = placeOfDeadlock(statements, request.isSimple) === -1 ? offersFailure : offersDeadlock;
    request.head = head;
    this.#lastId = id;
    this.awaited.push({ id, statements, isRolledBack: false });
  }
}

export const emptyStatement: Statement = { command: 'EMPTY', name: 'EMPTY', role: 'read', purpose: 'idle' };

const named = (method: string, name: string | undefined): string =>
  name === undefined ? method : `${method}(${name})`;

/** The server ignores the rest of a longer name. A slice would keep all of it in memory. */
const keyOf = (name: string): string => (name.length > 63 ? structuredClone(name.slice(0, 63)) : name);

/** A string ends with a zero byte, unless it is cut off. */
function textAt(body: Buffer, from: number): string {
  if (body[from] === 0) return '';
  const end = body.indexOf(0, from);
  return body.toString('utf8', from, end === -1 ? body.length : end);
}
