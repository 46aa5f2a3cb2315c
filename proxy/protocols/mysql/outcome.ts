/**
 * What a request did, from the counts of rows and the server's flag "in a transaction". The words of a statement don't
 * tell that: some clients never send BEGIN, and DDL commits silently.
 */
import type { ResponseSummary } from '../../messages/index.ts';
import { type Ledger, unknownStatement } from '../../sql/index.ts';
import { type Awaited, codes } from './commands.ts';
import { deadlockCode } from './deadlock.ts';

export const status = {
  isInTransaction: 0x01,
  isAutocommit: 0x02,
  hasMoreResults: 0x08,
  hasCursor: 0x40,
  hasNoEscapes: 0x200,
} as const;

/**
 * An error has no flags. These undo their statement and nothing else: violated constraints, bad values, bad syntax,
 * missing objects and privileges, a server that only reads, NOWAIT.
 */
const undoOnlyStatement: ReadonlySet<number> = new Set([
  1022, 1044, 1048, 1054, 1062, 1064, 1136, 1142, 1143, 1146, 1243, 1264, 1265, 1290, 1292, 1364, 1365, 1366, 1406,
  1451, 1452, 1586, 1644, 1690, 1792, 1836, 3572, 3819, 4025,
]);
/** These undo their statement, and perhaps the transaction: a changed row, a time-out of a lock, too many locks. */
const undoAtLeastStatement: readonly number[] = [1020, 1205, 1206];

export interface Result {
  readonly flags: number;
  readonly warnings: number;
  readonly rows: number;
  readonly isResultSet: boolean;
  /** Its only row has one value, which is null or 0, as that of a `GET_LOCK` that has failed. */
  readonly isBlank: boolean;
}

export class Outcome {
  readonly #ledger: Ledger;
  #completed = 0;
  #problem: string | undefined;

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  start({ id }: Awaited): void {
    this.#completed = 0;
    this.#problem = undefined;
    this.#ledger.start(id);
  }

  completed(request: Awaited, { flags, warnings, rows, isResultSet, isBlank }: Result): void {
    if (request.statements.length === 0 || request.responsesLeft !== undefined) return;
    const ledger = this.#ledger;
    const statement = request.statements[this.#completed] ?? unknownStatement;
    const { role, mayCommit = false } = statement;
    const isInTransaction = (flags & status.isInTransaction) !== 0;
    if (role === 'opaque' && isResultSet && (flags & status.hasMoreResults) !== 0) {
      // A procedure has any number of result sets before its OK. Behind others, results can't be told apart.
      if (statement.command !== 'CALL') this.#completed = Number.POSITIVE_INFINITY;
      return;
    }
    this.#completed += 1;
    if (role === 'begin') ledger.commit();
    // The warning says that some tables have no transactions.
    else if (role === 'rollback' && warnings > 0) ledger.mayHaveCommitted();
    else if (role === 'opaque' || (role !== 'commit' && mayCommit === isInTransaction)) {
      if (mayCommit && ledger.hasPending) ledger.mayHaveCommitted();
      ledger.doubt();
    }
    // The result set of a bulk has a row for each statement, whatever that changed.
    if (isResultSet && request.code === codes.bulkExecute) ledger.did({ ...statement, isUncertain: true }, 0);
    else ledger.did(statement, rows, isBlank);
    if (isInTransaction) ledger.open();
    else ledger.commit();
  }

  failed(request: Awaited, code: number): void {
    if (request.responsesLeft !== undefined) return;
    this.#problem = String(code);
    if (request.statements.length === 0) return;
    const ledger = this.#ledger;
    const { role, mayCommit = false, isUncertain } = request.statements[this.#completed] ?? unknownStatement;
    const isUndone = undoOnlyStatement.has(code) || undoAtLeastStatement.includes(code) || code === deadlockCode;
    const commits =
      role === 'commit' ? ledger.hasPending : !ledger.isOpen && (role === 'write' || isUncertain === true);
    const mayHaveEnded = role === 'opaque' || role === 'definition' || (mayCommit && ledger.hasPending);
    if (mayHaveEnded || (commits && !isUndone)) ledger.mayHaveCommitted();
    if (code === deadlockCode) ledger.rollBack();
    else if (mayHaveEnded || !undoOnlyStatement.has(code)) ledger.doubt();
  }

  ended({ code, responsesLeft }: Awaited): ResponseSummary {
    const resets = code === codes.resetConnection || code === codes.changeUser;
    if (resets || responsesLeft !== undefined) this.#ledger.rollBack();
    return this.#ledger.summary(responsesLeft === undefined ? this.#problem : String(deadlockCode));
  }
}
