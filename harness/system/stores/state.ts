/** The durable state of a system, in one form for every kind of store. */
import type { TableKind } from '../../../core/evidence/table-kinds.ts';
import type { Rows } from './pages.ts';
import type { Row } from './row.ts';

export type { Row };

export const rowsMax = 50_000;

export interface Table {
  /**
   * Without spaces, and the same in every run: `orders`, `billing.invoices`, `cache/order:*`, `broker/paid-orders`.
   * Tables of different kinds may share it.
   */
  readonly name: string;
  readonly kind: TableKind;
  /** By primary key. Without one, by content and a number among equals. `pages.ts` has the ways to go through them. */
  readonly rows: Rows;
  readonly isKeyless?: true;
  /** Absent: its store has no schema. */
  readonly columns?: readonly string[];
}

/** By column: the time that the harness has left in a row, and how far it has set it back in all. */
export type Ageing = ReadonlyMap<string, { readonly toMs: number; readonly byMs: number }>;

export interface Snapshot {
  readonly tables: readonly Table[];
  /** Stores and tables that exist but could not be read, by the name that `ignore` of the accept file takes. */
  readonly unread: readonly { readonly name: string; readonly reason: string; readonly isTooLarge?: true }[];
  /** When it was taken, in milliseconds since 1970. */
  readonly atMs?: number;
  /** By table and key, on two lines. */
  readonly aged?: ReadonlyMap<string, Ageing>;
}

export type Survival = 'a kill' | 'a restart' | 'nothing';

export interface StateReader extends StoreReader {
  /** The roles that were found to be stores or brokers. */
  readonly stores: readonly string[];
  /** Of the stores without the brokers: what each was told to keep its data through. */
  readonly survives: ReadonlyMap<string, Survival>;
  /** The stores whose nodes may lead to a server that the run did not start, each with the reason. */
  readonly foreign: ReadonlyMap<string, string>;
  /** The nodes of the same kind of store to which the nodes of this one have connected, as a replica does. */
  primariesOf?(store: string): readonly string[];
  /** Are the requests of S3 at this stand-in compared as calls, and not as objects? */
  readsAsCalls?(standIn: string): boolean;
  /** The tables of this role's volumes and of its SQLite, unless it writes again to some other file. */
  volumesWithAllOf?(role: string): readonly string[];
  /** The tables of the topics that delay their messages. */
  readonly delayedTopics?: ReadonlySet<string>;
  readonly sqlite?: SqliteState;
}

/** Of the databases of SQLite that were written to during the run, as of the last read. */
export interface SqliteState {
  names(): readonly string[];
  /** A further lane would write to the same file. */
  isShared(): boolean;
  /** It grows whenever one of them has changed. */
  version(): number;
  /** In another store, they would be aged. */
  tablesWithTimes(): readonly string[];
  /** The next read searches for new files first. */
  searchAgain(): void;
}

export interface RowToAge {
  readonly table: string;
  readonly key: string;
  readonly isJob?: true;
  readonly isLock?: true;
  /** This expiring key loses as much of its life as the jobs of the same call have skipped of their wait. */
  readonly keepsPace?: true;
  /** Only this time is replaced, and only if the row still has it. */
  readonly cell?: Cell;
}

/** With its values as a snapshot has them. `column` has dots for what is nested. */
export interface Cell {
  readonly column: string;
  readonly from: string | number;
  readonly to: string | number;
}

/** A key of Redis with a time to live, however short. */
export interface ExpiringKey {
  readonly table: string;
  readonly key: string;
  /** Empty unless it is a string. */
  readonly value: string;
  /** Since 1970. */
  readonly endsMs: number;
}

/** Work that a queue still has, and that is neither lost nor done. If a snapshot has a row for it, this names that. */
export interface Held extends Pick<RowToAge, 'table' | 'key'> {
  /**
   * When a consumer gets it. `later`: by the broker's own clock. `now`: with its next poll. `by a reaper`: only if a
   * timer of some consumer takes it back.
   */
  readonly due: 'later' | 'now' | 'by a reaper';
  readonly deliveries?: number;
  /** How many more the broker makes. Absent: it has no limit that is known. */
  readonly deliveriesLeft?: number | undefined;
  /** The broker doesn't tell which message it is, so it may be any customer's. */
  readonly isOfAny?: true;
  /** It was published with a delay. Its key is that of all such messages of its queue or route. */
  readonly isDelay?: true;
  readonly delayMs?: number | undefined;
}

