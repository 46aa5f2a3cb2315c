/** The kinds of endings, and which of them break a promise. */

export interface EndingTraits {
  /** Once confirmed, it is `invalid`. A person must judge the others. */
  readonly breaksPromise?: true;
  /** Something is missing, or the check fails. A timer of the system may still put that right. */
  readonly isAbsence?: true;
  /** What reports call it, if not by its kind. */
  readonly label?: string;
  /** The state alone doesn't tell it from others, so an entry of the accept file must name it. */
  readonly needsName?: true;
  /** With the same state and another summary, it is another ending. */
  readonly differsBySummary?: true;
}

/** `check` includes the built-in checkers. `checkers/effects/oracle/laws.ts` and `open.ts` find them. */
const kinds = {
  doubled: { breaksPromise: true },
  lost: { breaksPromise: true, isAbsence: true },
  'refused but done': { breaksPromise: true, isAbsence: true },
  'paid for nothing': { breaksPromise: true, isAbsence: true },
  orphaned: { breaksPromise: true, isAbsence: true },
  'locked out': { breaksPromise: true, isAbsence: true },
  torn: { breaksPromise: true, isAbsence: true },
  'two winners': { breaksPromise: true },
  'lost update': { breaksPromise: true },
  unreadable: { breaksPromise: true, isAbsence: true, label: 'read fails', needsName: true },
  stale: { breaksPromise: true, isAbsence: true, label: 'stale read', needsName: true },
  stuck: { breaksPromise: true, needsName: true },
  deposed: { breaksPromise: true, label: 'two leaders', needsName: true, differsBySummary: true },
  check: { breaksPromise: true, isAbsence: true, label: 'check failed', differsBySummary: true },
  crashed: { breaksPromise: true, needsName: true, differsBySummary: true },
  overwritten: { needsName: true, differsBySummary: true },
  'half done': { isAbsence: true },
  unfinished: { isAbsence: true },
  repaired: { label: 'repaired late', needsName: true },
  died: { needsName: true, differsBySummary: true },
  review: { label: 'different' },
} as const satisfies Record<string, EndingTraits>;

export type EndingKind = keyof typeof kinds;
export const endingKinds: Readonly<Record<EndingKind, EndingTraits>> = kinds;

export const kindsWith = (trait: keyof EndingTraits): readonly EndingKind[] =>
  (Object.keys(endingKinds) as EndingKind[]).filter((kind) => endingKinds[kind][trait]);
