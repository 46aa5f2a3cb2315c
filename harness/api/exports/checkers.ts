/** `seamproof/checkers`: checks histories from your own program. Released names must not change. */
import type { Checker } from '../../../checkers/checker.ts';
import type { IsolationLevel, IsolationResult } from '../../../checkers/isolation/index.ts';
import type { LinearizabilityResult } from '../../../checkers/linearizable/index.ts';
import type { ModelName } from '../../../checkers/models/index.ts';
import type { CheckResult, Verdict } from '../../../core/history/index.ts';
import type { TransactionModel } from '../../../core/history/transactions/table.ts';
import { checkFile as check } from '../../commands/check/check-file.ts';
import type { CheckOptions } from '../../commands/check/options.ts';
import type { StoppedCheck } from '../../commands/check/protocol.ts';

export type { Checker, CheckLimits } from '../../../checkers/checker.ts';
export type {
  AbortedRead,
  LinearizabilityOptions,
  LinearizabilityResult,
  MinimalSubHistory,
  NamedCall,
  ParallelOptions,
  PartialLinearization,
  UnknownReason,
} from '../../../checkers/linearizable/index.ts';
export {
  allowedResults,
  checkLinearizable,
  checkLinearizableInParallel,
  isRegisterOperation,
  linearizableChecker,
  OnlineLinearizability,
} from '../../../checkers/linearizable/index.ts';
export { type Call, type Model, type ModelName, modelNamed, models } from '../../../checkers/models/index.ts';

export type { EntryMap, MappedEvent, MappedOperation } from '../../../core/formats/mapped/operations.ts';
export { checkHistory, type HistoryCheckerName } from './history-checkers.ts';

/** The flags of `harness check`. See docs/reference/commands.md#harness-check. */
export type CheckFileOptions = CheckOptions;

/** What `checkFile` resolves with. `result` depends on the model or checker. */
export interface FileCheck<Result> {
  readonly verdict: Verdict;
  /** What the check assumed or left out. The command prints these as `note:`. */
  readonly notes: readonly string[];
  readonly result: Result;
}

/** If a limit stopped the check, it has only a verdict and a summary. */
type TransactionResult = IsolationResult | StoppedCheck['result'];
type AnyResult = LinearizabilityResult | CheckResult | TransactionResult;

/**
 * Checks a history file as `harness check` does, in a worker thread. Rejects with a `UsageError` if an option is wrong,
 * or if the file is no history.
 */
export function checkFile(
  file: string,
  options: CheckFileOptions & { readonly model: ModelName },
): Promise<FileCheck<LinearizabilityResult>>;
export function checkFile(
  file: string,
  options: CheckFileOptions & { readonly checker: string | Checker },
): Promise<FileCheck<CheckResult>>;
export function checkFile(
  file: string,
  options: CheckFileOptions & ({ readonly isolation: IsolationLevel } | { readonly model: TransactionModel }),
): Promise<FileCheck<TransactionResult>>;
export function checkFile(file: string, options?: CheckFileOptions): Promise<FileCheck<AnyResult>>;
export async function checkFile(file: string, options: CheckFileOptions = {}): Promise<FileCheck<AnyResult>> {
  const { notes, result } = await check(file, options);
  return { verdict: result.verdict, notes, result };
}
