/**
 * Checks the state of a target that ran before this run. Damage from earlier would be found after the load, and blamed
 * on this run. So the run does not begin when there is any.
 */

import { type Checker, composeVerdict } from '../../../checkers/index.ts';
import type { RunEvidence } from '../../../core/evidence/index.ts';
import { noEvidence } from '../../../core/evidence/run.ts';
import { withDeadline } from '../../../core/util/deadline.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import type { Run } from '../run.ts';
import { awaitQuiet } from '../settle/quiesce.ts';
import type { Deployment } from './deployment.ts';

const pendingWorkTimeoutMs = 20_000;
const checkLimits = { timeMs: 10_000, memoryBytes: 1024 ** 3 };

/**
 * Throws an `InfrastructureError` when the target has unfinished work, or when a checker finds a violation in its
 * state.
 */
export async function refuseEarlierViolations(run: Run, { addresses }: Pick<Deployment, 'addresses'>): Promise<void> {
  const { target, registry, clock, stalls, limits, signal, deploymentOptions } = run;
  const { pendingWork } = await awaitQuiet({
    pendingWork: () => withDeadline(signal, pendingWorkTimeoutMs, (deadline) => target.unrest(addresses, deadline)),
    now: clock.now,
    sleep: clock.sleep,
    patience: () => (signal.aborted ? { noProgressMs: 0, limitMs: 0 } : limits.patience),
    harnessStalledNs: () => stalls.totalNs(),
  });
  signal.throwIfAborted();
  if (pendingWork !== undefined) {
    throw new InfrastructureError(
      'deploy',
      `the target did not become quiet before the run: ${pendingWork}`,
      'stop everything else that uses it; if nothing does, its work is stuck: start it again with empty volumes',
    );
  }
  const { finalReads } = target;
  if (finalReads === undefined) return;
  const ledger = await withDeadline(signal, limits.finalReadsMs, (deadline) =>
    finalReads(addresses, [], deploymentOptions, deadline),
  );
  const violation = await violationIn(ledger, registry.checkers);
  if (violation === undefined) return;
  throw new InfrastructureError(
    'deploy',
    `the state of the target was wrong before the run: ${violation}`,
    'find the cause in its earlier use, or start it again with empty volumes',
  );
}

/** The first violation that checkers find in this state alone, without a history or traffic. */
export async function violationIn(ledger: object, checkers: readonly Checker[]): Promise<string | undefined> {
  const evidence: RunEvidence = { ...noEvidence, workload: 'none', attached: true, ledger };
  const { verdict, summary } = await composeVerdict(evidence, checkers, checkLimits);
  return verdict === 'invalid' ? summary.replace(/\.$/, '') : undefined;
}
