/**
 * Starts every node that is down after the load. Faults are healed by then, but a node may have ended by itself, or a
 * fault may have failed to heal. With nodes missing, the later behaviour of the target would prove nothing.
 */

import { messageOf } from '../../../core/util/message-of.ts';
import type { Driver } from '../../../drivers/index.ts';
import type { Deployment } from '../deploy/index.ts';
import type { Remarks } from '../remarks.ts';
import type { Run } from '../run.ts';

/** Completes "after …". */
export type Disturbance = 'the load' | 'the faults';

export interface StartAllNodesOptions {
  readonly after: Disturbance;
  readonly nodes: readonly string[];
  readonly driver: Pick<Driver, 'status' | 'resume' | 'restart'>;
  /** Resolves once every node is ready. */
  readonly healthy: () => Promise<void>;
  readonly remarks: Remarks;
  /** See `Deployment`. */
  readonly comesBack?: (node: string) => boolean;
}

/** The phase `heal`. Resolves like `startAllNodes`. */
export function heal(
  { driver, remarks, observer, limits, signal, seen }: Run,
  deployment: Deployment,
  after: Disturbance = 'the load',
): Promise<boolean> {
  // Between faults, the progress of their plan stays in view.
  if (after === 'the load') observer.phase('heal');
  // A target that has used up its time to recover doesn't get that time again.
  const isPatient = (): boolean => !signal.aborted && seen.recovery?.overtime?.isUsedUp !== true;
  return startAllNodes({
    after,
    nodes: deployment.nodes.map(({ name }) => name),
    driver,
    healthy: () =>
      deployment.healthy(
        new AbortController().signal,
        isPatient() ? limits.healthyMs : limits.patienceWhenInterrupted.limitMs,
      ),
    remarks,
    comesBack: deployment.comesBack,
  });
}

/** Resolves with `true` when all nodes run and are ready. */
export async function startAllNodes(options: StartAllNodesOptions): Promise<boolean> {
  const { after, nodes, healthy, remarks } = options;
  const running = await Promise.all(nodes.map((node) => startAgain(node, options)));
  if (running.includes(false)) return false;
  try {
    await healthy();
    return true;
  } catch (error) {
    remarks.add({ text: `after ${after}, ${messageOf(error)}`, preventsValid: true });
    return false;
  }
}

async function startAgain(node: string, { after, driver, remarks, comesBack }: StartAllNodesOptions): Promise<boolean> {
  try {
    const { state } = await driver.status(node);
    if (state === 'paused') {
      remarks.add({ text: `${node} was still paused after ${after}; the harness resumed it`, preventsValid: true });
      await driver.resume(node);
    } else if (state !== 'running' && comesBack?.(node) !== true) {
      remarks.add({ text: `${node} was down after ${after}; the harness started it again`, preventsValid: true });
      await driver.restart(node);
    }
    return true;
  } catch (error) {
    remarks.add({ text: `${node} could not be started again: ${messageOf(error)}`, preventsValid: true });
    return false;
  }
}
