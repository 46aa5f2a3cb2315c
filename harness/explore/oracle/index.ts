/** Decides whether an ending is allowed, and names what is wrong with it. */

export { Assessor } from './assess.ts';
export { isRecord, type Reference, repeatsRead, stepInWords, textsOf, withoutPolls } from './compare.ts';
export { type Assessment, type Finding, isOpen, judgementIn, type Seen } from './finding.ts';
export { pathOf } from './path.ts';
export { answerOf, hasFailed, type Order, type Told } from './serial-orders.ts';
