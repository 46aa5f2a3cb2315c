/** Finds the responses among the messages of a server, and how each request ended. */
import type { Part, ResponseSummary } from '../../messages/index.ts';
import type { Requests } from './requests.ts';
import { Scanner, type Visitor } from './scanner.ts';

/** In an error, each field has a letter before it; this one is its SQLSTATE. */
const codeField = 'C';
const idle = 'I'.charCodeAt(0);

export class Responses {
  readonly #requests: Requests;
  readonly #scanner = new Scanner();
  /** The server was ready for a first query. What it sends before belongs to the start of the connection. */
  #hasStarted = false;
  #problem: string | undefined;
  #lastTag = '';

  constructor(requests: Requests) {
    this.#requests = requests;
  }

  get kept(): Buffer {
    return this.#scanner.kept;
  }

  read(received: Buffer): readonly Part[] {
    const bytes = this.#scanner.join(received);
    const parts: Part[] = [];
    let from = 0;
    const cut = (to: number, isLast = false, more: Pick<Part, 'isUpkeep'> = {}): void => {
      const awaited = this.#hasStarted ? this.#requests.awaited[0] : undefined;
      const ending = isLast && awaited !== undefined ? { isLast, answer: this.#answerTo(awaited.method) } : {};
      if (to > from)
        parts.push({
          bytes: bytes.subarray(from, to),
          ...(awaited === undefined ? {} : { id: awaited.id }),
          ...ending,
          ...more,
        });
      from = to;
      if (isLast && this.#hasStarted) this.#requests.awaited.shift();
    };
    const visitor: Visitor = {
      types: '123ACDEGHIKNRSTVWZcdnstv',
      read: 'CEZ',
      began: (type, body) => {
        if (type === 'E') this.#problem ??= codeIn(body);
        else if (type === 'C') this.#lastTag = body.toString('latin1', 0, body.indexOf(0));
        else if (type === 'Z' && body[0] === idle) this.#requests.transactionEnded();
      },
      ended: (type, at) => {
        // The server waits for the data of a COPY.
        if (type === 'G') cut(at, false, { isUpkeep: true });
        // Both sides send what they like after `W`, as in replication.
        if (type !== 'Z' && type !== 'W') return false;
        cut(at, true);
        this.#hasStarted = true;
        this.#problem = undefined;
        this.#lastTag = '';
        return type === 'W';
      },
    };
    const { end, isOver } = this.#scanner.scan(bytes, visitor);
    cut(end);
    this.#scanner.keep(bytes, isOver ? bytes.length : end, isOver ? bytes.length : end);
    return isOver ? [...parts, { bytes: bytes.subarray(end), isOpaque: true }] : parts;
  }

  #answerTo(method: string): ResponseSummary {
    // A failed transaction can't be committed. The server says so in the name of what it did instead, and not in an
    // error.
    const problem = this.#problem ?? (method === 'COMMIT' && this.#lastTag === 'ROLLBACK' ? this.#lastTag : undefined);
    return problem === undefined ? { status: 200 } : { status: 500, problem };
  }
}

function codeIn(error: Buffer): string {
  const fields = error.toString('latin1').split('\0');
  return fields.find((field) => field.startsWith(codeField))?.slice(1) ?? 'unknown';
}
