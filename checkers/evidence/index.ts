/**
 * Functions that several checkers use: they pair operations to calls, read fields of untrusted values, and count
 * violations by rule.
 */

export { operationIndexes, pairCalls, type RecordedCall } from './calls.ts';
export { callsByKey, mayHaveHappened, ofKey } from './calls-of.ts';
export { mayHaveChangedClockRate } from './clock-rate.ts';
export { mayArriveTwice } from './delivery.ts';
export {
  copiedKeys,
  isCopy,
  isFinalAnswer,
  mayHaveRun,
  operationOf,
  wasDelivered,
} from './effects.ts';
export { field, numberField, stringField } from './fields.ts';
export { collectFindings, type Findings, invalidResult, resultMaker } from './findings.ts';
export { createDurationCounter, type DurationCounter, type Quantiles } from './quantiles.ts';
export { roundingSlack } from './rounding.ts';
