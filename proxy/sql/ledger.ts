/**
 * Follows the transaction of one connection, statement by statement, and sums up what a request did. A write outside a
 * transaction is pending too, until the reader says that the server committed it.
 */
import type { Effect, Purpose } from '../../core/evidence/index.ts';
import type { Draft } from '../../core/util/draft.ts';
import type { ResponseSummary } from '../messages/index.ts';
import type { Statement } from './statement.ts';

/** Ordered: the change of several statements is the greatest of theirs. */
const change = { none: 0, possible: 1, certain: 2 } as const;

interface Changes {
  readonly change: number;
  /** Of the statements that changed something, or may have. */
  readonly names: readonly string[];
}

const noChanges: Changes = { change: change.none, names: [] };
const namesMax = 8;
const savepointsMax = 64;
/** A request has the purpose of its most important statement. */
const purposes: readonly Purpose[] = ['setup', 'idle', 'work'];

export class Ledger {
  readonly #connection: number;
  /** Absent outside a transaction. */
  #transaction: string | undefined;
  #pending = noChanges;
  /** A statement has changed or returned something: in the transaction, and in the current request. */
  readonly #found = { transaction: false, request: false };
  #savepoints: readonly { readonly name: string | undefined; readonly pending: Changes }[] = [];

  // Of the current request.
  #request = 0;
  #requestTransaction: string | undefined;
  #ownChange: number = change.none;
  #committed = noChanges;
  #hadPending = false;
  #hasCommit = false;
  #purpose = -1;

  constructor(connection: number) {
    this.#connection = connection;
  }

  get isOpen(): boolean {
    return this.#transaction !== undefined;
  }

  get hasPending(): boolean {
    return this.#pending.change !== change.none;
  }

  /** Takes over the transaction that the other is in. */
  follow(other: Ledger): void {
    this.#transaction = other.#transaction;
    this.#pending = other.#pending;
    this.#savepoints = other.#savepoints;
  }

  /** What follows belongs to this request. */
  start(request: number): void {
    this.#request = request;
    this.#requestTransaction = this.#transaction;
    this.#ownChange = change.none;
    this.#committed = noChanges;
    this.#hadPending = this.hasPending;
    this.#hasCommit = false;
    this.#purpose = -1;
    this.#found.request = false;
    this.#found.transaction &&= this.isOpen;
  }

  /** The statement succeeded, and changed or returned so many rows. `isBlank`: they have only nulls, or 0. */
  did(statement: Statement, rows: number, isBlank = false): void {
    const { role, savepoint } = statement;
    if (role === 'commit' ? this.#found.transaction : rows > 0 && !isBlank)
      this.#found.request = this.#found.transaction = true;
    const ends = role === 'commit' || role === 'rollback';
    const isIdle = ends ? !this.hasPending : statement.isPoll === true && rows === 0 && statement.isUncertain !== true;
    this.#purpose = Math.max(this.#purpose, purposes.indexOf(isIdle ? 'idle' : statement.purpose));
    if (role === 'begin') this.open();
    else if (role === 'commit') {
      this.#hasCommit = true;
      this.commit();
    } else if (role === 'rollback') this.rollBack();
    else if (role === 'savepoint')
      this.#savepoints = [...this.#savepoints.slice(1 - savepointsMax), { name: savepoint, pending: this.#pending }];
    else if (role === 'rollback-to') this.#rollBackTo(savepoint);
    else if (role === 'release') this.#savepoints = this.#savepoints.slice(0, Math.max(0, this.#find(savepoint)));
    const made = changeOf(statement, rows);
    if (made === change.none) return;
    this.#ownChange = Math.max(this.#ownChange, made);
    this.#pending = sum(this.#pending, { change: made, names: [statement.name] });
  }

  /** The server is in a transaction. It is named after the request that began it. */
  open(): void {
    this.#transaction ??= `${this.#connection}.${this.#request}`;
    this.#requestTransaction ??= this.#transaction;
  }

  commit(): void {
    this.#committed = sum(this.#committed, this.#pending);
    this.rollBack();
  }

  rollBack(): void {
    this.#transaction = undefined;
    this.#pending = noChanges;
    this.#ownChange = change.none;
    if (this.#savepoints.length > 0) this.#savepoints = [];
  }

  /** What is pending may have been committed or rolled back unseen. */
  doubt(): void {
    if (this.#pending.change === change.certain) this.#pending = { ...this.#pending, change: change.possible };
    this.#ownChange = Math.min(this.#ownChange, change.possible);
    this.#savepoints = [];
  }

  /** The request may have committed something, whatever becomes of the transaction. */
  mayHaveCommitted(): void {
    this.#committed = sum(this.#committed, { change: change.possible, names: [] });
  }

  /** What the request has done. It has a name only if it committed. `problem`: the code of its error. */
  summary(problem?: string): ResponseSummary {
    const summary: Draft<ResponseSummary> = {
      status: problem === undefined ? 200 : 500,
      effect: this.#effect(),
    };
    if (this.#requestTransaction !== undefined) summary.transaction = this.#requestTransaction;
    if (problem !== undefined) {
      summary.problem = problem;
      return summary;
    }
    const { names } = this.#committed;
    if (!this.#found.request && (summary.effect === 'none' || summary.effect === 'unknown')) summary.isEmpty = true;
    if (this.#hasCommit) summary.name = names.length === 0 ? 'COMMIT' : `COMMIT(${names.join(', ')})`;
    // In MySQL even a BEGIN or a SET may commit earlier writes.
    const purpose = this.#hadPending && this.#committed.change !== change.none ? 'work' : purposes[this.#purpose];
    if (purpose !== undefined) summary.purpose = purpose;
    return summary;
  }

  #effect(): Effect {
    if (this.#committed.change !== change.none)
      return this.#committed.change === change.certain ? 'applied' : 'unknown';
    if (this.#ownChange === change.none) return 'none';
    return this.#ownChange === change.certain ? 'pending' : 'unknown';
  }

  #find(savepoint: string | undefined): number {
    return this.#savepoints.findLastIndex(({ name }) => name === savepoint);
  }

  #rollBackTo(savepoint: string | undefined): void {
    const at = this.#find(savepoint);
    const found = this.#savepoints[at];
    if (found === undefined) this.doubt();
    else this.#pending = found.pending;
    this.#savepoints = this.#savepoints.slice(0, at + 1);
    this.#ownChange = Math.min(this.#ownChange, this.#pending.change, change.possible);
  }
}

function changeOf({ role, isUncertain }: Statement, rows: number): number {
  if (role === 'write' && rows > 0) return change.certain;
  if (role === 'opaque' || isUncertain === true) return change.possible;
  return role === 'definition' ? change.certain : change.none;
}

function sum(one: Changes, other: Changes): Changes {
  if (one.change === change.none) return other;
  return {
    change: Math.max(one.change, other.change),
    names: [...new Set([...one.names, ...other.names])].slice(0, namesMax),
  };
}
