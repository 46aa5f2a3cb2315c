/** Learns the baseline of each journey from runs without faults. */

export { type Learned, pauseMsOf } from './baseline.ts';
export { describeBlindSpots, describeUnread, hasUnreadQueue } from './blind-spots.ts';
export { type CleanRun, type LearningContext, problemOf } from './clean-run.ts';
export { journeyOf } from './describe.ts';
export { canBeHeld, type FoundLines, HeldRequests, type WantedLines } from './held-requests.ts';
export { Lateness } from './lateness.ts';
export type { Learning, Lessons } from './learn.ts';
export { notComparedIn } from './not-compared.ts';
export { LearningProgress } from './progress.ts';
export { namesOf } from './read-effects.ts';
export { type Recalled, recall, visitEarly } from './recall.ts';
export { forgetLastRun } from './recovery.ts';
export type { Scope } from './scope.ts';
export { statementOf } from './seam-context.ts';
export { type Disturbance, learnSideEffects, mayBeSideEffect } from './side-effects.ts';
export { learnSource } from './suite.ts';
export { aboutTables, failedCallsOf, rowsInsertedBy } from './tables.ts';
export type { Readings, UsualReads } from './usual-reads.ts';
export { awaitCalm, awaitCheck } from './waits.ts';
