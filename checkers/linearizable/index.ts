/** Linearizability: does one order of the operations, consistent with real time, explain every result? */

export { checkLinearizable } from './check.ts';
export { isRegisterOperation, linearizableChecker } from './checker.ts';
export { allowedResults } from './counterexample/allowed-results.ts';
export { linearizeColumns } from './deciders/linearize-columns.ts';
export * from './initial/index.ts';
export { OnlineLinearizability } from './online/online.ts';
export { checkLinearizableInParallel, type ParallelOptions } from './parallel/index.ts';
export { pairPositions } from './prepare/calls.ts';
export { otherValues } from './prepare/other-values.ts';
export type * from './result.ts';
export { timesApart } from './ties/apart.ts';
