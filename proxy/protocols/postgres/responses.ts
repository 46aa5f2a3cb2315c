/** Finds the responses among the messages of a server. */
import type { Part } from '../../messages/index.ts';
import type { Ledger } from '../../sql/index.ts';
import { Outcome } from './outcome.ts';
import type { Requests } from './requests.ts';
import { headerBytes, Scanner, type Visitor } from './scanner.ts';

/** In an error, each field has a letter before it; this one is its SQLSTATE. */
const codeField = 'C';
const idle = 'I'.charCodeAt(0);
const read = { C: 64, D: 7, E: 2048, Z: 1 };

export class Responses {
  readonly #requests: Requests;
  readonly #outcome: Outcome;
  readonly #scanner = new Scanner();
  /** The server was ready for a first query. What it sends before belongs to the start of the connection. */
  #hasStarted = false;
  #isInTransaction = false;

  constructor(requests: Requests, ledger: Ledger) {
    this.#requests = requests;
    this.#outcome = new Outcome(ledger);
  }

  get kept(): Buffer {
    return this.#scanner.kept;
  }

  read(received: Buffer): readonly Part[] {
    const bytes = this.#scanner.join(received);
    const parts: Part[] = [];
    const { awaited } = this.#requests;
    const outcome = this.#outcome;
    let from = 0;
    const cut = (to: number, more?: Omit<Part, 'bytes'>): void => {
      const id = this.#hasStarted ? awaited[0]?.id : undefined;
      const piece = bytes.subarray(from, to);
      if (to > from) parts.push(id === undefined ? { bytes: piece } : { bytes: piece, id, ...more });
      from = to;
    };
    const visitor: Visitor = {
      types: '123ACDEGHIKNRSTVWZcdnstv',
      read,
      began: (type, body, _at, size) => {
        if (!this.#hasStarted) return;
        const request = awaited[0];
        if (type === 'E') outcome.failed(request, codeIn(body));
        else if (type === 'Z') this.#isInTransaction = body[0] !== idle;
        else if (request === undefined) return;
        else if (type === 'D') outcome.returned(body, size - headerBytes);
        else if (type === 'C') outcome.completed(request, body.toString('latin1', 0, body.length - 1));
        else if (type === 'I' || type === 's') outcome.completed(request);
      },
      ended: (type, at) => {
        // The server waits for the data of a COPY.
        if (type === 'G') cut(at, { isUpkeep: true });
        // Both sides send what they like after `W`, as in replication.
        if (type !== 'Z' && type !== 'W') return false;
        const request = this.#hasStarted ? awaited[0] : undefined;
        if (request?.isRolledBack === true) {
          request.isRolledBack = false;
          return false;
        }
        cut(at, { isLast: true, answer: outcome.ended(request, this.#isInTransaction) });
        if (request !== undefined) awaited.shift();
        this.#hasStarted = true;
        return type === 'W';
      },
    };
    const { end, isOver } = this.#scanner.scan(bytes, visitor);
    cut(end);
    this.#scanner.keep(bytes, isOver ? bytes.length : end, isOver ? bytes.length : end);
    return isOver ? [...parts, { bytes: bytes.subarray(end), isOpaque: true }] : parts;
  }
}

function codeIn(error: Buffer): string {
  const fields = error.toString('latin1').split('\0');
  return fields.find((field) => field.startsWith(codeField))?.slice(1) ?? 'unknown';
}
