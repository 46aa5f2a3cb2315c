/** `seamproof/checkers`: checks histories from your own program. Released names must not change. */
import type { CheckLimits, Checker as CoreChecker } from '../../../checkers/checker.ts';
import { composeVerdict as compose } from '../../../checkers/compose.ts';
import { everyChecker } from '../../../checkers/every-checker.ts';
import type { IsolationLevel, IsolationResult } from '../../../checkers/isolation/index.ts';
import type { LinearizabilityResult } from '../../../checkers/linearizable/index.ts';
import type { ModelName } from '../../../checkers/models/index.ts';
import type { CheckResult, RunVerdict, Verdict } from '../../../core/history/index.ts';
import type { TransactionModel } from '../../../core/history/transactions/table.ts';
import { checkFile as check } from '../../check/check-file.ts';
import type { CheckOptions } from '../../check/options.ts';
import type { StoppedCheck } from '../../check/protocol.ts';
import { completeEvidence, type RunEvidence } from './evidence.ts';

export type { CheckLimits } from '../../../checkers/checker.ts';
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

/** A pure function that judges evidence and returns a verdict. */
export interface Checker extends Omit<CoreChecker, 'applies' | 'check'> {
  applies?(evidence: RunEvidence): boolean;
  check(evidence: RunEvidence, limits: CheckLimits): CheckResult | Promise<CheckResult>;
}

/** Runs each checker, and merges their verdicts into one. */
export function composeVerdict(
  evidence: RunEvidence,
  checkers: readonly Checker[],
  limits: CheckLimits,
): Promise<Required<RunVerdict>> {
  // Checkers get the completed evidence, which has the properties of both types.
  return compose(completeEvidence(evidence), checkers as unknown as readonly CoreChecker[], limits);
}

/** Every checker of runs, by its name: `composeVerdict(evidence, [checkers['saga']], limits)`. */
export const checkers: Readonly<Record<string, Checker>> = Object.fromEntries(
  // They read the completed evidence, which `composeVerdict` makes.
  everyChecker.map((checker) => [checker.name, checker as unknown as Checker]),
);

/** The flags of `harness check`. See docs/reference/commands.md#harness-check. */
export type CheckFileOptions = CheckOptions<Checker | CoreChecker>;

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
  options: CheckFileOptions & { readonly checker: string | Checker | CoreChecker },
): Promise<FileCheck<CheckResult>>;
export function checkFile(
  file: string,
  options: CheckFileOptions & ({ readonly isolation: IsolationLevel } | { readonly model: TransactionModel }),
): Promise<FileCheck<TransactionResult>>;
export function checkFile(file: string, options?: CheckFileOptions): Promise<FileCheck<AnyResult>>;
export async function checkFile(file: string, options: CheckFileOptions = {}): Promise<FileCheck<AnyResult>> {
  const { notes, result } = await check(file, options as CheckOptions);
  return { verdict: result.verdict, notes, result };
}
