/** What the functions of a target work with. It keeps account of what each operation may have changed. */
import { Effects } from '../index.ts';
import type { Connection } from './connection.ts';
import { isAtomic, mayEndTransaction } from './statements.ts';
import type { Isolation, Postgres, Row, Statements } from './types.ts';

/** `START TRANSACTION` is reported by its first word. */
const beginnings: ReadonlySet<string> = new Set(['BEGIN', 'START']);

export class Session implements Postgres {
  readonly connection: Connection;
  readonly #effects = new Effects();

  constructor(connection: Connection) {
    this.connection = connection;
  }

  /** Does this error of the operation prove that nothing of it happened? */
  excludes(error: unknown): boolean {
    return !this.connection.isInTransaction && this.#effects.areExcludedBy(error);
  }

  async query(text: string, values?: readonly unknown[]): Promise<Row[]> {
    this.#mustBeOutside(
      'statements of a transaction go to the argument of its function: db.transaction((tx) => tx.query(…))',
    );
    return this.#possible(
      async () => {
        const { rows, done } = await this.connection.send(text, values);
        if (done.some((command) => beginnings.has(command)))
          throw new Error('this began a transaction; use db.transaction(…) instead');
        return rows;
      },
      async (error) => isAtomic(text) && (await this.connection.provesRollback(error)),
    );
  }

  async one(text: string, values?: readonly unknown[]): Promise<Row> {
    return onlyOne(await this.query(text, values));
  }

  async transaction<Result>(
    work: (transaction: Statements) => Promise<Result>,
    { isolation }: { readonly isolation?: Isolation } = {},
  ): Promise<Result> {
    this.#mustBeOutside('one connection has one transaction at a time; await the first, or put both into one');
    this.connection.isInTransaction = true;
    try {
      await this.#effects.none(() =>
        this.connection.send(`begin${isolation === undefined ? '' : ` isolation level ${isolation}`}`),
      );
      const result = await this.#rolledBackIfItFails(work);
      await this.#commit();
      return result;
    } finally {
      this.connection.isInTransaction = false;
    }
  }

  async #rolledBackIfItFails<Result>(work: (transaction: Statements) => Promise<Result>): Promise<Result> {
    const transaction = new Transaction(this.connection, this.#effects);
    try {
      return await work(transaction);
    } catch (error) {
      await this.connection.rollBack();
      throw error;
    } finally {
      transaction.end();
    }
  }

  async #commit(): Promise<void> {
    let isRolledBack = false;
    await this.#possible(
      async () => {
        const { done } = await this.connection.send('commit');
        // The server answers the commit of a failed transaction without an error.
        isRolledBack = done[0] === 'ROLLBACK';
        if (isRolledBack) throw new Error('the transaction was rolled back, because a statement in it had failed');
      },
      (error) => isRolledBack || this.connection.provesRollback(error),
    );
  }

  /** On a connection that is lost already, nothing is sent. */
  #possible<Result>(
    send: () => Promise<Result>,
    excludes: (error: unknown) => Promise<boolean> | boolean,
  ): Promise<Result> {
    return this.connection.isOpen ? this.#effects.possible(send, excludes) : this.#effects.none(send);
  }

  #mustBeOutside(advice: string): void {
    if (this.connection.isInTransaction) throw new Error(`a transaction is open on this connection: ${advice}`);
  }
}

class Transaction implements Statements {
  readonly #connection: Connection;
  readonly #effects: Effects;
  #hasEnded = false;

  constructor(connection: Connection, effects: Effects) {
    this.#connection = connection;
    this.#effects = effects;
  }

  async query(text: string, values?: readonly unknown[]): Promise<Row[]> {
    // It would be sent, and take effect, outside of the transaction.
    if (this.#hasEnded) throw new Error('the transaction has ended; await each of its statements');
    const send = async (): Promise<Row[]> => (await this.#connection.send(text, values)).rows;
    if (!mayEndTransaction(text)) return this.#effects.none(send);
    return this.#effects.possible(send, () => false);
  }

  async one(text: string, values?: readonly unknown[]): Promise<Row> {
    return this.#effects.none(async () => onlyOne(await this.query(text, values)));
  }

  end(): void {
    this.#hasEnded = true;
  }
}

function onlyOne(rows: readonly Row[]): Row {
  const [row] = rows;
  if (row === undefined || rows.length > 1) throw new Error(`expected one row, got ${rows.length}`);
  return row;
}
