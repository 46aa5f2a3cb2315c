/** Linearizability: does one order of the operations, consistent with real time, explain every result? */
export { allowedResults } from './allowed-results.ts';
export { pairCalls } from './calls.ts';
export { checkLinearizable } from './check.ts';
export { isRegisterOperation, linearizableChecker } from './checker.ts';
export { explainColumns } from './explain-columns.ts';
export * from './initial/index.ts';
export { OnlineLinearizability } from './online.ts';
export { otherValues } from './other-values.ts';
export { checkLinearizableInParallel, type ParallelOptions } from './parallel/index.ts';
export type * from './result.ts';
export { timesApart } from './ties/apart.ts';
