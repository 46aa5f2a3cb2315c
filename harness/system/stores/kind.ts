/** All that the harness knows of one kind of store. Each kind is a folder, and a line in `kinds.ts`. */
import type { StoreQuery } from '../../workloads/index.ts';
import type { StoreReader, Survival } from './state.ts';

export interface StoreKind {
  /** Of its protocol. */
  readonly name: string;
  readonly usualPort: number;
  /** The npm package of its client. */
  readonly library: string;
  /** The function with which checks read it: `t.sql`, for example. */
  readonly queriedBy: StoreQuery['kind'];
  /** Of its URLs, with the colon. */
  readonly schemes: readonly string[];
  /** The variables of its official image, for a service whose port says nothing. */
  readonly variables?: RegExp;
  /** The names of its tables always begin with that of the store, as in `cache/order:*`. */
  readonly namesItsStore?: true;
  /** From the variables and the command of the official image. */
  loginOf(service: StoreService, asRoot: boolean): Login;
  /** `loaded`: the default export of the library. The pool replaces broken connections. */
  connect(loaded: never, address: Login & { readonly host: string; readonly port: number }): Pool;
  /** May this query of a test change or remove what is there? */
  mayRemoveData(text: string): boolean;
  /** The same for two services if one only passes requests on to the other, as PgBouncer does. */
  serverOf?(place: StorePlace): Promise<string>;
  /** Of the server that answers in the end. See `origin.ts`. */
  describeServer(place: StorePlace): Promise<Server>;
  /** Absent: its data survive a kill. */
  survivalOf?(place: StorePlace): Promise<Survival>;
  openReader(place: StorePlace): Promise<StoreReader> | StoreReader;
}

export interface Server {
  /** It has run at least so long. One that counts whole seconds may claim a second too many. */
  readonly minUptimeMs: number;
  /** The connection on which it was asked, as it sees that. */
  readonly isOverTcp: boolean;
}

export interface Login {
  readonly user: string | undefined;
  readonly password: string | undefined;
  readonly database: string | undefined;
  /** MongoDB: the database that knows the user. */
  readonly authSource?: string | undefined;
}

/** What the target says of a service. */
export interface StoreService {
  readonly environment: Readonly<Record<string, string>>;
  readonly command: readonly string[];
  readonly port: number | undefined;
  readonly protocol: string | undefined;
}

export interface Pool {
  query(text: string, values: readonly unknown[]): Promise<unknown>;
  close(): unknown;
  /** The library's own, where `query` can't do everything. */
  readonly client?: unknown;
  /** What `connect` was given, where the client doesn't lead to it. */
  readonly library?: unknown;
}

export interface OtherLogin {
  readonly database?: string;
  readonly asRoot?: boolean;
  /** PostgreSQL: for how long the pool keeps an idle connection. */
  readonly idleMs?: number;
}

/** One store of a running system, for its reader. */
export interface StorePlace {
  readonly store: string;
  /** For the names of its tables, where another store may have the same. */
  readonly prefix: string;
  /** What expires sooner is not compared. */
  readonly horizonMs: number;
  pool(login?: OtherLogin): Promise<Pool>;
  isIgnored(name: string): boolean;
}

/** The system under test needs the server's connections too. */
export const poolSize = 4;

/** The value of the first of these variables that has one. */
export const firstOf = ({ environment }: StoreService, ...names: readonly string[]): string | undefined =>
  names.map((name) => environment[name]).find(Boolean);
