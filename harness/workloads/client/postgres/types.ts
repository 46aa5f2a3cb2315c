/** What people write to use PostgreSQL in their targets. */

/** An isolation level, as PostgreSQL names it. */
export type Isolation = 'read committed' | 'repeatable read' | 'serializable';

/** How the built-in client logs in to PostgreSQL, and isolates its transactions. */
export interface PostgresOptions {
  /** Default: `postgres`. */
  readonly user?: string;
  readonly password?: string;
  /** Default: the name of the user. */
  readonly database?: string;
  /** Of all transactions, and of statements outside of them. Default: what the database is set to. */
  readonly isolation?: Isolation;
}

/** Only the user knows the types of the columns. */
export type Row = Record<string, ReturnType<typeof JSON.parse>>;

export interface Statements {
  /** Returns the rows. Values replace `$1`, `$2` and so on. */
  query(text: string, values?: readonly unknown[]): Promise<Row[]>;
  /** Returns the only row, and throws if there are none or several. */
  one(text: string, values?: readonly unknown[]): Promise<Row>;
}

/** One connection to a server. It belongs to one client, which performs one operation at a time. */
export interface Postgres extends Statements {
  /** Commits what `work` did once it has returned, and rolls it back if it throws. Nothing is tried twice. */
  transaction<Result>(
    work: (transaction: Statements) => Promise<Result>,
    options?: { readonly isolation?: Isolation },
  ): Promise<Result>;
}
