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
  /** Nothing else ran in this time, so all work in it belongs to the subject. Nanoseconds since the run began. */
  readonly alone?: { readonly from: number; readonly to: number };
}
