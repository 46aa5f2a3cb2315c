/**
 * After the load: starts all nodes that are down, waits until the target is quiet, and reads its final state. After an
 * interruption it does the same but waits less. A step that fails adds a remark, and the run continues to its verdict.
 */

import { partOf } from '../../../core/evidence/index.ts';
import { withDeadline } from '../../../core/util/deadline.ts';
import type { Deployment } from '../deploy/index.ts';
import { readTraffic } from '../gather/traffic.ts';
import type { Run } from '../run.ts';
import { performLastOperations } from './last-operations.ts';
import { awaitQuiet, type Quiescence } from './quiesce.ts';
import { heal } from './start-all-nodes.ts';

const pendingWorkTimeoutMs = 20_000;
/**
 * A target that worked for an hour has a long list of what it did. It gets this share of the time of the load in
 * addition.
 */
const readingShare = 0.05;
const uninterrupted = new AbortController().signal;
/**
 * Maximum number of final reads. The run reads again when a queued request began an order after the target was quiet.
 */
const readingsMax = 10;

/**
 * Writes the final state to `run.seen.ledger`. It stays `undefined` when the target defines no final reads, or when
 * they fail.
 */
export async function settle(run: Run, deployment: Deployment): Promise<void> {
  run.seen.ledger = await finalStateOf(run, deployment);
  await performLastOperations(run, deployment);
}

async function finalStateOf(run: Run, deployment: Deployment): Promise<object | undefined> {
  const { remarks, observer, signal } = run;
  const allNodesUp = await heal(run, deployment);
  for (let reading = 1; ; reading += 1) {
    const { pendingWork, unchangedForMs } = await waitUntilQuiet(run, deployment, allNodesUp);
    const ledger = await readFinalState(run, deployment);
    if (pendingWork !== undefined)
      remarks.add({
        text: `the target is not quiet; unchanged for ${(unchangedForMs / 1000).toFixed(1)} s: ${pendingWork}`,
        preventsValid: true,
      });
    const laterWork = ledger === undefined ? undefined : pendingWorkIn(ledger);
    // After the last reading, work may still go on. `unchangedForMs` then tells checkers that the target is slow, not
    // stuck.
    if (
      ledger === undefined ||
      laterWork === undefined ||
      pendingWork !== undefined ||
      signal.aborted ||
      reading === readingsMax
    )
      return ledger === undefined ? undefined : { ...ledger, unchangedForMs };
    observer.note(`the target was quiet, but then began more work: ${laterWork}`);
  }
}

/** A final state can itself report work that was not finished when it was read. */
export function pendingWorkIn(ledger: object): string | undefined {
  return 'unrest' in ledger && typeof ledger.unrest === 'string' ? ledger.unrest : undefined;
}

/**
 * Waits for the full time only when all nodes are up. A target with missing nodes can't be expected to finish its work.
 */
function waitUntilQuiet(run: Run, deployment: Deployment, allNodesUp: boolean): Promise<Quiescence> {
  const { config, target, clock, stalls, limits, signal } = run;
  const timeoutMs = pendingWorkTimeoutMs + readingShare * config.timeMs;
  if (allNodesUp) run.enter('quiesce');
  return awaitQuiet({
    async pendingWork() {
      // Before and after: a webhook that arrives meanwhile begins work, and work that ends may leave a webhook.
      const before = deployment.standIns.pendingWork();
      const ofTarget = await withDeadline(uninterrupted, timeoutMs, (deadline) =>
        target.unrest(deployment.addresses, deadline),
      );
      const ofStandIns = deployment.standIns.pendingWork() ?? before;
      return ofTarget && ofStandIns ? `${ofTarget}; ${ofStandIns}` : (ofStandIns ?? ofTarget);
    },
    now: clock.now,
    sleep: clock.sleep,
    patience: () => (signal.aborted || !allNodesUp ? limits.patienceWhenInterrupted : limits.patience),
    harnessStalledNs: () => stalls.totalNs(),
  });
}

async function readFinalState(run: Run, deployment: Deployment): Promise<object | undefined> {
  const { config, target, registry, limits, deploymentOptions, remarks } = run;
  const { finalReads } = target;
  if (finalReads === undefined) return undefined;
  run.enter('final-reads');
  try {
    await run.traffic.flush();
    const keys = target.keysOfInterest(await readTraffic(run.traffic.path, run.registry, run.seen));
    const ledger = await withDeadline(uninterrupted, limits.finalReadsMs + readingShare * config.timeMs, (deadline) =>
      finalReads(deployment.addresses, keys, deploymentOptions, deadline),
    );
    // Validates the final state now, so that the message blames the target definition. Later it would look like an
    // error in a checker.
    for (const part of registry.evidence) partOf({ ledger }, part);
    return ledger;
  } catch (error) {
    remarks.add({
      text: `the final reads failed: ${error instanceof Error ? error.message : String(error)}`,
      preventsValid: true,
    });
    return undefined;
  }
}
