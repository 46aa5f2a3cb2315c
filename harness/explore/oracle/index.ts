/** Decides whether an ending is allowed, and names what is wrong with it. */

export { Assessor } from './assess.ts';
export { briefly } from './brief.ts';
export type { Reference } from './compare.ts';
export { type Assessment, type Finding, isOpen, type Seen } from './finding.ts';
export { readRulings } from './judge.ts';
export { formsOn, pathOf } from './path.ts';
export { answerOf, hasFailed, type Order, type Told } from './serial-orders.ts';
export { judgementIn, loadBaseline, loadObservation, storeBaseline } from './stored.ts';
