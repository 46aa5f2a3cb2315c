/** `harness check`: from a history file to a verdict. Begin with `check-file.ts`. */

export { checkFile, concernsTransactions } from './check-file.ts';
export { findFile } from './find-file.ts';
export { modelFor } from './model-for.ts';
export {
  type CheckOptions,
  checkerNamed,
  defaultSettings,
  meaninglessWithChecker,
  mostWorkers,
  settingsOf,
} from './options.ts';
export type { Check, CheckerCheck, ModelCheck, TransactionCheck } from './protocol.ts';
export { type CheckSettings, formats, modelNames, transactionModels } from './settings.ts';
