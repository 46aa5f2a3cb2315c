/**
 * Every way in which a difference in the state is dropped before the rules see it. Code that drops one adds its row.
 *
 * `npm run docs` writes docs/reference/sight.md from this table.
 */

/** Why a dropped difference doesn't make a wrong `valid`. */
export const guards = {
  sight: 'The sight test asks if that hides a write.',
  question: 'It is a question of its own.',
  ruling: 'You or the library have ruled it out.',
  harmless: 'A correct system may differ in this.',
  limit: 'None. Only a `check` or a read can see it.',
} as const;

export interface Drop {
  /** Completes "It is not seen, because …". */
  readonly because: string;
  readonly guard: keyof typeof guards;
}

export const drops = {
  'masked-value': {
    guard: 'sight',
    because: 'its value differs in every run, and cannot be derived from the requests',
  },
  'fresh-id': { guard: 'sight', because: 'it replaces one UUID or digest by another, and all of those count as equal' },
  'removed-later': { guard: 'sight', because: 'a later step removes the row, and leaves nothing in its place' },
  idle: { guard: 'sight', because: 'the same changes even when idle, or at each start of a service' },
  'unread-write': { guard: 'sight', because: 'no table that is read has that name, and nothing else changes with it' },
  'removed-key': { guard: 'sight', because: 'a key of a cache that has gone may have expired' },
  'file-content': { guard: 'sight', because: 'only files count that every run adds, and only by path and size' },
  'same-effect': { guard: 'sight', because: 'another write has an equal effect, and they count once' },
  'unread-store': { guard: 'question', because: "the store or the table can't be read, or is too large" },
  varying: { guard: 'question', because: 'the table or column varies among the fault-free runs' },
  flushed: { guard: 'question', because: 'the number is counted in memory, and written on a timer' },
  suspected: { guard: 'question', because: 'its name suggests bookkeeping, or it is a key that expires' },
  late: { guard: 'question', because: "it is a late change of an earlier customer's row, and counts for that trial" },
  drift: { guard: 'question', because: 'later customers leave it without faults too' },
  'delivery-log': { guard: 'question', because: 'its table has a copy of each delivery of a webhook' },
  policy: { guard: 'ruling', because: 'the accept file has it under `best-effort` or `at-least-once`' },
  ignored: { guard: 'ruling', because: 'the accept file has it under `ignore`' },
  library: { guard: 'ruling', because: 'it belongs to a known job queue, of which only the state of each job counts' },
  framework: { guard: 'ruling', because: 'it is the bookkeeping of a known web framework, or its encoded session' },
  provider: { guard: 'ruling', because: 'a service under `outside` has got the same idempotency key before' },
  'repeated-message': { guard: 'harmless', because: 'a broker promises no more than at least once' },
  'repeated-put': {
    guard: 'harmless',
    because: 'it is an equal PUT or DELETE at a provider, or the same object again',
  },
  'missing-key': { guard: 'harmless', because: 'a cache may lose a key at any time' },
  'short-lived-key': { guard: 'harmless', because: 'the key expires within the horizon' },
  'sequence-gap': { guard: 'harmless', because: 'a reference counts by the rows that it has passed, without gaps' },
  'error-log': {
    guard: 'harmless',
    because: 'it is a row with a stack trace in a log that only failures write, and refers to no customer',
  },
  'reply-address': { guard: 'harmless', because: 'the message is the reply to a request' },
  fixture: { guard: 'harmless', because: 'the test has made it itself, in its set-up or its clean-up' },
  'other-response': {
    guard: 'harmless',
    because: 'a response only has further fields or other masked values, and all effects are there',
  },
  duration: { guard: 'limit', because: 'a mere delay makes the number grow, as it does a measured duration' },
  'first-use': { guard: 'limit', because: 'only the first customer writes the shared row, and later ones use it' },
  'changed-by-reads': { guard: 'limit', because: 'a plain read changes it too, and its name suggests bookkeeping' },
  'shared-id': { guard: 'limit', because: 'a script goes on after a failed step, and only moves a total with its id' },
  'slow-clean-up': { guard: 'limit', because: 'a test times out after the harness has made its clean-up wait' },
  'two-amounts': { guard: 'limit', because: 'two customers of a race have each moved a number by a random amount' },
  'during-fixture': { guard: 'limit', because: 'late work changes a shared row just while a fixture runs' },
  'new-sum': { guard: 'limit', because: 'a masked number in a new row is added to by a trigger, a script or SQLite' },
  time: { guard: 'limit', because: 'a time is rounded, and one that follows the clock is no change' },
  'which-id': { guard: 'limit', because: 'ids are masked, so a row may refer to the wrong one' },
  'failure-text': { guard: 'limit', because: 'it is an id or a long text in a column that only failures write' },
  'message-content': { guard: 'limit', because: 'messages are counted, and emails go by recipient and subject' },
  'transient-folder': { guard: 'limit', because: 'the file is a log, or lies in a folder such as `cache` or `tmp`' },
  memory: { guard: 'limit', because: 'a service keeps it in memory, or in a file outside its volumes' },
} as const satisfies Record<string, Drop>;

export type DropId = keyof typeof drops;
