/** Judges how transactions are isolated from each other. `check.ts` judges a whole history. */
export { isolation, promisedBy } from './checker.ts';
export {
  implies as levelImplies,
  type Level as IsolationLevel,
  levels as isolationLevels,
  promises as levelPromises,
} from './levels.ts';
export { OnlineIsolation } from './online.ts';
export type { Anomaly, Explanation, IsolationResult, NamedTransaction, Step } from './result.ts';
