/** Checkers that judge a history alone, for programs of your own. */

import { bank } from '../../../checkers/bank.ts';
import type { CheckLimits, Checker as CoreChecker } from '../../../checkers/checker.ts';
import { counter } from '../../../checkers/counter.ts';
import { lock } from '../../../checkers/lock.ts';
import { log } from '../../../checkers/log.ts';
import { queue } from '../../../checkers/queue.ts';
import { set } from '../../../checkers/set/index.ts';
import { uniqueIds } from '../../../checkers/unique-ids.ts';
import { noEvidence } from '../../../core/evidence/run.ts';
import type { CheckResult, Operation } from '../../../core/history/index.ts';

const checkers = { bank, set, counter, queue, log, lock, 'unique-ids': uniqueIds([]) } satisfies Record<
  string,
  CoreChecker
>;

/** The checkers that need only the operations of clients. */
export type HistoryCheckerName = keyof typeof checkers;

const defaultLimits: CheckLimits = { timeMs: 60_000, memoryBytes: 1024 ** 3 };

/**
 * Judges the operations of clients: `await checkHistory('bank', operations)`. docs/reference/workloads.md says which
 * operations each checker reads.
 */
export async function checkHistory(
  name: HistoryCheckerName,
  history: readonly Operation[],
  limits: CheckLimits = defaultLimits,
): Promise<CheckResult> {
  return checkers[name].check({ ...noEvidence, history, workload: name }, limits);
}
