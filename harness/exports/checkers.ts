/** `seamproof/checkers`: checks histories from your own program. Released names must not change. */
import type { CheckLimits, Checker as CoreChecker } from '../../checkers/checker.ts';
import { composeVerdict as compose } from '../../checkers/compose.ts';
import type { CheckResult, RunVerdict } from '../../core/history/index.ts';
import { everyChecker } from './every-checker.ts';
import { completeEvidence, type RunEvidence } from './evidence.ts';

export type { CheckLimits } from '../../checkers/checker.ts';
export type {
  AbortedRead,
  isRegisterOperation,
  LinearizabilityOptions,
  LinearizabilityResult,
  MinimalSubHistory,
  NamedCall,
  ParallelOptions,
  PartialLinearization,
  UnknownReason,
} from '../../checkers/linearizable/index.ts';
export {
  allowedResults,
  checkLinearizable,
  checkLinearizableInParallel,
  linearizableChecker,
  OnlineLinearizability,
} from '../../checkers/linearizable/index.ts';
export { type Call, type Model, type ModelName, modelNamed, models } from '../../checkers/models/index.ts';

export { checkHistory, type HistoryCheckerName } from './history-checkers.ts';

/** A pure function that judges evidence and returns a verdict. */
export interface Checker extends Omit<CoreChecker, 'applies' | 'check'> {
  applies?(evidence: RunEvidence): boolean;
  check(evidence: RunEvidence, limits: CheckLimits): CheckResult | Promise<CheckResult>;
}

/** Runs each checker, and merges their verdicts into one. */
export function composeVerdict(evidence: RunEvidence, checkers: readonly Checker[], limits: CheckLimits): Promise<Required<RunVerdict>> {
  // Checkers get the completed evidence, which has the properties of both types.
  return compose(completeEvidence(evidence), checkers as unknown as readonly CoreChecker[], limits);
}

/** Every checker of runs, by its name: `composeVerdict(evidence, [checkers['saga']], limits)`. */
export const checkers: Readonly<Record<string, Checker>> = Object.fromEntries(
  // They read the completed evidence, which `composeVerdict` makes.
  everyChecker.map((checker) => [checker.name, checker as unknown as Checker]),
);
