/** Checkers are pure functions: they get the evidence of a run, which includes its history, and return a verdict. */
export { doubtOfBaseline, servedShareIn } from './baseline.ts';
export type { Checker, CheckLimits } from './checker.ts';
export { composeVerdict } from './compose.ts';
export type * from './linearizable/index.ts';
export {
  allowedResults,
  checkFromInitialStates,
  checkLinearizableInParallel,
  linearizeColumns,
  modelsFromAnyState,
  OnlineLinearizability,
  otherValues,
  pairPositions,
  timesApart,
} from './linearizable/index.ts';
export type { Call, Model, ModelName } from './models/index.ts';
export { modelNamed, models } from './models/index.ts';
export { kindsAwaited, recovery } from './recovery/index.ts';
export { starvationIn } from './starvation.ts';
