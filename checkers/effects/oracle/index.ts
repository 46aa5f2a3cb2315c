/** Decides whether an ending is allowed, and names what is wrong with it. */

export { Oracle } from './assess.ts';
export { readBodies, steadySteps } from './bodies.ts';
export { briefly } from './brief.ts';
export type { Baseline } from './compare.ts';
export { excuses } from './excuses.ts';
export type { InCrowd, SecondTry } from './facts.ts';
export { type Assessment, isOpen, type JudgedEnding, keptLocksIn, mayTryAgain, type Observation } from './finding.ts';
export { takesMoney } from './money.ts';
export { formsOn, pathOf } from './path.ts';
export { type FieldDifference, type OddRead, type ReadBack, statusField, tableOfRead } from './read-back.ts';
export { copiesAmong, refundsTwice, repeatsMoney } from './repeats.ts';
export { type Answers, answerOf, hasFailed, type Order } from './serial-orders.ts';
export { judgementIn, loadBaseline, loadObservation, type Stored, storeBaseline, storeObservation } from './stored.ts';
export { sideWorkIn } from './unawaited.ts';
export { deviationsIn } from './under-load.ts';
