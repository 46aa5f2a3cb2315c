import type { CodeChange, Earlier, SeenSeam } from '../../plan/index.ts';

/** What narrows an exploration. Times are those of its clock. */
export interface Scope {
  /** Its journeys are tests, of which one may stand for another. */
  readonly isSuite: boolean;
  /** Findings are filed under these tests, so they should keep them. */
  readonly preferred?: readonly string[] | undefined;
  /** No other stands for it. */
  isAskedFor(journey: string): boolean;
  /** Some of its trials are left out, so it stands for no other. */
  isSkipped(journey: string): boolean;
  readonly change?: CodeChange | undefined;
  readonly earlier?: Earlier | undefined;
  readonly budgetMs?: number | undefined;
  /** Until then a gate makes trials that it doesn't need. */
  readonly spareMs?: number | undefined;
  /** Other shards share its trials, and must agree on them. */
  readonly learnsAll?: boolean;
  /** Other shards have the other tests. */
  readonly mayBeEmpty?: boolean | undefined;
  /** Is called after the survey, and early in a long one too. `watchedMs`: that part of the watch is over. */
  onSurveyed?(
    journeys: readonly { readonly name: string; readonly seams: readonly SeenSeam[] }[],
    isEarly?: boolean,
    watchedMs?: number,
  ): void;
}
