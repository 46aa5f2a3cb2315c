/** Limits that don't depend on the clock, so that a test gives the same result on a slow machine. */
import type { Operation } from '../../../core/history/index.ts';
import type { CheckLimits } from '../../checker.ts';
import { budgetOf, countedBudget, eitherBudget } from '../budget.ts';
import { checkWithin } from '../check.ts';
import type { LinearizabilityOptions, LinearizabilityResult } from '../result.ts';

export const limits: CheckLimits = { timeMs: Number.POSITIVE_INFINITY, memoryBytes: 1e9 };

/** `checkLinearizable` with a counted budget. The default only ends a search that would hang the test. */
export function checkCounted<S>(
  operations: readonly Operation[],
  options: LinearizabilityOptions<S>,
  checks: number = 500_000,
): LinearizabilityResult {
  return checkWithin(operations, options, (given) => eitherBudget(countedBudget(checks), budgetOf(given)));
}
