/**
 * What journeys leave for checkers and reports. Each performance of a journey has a key. Its steps are the operations
 * of the history with that key, and each of its ids (`t.id`) begins with it.
 */

/** An id is the prefix of its run, the number of its journey, and its own number: lower-case letters and digits. */
export const idLengths = { prefix: 8, key: 13, id: 16 } as const;

/**
 * What a violation is about: `data.subject` of its evidence. Reports tell the story of everything that belongs to it.
 */
export interface Subject {
  /** Such as `checkout qk3f9a2m0001c`, or `order 17`. */
  readonly title: string;
  /** The key of a journey. */
  readonly journey?: string;
  /** Ids that count as whole words: those that a journey follows, the id of an order, an idempotency key. */
  readonly words: readonly string[];
  /** The `receivedAt` of requests that belong to it, although they may carry none of its ids. */
  readonly arrivals?: readonly number[];
  /** Of one customer among many: the id of the fault that has touched it, and the table that is harmed. */
  readonly underLoad?: { readonly fault?: string; readonly table?: string };
  /** Of a customer who came alone: the table that is harmed. */
  readonly harmed?: string;
  /** Nothing else ran in this time, so all work in it belongs to the subject. Nanoseconds since the run began. */
  readonly alone?: { readonly from: number; readonly to: number };
}

/** An error of the user's code. */
export interface Thrown {
  readonly message: string;
  readonly stack?: string;
  /** What an assertion compared, if its message doesn't say: `got 2, expected 1`. */
  readonly values?: string;
}

/** `failed`: an assertion did not hold. `error`: anything else that left the question open. */
export type CheckOutcome = { readonly is: 'held' } | ({ readonly is: 'failed' | 'error' } & Thrown);

/** One performance of a journey. */
export interface JourneyRecord extends Pick<Subject, 'words' | 'alone'> {
  readonly name: string;
  readonly key: string;
  /** It ran before any fault, to try the journey itself. */
  readonly isDryRun?: true;
  /** Every step was ok, and `run` returned. */
  readonly ok: boolean;
  /** Why `run` ended early. A step without an answer is no such reason. */
  readonly thrown?: Exclude<CheckOutcome, { is: 'held' }>;
  /** The last answer of `check`. Absent: the journey has none. */
  readonly check?: CheckOutcome;
}

/** The content of `journeys.json`. */
export interface JourneysEvidence {
  readonly horizonMs: number;
  readonly performed: readonly JourneyRecord[];
  /** The last answer of each `checkAll`. */
  readonly totals: readonly { readonly name: string; readonly check: CheckOutcome }[];
  /** Why the system may not be to blame for an assertion that failed. */
  readonly doubts: readonly string[];
}

/** `t.fetch` sends it, because the proxies find the journey of a request by its ids, and not every step has one. */
export const journeyHeader = 'x-seamproof-journey';

/** Finds the keys of a run's customers in a text. */
export const keyPatternOf = (idPrefix: string): RegExp =>
  new RegExp(`${idPrefix}[a-z0-9]{${idLengths.key - idPrefix.length}}`, 'g');