export interface StoreReader {
  /** Past the proxies, and without changing anything. */
  read(): Promise<Snapshot>;
  /**
   * Takes an hour from the timestamps of these rows, makes a job or held work due, or lets a lock in Redis expire.
   * Resolves with how many rows it changed.
   */
  age(rows: readonly RowToAge[]): Promise<number>;
  /** `age` makes it due, where that is possible. */
  held?(): Promise<readonly Held[]>;
  expiring?(): Promise<readonly ExpiringKey[]>;
  /** The tables that were not aged, because the application would have noticed. */
  unaged?(): readonly string[];
  /** The tables of which `read` has so far left out something on purpose. */
  notCompared?(): readonly { readonly name: string; readonly why: string; readonly isCache?: true }[];
  /**
   * Keeps a copy of all that it reads. Rejects with the reason, as a clause, if it could not put that back. Absent: it
   * has nothing to put back.
   */
  save?(): Promise<Saved>;
  /** Does a statement wait for another's lock? Absent, or `undefined`: the store doesn't tell. */
  hasWaiter?(): Promise<boolean | undefined>;
}

export interface Saved {
  /**
   * Puts back all tables but those that `isKept` names (by their names in a Snapshot), any number of times. Never
   * sequences. If it rejects, some stores may have been put back and others not.
   */
  restore(isKept: (table: string) => boolean): Promise<void>;
  discard(): Promise<void>;
}

export const unreadable = (name: string, reason: string): StoreReader => ({
  read: () => Promise.resolve({ tables: [], unread: [{ name, reason }] }),
  age: () => Promise.resolve(0),
  save: () => Promise.reject(new Error(`${name} can't be read (${reason})`)),
});

/** Unlike other reasons, this one may begin in the middle of a run, and lasts. */
export const tooLarge = (name: string, reason: string): Snapshot['unread'][number] => ({
  name,
  reason: `${reason}, so start with less data in it if you can`,
  isTooLarge: true,
});

export function together(readers: readonly StoreReader[]): Required<StoreReader> {
  return {
    async read() {
      const all = await Promise.all(readers.map(({ read }) => read()));
      const [tables, unread] = [all.flatMap((one) => one.tables), all.flatMap((one) => one.unread)];
      return { tables, unread, atMs: Date.now() };
    },
    age: async (rows) => (await Promise.all(readers.map(({ age }) => age(rows)))).reduce((sum, one) => sum + one, 0),
    held: async () => (await Promise.all(readers.flatMap(({ held }) => held?.() ?? []))).flat(),
    expiring: async () => (await Promise.all(readers.flatMap(({ expiring }) => expiring?.() ?? []))).flat(),
    unaged: () => readers.flatMap(({ unaged }) => unaged?.() ?? []),
    notCompared: () => readers.flatMap(({ notCompared }) => notCompared?.() ?? []),
    save: () => savedTogether(readers.flatMap(({ save }) => save?.() ?? [])),
    async hasWaiter() {
      const answers = await Promise.all(readers.flatMap(({ hasWaiter }) => hasWaiter?.() ?? []));
      return answers.includes(true) || answers.find((answer) => answer !== undefined);
    },
  };
}

/** All or none. */
async function savedTogether(saving: readonly Promise<Saved>[]): Promise<Saved> {
  const discard = async (): Promise<void> =>
    void (await Promise.allSettled(saving.map(async (one) => (await one).discard())));
  const all = await Promise.all(saving).catch(async (error) => {
    await discard();
    throw error;
  });
  return {
    async restore(isKept) {
      const restoring = all.map(({ restore }) => restore(isKept));
      // After a failure, no store may still be written.
      await Promise.allSettled(restoring);
      await Promise.all(restoring);
    },
    discard,
  };
}
