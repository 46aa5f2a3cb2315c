/** What a request did, from the command tags of its response and the status in ReadyForQuery. */
import type { ResponseSummary } from '../../messages/index.ts';
import { type Ledger, postgresDialect, type Statement, scriptOf, unknownStatement } from '../../sql/index.ts';
import { type Awaited, emptyStatement } from './requests.ts';

const writingTag = /^(?:INSERT|UPDATE|DELETE|MERGE|COPY) /;
const controlTag = /^(?:BEGIN|START TRANSACTION|COMMIT|ROLLBACK)$/;
const rollback: Statement = { command: 'ROLLBACK', name: 'ROLLBACK', role: 'rollback', purpose: 'work' };

export class Outcome {
  readonly #ledger: Ledger;
  /** The request that the ledger is at. */
  #request: Awaited | undefined;
  #completed = 0;
  #problem: string | undefined;
  #hasFailed = false;
  /** A row of the current statement has a value. */
  #hasValues = false;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** `start` is the beginning of a DataRow's body, which has `bytes` in all. */
  returned(start: Buffer, bytes: number): void {
    this.#hasValues ||= !isBlank(start, bytes);
  }

  /** `tag` is absent if the statement was empty, or has more rows than the caller asked for. */
  completed(request: Awaited, tag?: string): void {
    const expected = this.#next(request);
    const statement = tag === undefined ? (expected ?? emptyStatement) : confirmed(expected, tag);
    // A failed transaction can't be committed. The server says so in its tag, and not in an error.
    if (tag === 'ROLLBACK' && expected?.role === 'commit') this.#problem ??= tag;
    // Its writes wait for a COMMIT PREPARED, on any connection.
    if (tag === 'PREPARE TRANSACTION') this.#ledger.doubt();
    const rows = tag === undefined ? 1 : Number(tag.slice(tag.lastIndexOf(' ') + 1));
    this.#ledger.did(statement, rows, statement.role === 'read' && !this.#hasValues);
    this.#hasValues = false;
    this.#completed += 1;
  }

  failed(request: Awaited | undefined, code: string): void {
    this.#problem ??= code;
    if (request === undefined) return;
    // Outside a transaction, a procedure may have committed before it failed.
    if (this.#next(request)?.role === 'opaque' && !this.#ledger.isOpen) this.#ledger.mayHaveCommitted();
    this.#hasFailed = true;
  }

  ended(request: Awaited | undefined, isInTransaction: boolean): ResponseSummary {
    const ledger = this.#ledger;
    const unanswered = request && this.#next(request);
    // A call of the fast path has no tag.
    if (unanswered !== undefined && !this.#hasFailed) ledger.did(unknownStatement, 0);
    if (isInTransaction) ledger.open();
    else if (this.#hasFailed) ledger.rollBack();
    else ledger.commit();
    const summary = ledger.summary(this.#problem);
    this.#problem = undefined;
    this.#hasFailed = this.#hasValues = false;
    return summary;
  }

  #next(request: Awaited): Statement | undefined {
    if (request !== this.#request) {
      this.#request = request;
      this.#completed = 0;
      this.#ledger.start(request.id);
    }
    return request.statements[this.#completed];
  }
}

/** A function that claims a job returns one row also if there is none: with nulls, 0 or false. */
function isBlank(start: Buffer, bytes: number): boolean {
  if (start.length < 6) return false;
  const [columns, firstLength] = [start.readUInt16BE(0), start.readInt32BE(2)];
  return firstLength === -1 ? bytes === 2 + 4 * columns : bytes === 7 && /[0f]/.test(start.toString('latin1', 6));
}

/** The tag wins where the two disagree: the reader may have missed a statement, or seen only `EXECUTE name`. */
function confirmed(expected: Statement | undefined, tag: string): Statement {
  const role = expected?.role;
  if (writingTag.test(tag)) {
    if (expected !== undefined && (role === 'write' || expected.command === 'COPY')) return expected;
    const name = expected?.name ?? tag.slice(0, tag.indexOf(' '));
    return { ...unknownStatement, name, role: tag.startsWith('COPY') ? 'opaque' : 'write', isUncertain: true };
  }
  if (tag === 'ROLLBACK') {
    if (role === 'commit' || role === 'rollback') return rollback;
    // ROLLBACK TO SAVEPOINT has the same tag.
    return role === 'rollback-to' && expected !== undefined ? expected : { ...rollback, role: 'rollback-to' };
  }
  if (controlTag.test(tag))
    return (role === 'begin' || role === 'commit') && expected?.command === (tag === 'COMMIT' ? tag : 'BEGIN')
      ? expected
      : (scriptOf(tag, postgresDialect).statements[0] ?? unknownStatement);
  return expected === undefined || role === 'write' || role === 'commit' ? unknownStatement : expected;
}
