/** The durable state of a system, in one form for every kind of store. */

/** Plain JSON, nested where the store nests. Numbers are numbers, also those that a driver gives as strings. */
export type Row = Readonly<Record<string, unknown>>;

/** Stands for every value of a type of dates or times. So neither the clock nor ageing makes a difference. */
export const anyTime = '*';

export const rowsMax = 50_000;

export interface Table {
  /**
   * Without spaces, and the same in every run: `orders`, `billing.invoices`, `cache/order:*`, `broker/paid-orders`.
   * Tables of different kinds may share it.
   */
  readonly name: string;
  /**
   * A `topic` counts once however many messages it got, since brokers promise no more than at least once. Only `rows`
   * and `mail` can be doubled or lost. A `cache` has keys that expire after the horizon, and a `queue` a row for each
   * waiting message.
   */
  readonly kind: 'rows' | 'mail' | 'cache' | 'queue' | 'topic';
  /** By primary key. Without one, by content and a number among equals. */
  readonly rows: ReadonlyMap<string, Row>;
  readonly isKeyless?: true;
}

export interface Snapshot {
  readonly tables: readonly Table[];
  /** Stores and tables that exist but could not be read, by the name that `ignore` of the accept file takes. */
  readonly unread: readonly { readonly name: string; readonly reason: string }[];
}

export interface StateReader extends StoreReader {
  /** The roles that were found to be stores or brokers. */
  readonly stores: readonly string[];
}

export interface StoreReader {
  /** Past the proxies, and without changing anything. */
  read(): Promise<Snapshot>;
  /** Takes an hour from the timestamps of these rows. Resolves with how many rows it changed. */
  age(rows: readonly { readonly table: string; readonly key: string }[]): Promise<number>;
  /** The tables that were not aged, because the application would have noticed. */
  unaged?(): readonly string[];
  /** The tables of which `read` has so far left out something on purpose. */
  notCompared?(): readonly { readonly name: string; readonly why: string }[];
}

export const unreadable = (name: string, reason: string): StoreReader => ({
  read: () => Promise.resolve({ tables: [], unread: [{ name, reason }] }),
  age: () => Promise.resolve(0),
});

export function together(readers: readonly StoreReader[]): StoreReader {
  return {
    async read() {
      const all = await Promise.all(readers.map(({ read }) => read()));
      return { tables: all.flatMap(({ tables }) => tables), unread: all.flatMap(({ unread }) => unread) };
    },
    age: async (rows) => (await Promise.all(readers.map(({ age }) => age(rows)))).reduce((sum, one) => sum + one, 0),
    unaged: () => readers.flatMap(({ unaged }) => unaged?.() ?? []),
    notCompared: () => readers.flatMap(({ notCompared }) => notCompared?.() ?? []),
  };
}
