/**
 * A journey as people write it: what one customer does, and what must be true afterwards. See docs/guides/journeys.md.
 */

import type { StandInCall } from '../../../core/contracts/stand-ins.ts';
import type { Mail } from '../../../core/evidence/mails.ts';
import type { StepOutcome } from '../../../core/evidence/steps.ts';

/** Data whose shape only the user knows. */
type Data = ReturnType<typeof JSON.parse>;

export type Duration = `${number}${'ms' | 's' | 'm' | 'h'}`;

export interface StepOptions {
  /** The step is safe to repeat. Without an answer it is tried again with back-off, for 10 s or the time given. */
  readonly retry?: boolean | Duration;
}

/** The options of `t.fetch`, beside those of the standard `fetch`. */
export interface FetchOptions extends Omit<RequestInit, 'dispatcher' | 'integrity'>, StepOptions {
  /** The body, sent as JSON. */
  readonly json?: unknown;
}

export interface JourneyResponse extends Response {
  json: () => Promise<Data>;
}

export interface ServiceAddress {
  readonly host: string;
  readonly port: number;
  /** `http://host:port` */
  readonly url: string;
}

/** Reads past all faults. `store` is the name of a service, or a URL with that name as its host. */
export interface StoreReads {
  /** PostgreSQL (`$1`), MySQL or MariaDB (`?`). */
  sql<Row = Record<string, Data>>(store: string, statement: string, values?: readonly unknown[]): Promise<Row[]>;
  redis<Reply = Data>(store: string, command: string, ...args: readonly (string | number)[]): Promise<Reply>;
  /** `collection` is `database.collection`, unless the login names the database. Both ways in Extended JSON. */
  mongo<Document = Record<string, Data>>(store: string, collection: string, filter?: object): Promise<Document[]>;
}

interface Access extends StoreReads {
  /** A path goes to the role that clients call, and `http://service/path` to another. Throws without an answer. */
  fetch(input: string | URL | Request, options?: FetchOptions): Promise<JourneyResponse>;
  /** Where a library reaches the main port of a role or node, through the proxies. */
  address(role: string): ServiceAddress;
  /** Real time, also under fake timers. */
  sleep(ms: number): Promise<void>;
}

interface Identity {
  /** 16 letters and digits: the same for one name within one journey, and found nowhere else. */
  id(name: string): string;
  /** Effects and log lines with this id of the system belong to this journey. Returns it. */
  follow<Id extends string | number>(id: Id): Id;
}

/** The `t` of a journey's `run`. */
export interface RunContext extends Access, Identity {
  /** One operation with any library. It throws `refused(…)` if the system said no; any other error is no answer. */
  step<Result>(name: string, work: (signal: AbortSignal) => Result, options?: StepOptions): Promise<Awaited<Result>>;
  /** Names a read that `harness explore` sends after each trial, as it does the journey's own. It is not sent now. */
  readBack(input: string | URL, options?: Omit<FetchOptions, 'retry' | 'signal'>): Promise<void>;
  /** For steps that only prepare, such as a login. */
  withoutFaults<Result>(steps: () => Result): Promise<Awaited<Result>>;
  /**
   * Lets two actors take their steps at once, each with a copy of the cookies. `harness explore` schedules them, and
   * demands an ending that they also have one after the other. Resolves with their results, once both have ended.
   */
  race<Actors extends Readonly<Record<string, Act | PreparedActor>>>(
    actors: Actors,
  ): Promise<{ -readonly [Name in keyof Actors]: ResultOf<Actors[Name]> }>;
}

type Act = (t: RunContext) => unknown;
type ResultOf<Actor> = Actor extends Act
  ? Awaited<ReturnType<Actor>>
  : Actor extends PreparedActor
    ? Awaited<ReturnType<Actor['act']>>
    : never;

/** An actor of `t.race` with steps of its own that don't race, such as its login and its basket. */
export interface PreparedActor {
  /** The set-ups of both actors run one after the other, before either acts. */
  setUp(t: RunContext): unknown;
  /** It has the cookies of its set-up, and gets what that has returned. */
  act(t: RunContext, prepared: Data): unknown;
}

/** A request that a stand-in carried out. */
export interface StandInEffect extends StandInCall {
  /** The body, if it is JSON. */
  readonly json: Data;
}

/** A message that a service handed to a broker. */
export interface PublishedMessage {
  readonly from: string;
  readonly to: string;
  readonly topic: string;
}

/** The `t` of a journey's `checkAll`, which sees the effects of all customers. */
export interface CheckAllContext extends Access {
  /** `request`: only those of this route, such as `POST /charges/:id/refunds`. */
  effects(standIn: string, request?: string): StandInEffect[];
  /** Those that a stand-in for mail has accepted, or a service such as Mailpit. */
  mails(): Mail[];
  messages(topic?: string): PublishedMessage[];
}

/** The `t` of a journey's `check`, which has the ids of one customer. */
export interface CheckContext extends CheckAllContext, Identity {}

/** `ok`: every step was ok. `result`: what `run` returned. */
export type JourneyOutcome<Result = unknown> = { readonly steps: readonly StepOutcome[] } & (
  | { readonly ok: true; readonly result: Result }
  | { readonly ok: false; readonly result: Result | undefined }
);

/** What one customer does from beginning to end, and what must be true afterwards. */
export interface Journey<Result = unknown> {
  readonly name: string;
  /** One sentence. */
  readonly description?: string;
  /** How long `run` may take without its retries, and how long a check may. Default: 30 s. */
  readonly timeout?: Duration;
  /** What the customer does. `check` gets its result. */
  run(t: RunContext): Result | Promise<Result>;
  /** Is asked once the system is quiet, and again until it holds. Only an `AssertionError` is a violation. */
  check?(t: CheckContext, outcome: JourneyOutcome<Result>): unknown;
  /** The same, once for the whole run. */
  checkAll?(t: CheckAllContext): unknown;
}
