/** Waits for the work that may go on after the system has become quiet. */

import { msOf } from '../../../core/util/nanoseconds.ts';
import type { Visit } from '../../customers/index.ts';
import { learningCalmMs } from '../../runs/index.ts';
import type { Waiting } from '../../workloads/index.ts';
import type { Instance } from '../instance/index.ts';

/** Resolves with what is wrong if the journey's check doesn't come to hold. */
export async function awaitCheck(instance: Instance, visit: Visit): Promise<string | undefined> {
  for (const wait = instance.system.settler.beginWait(); ; await instance.settle()) {
    const { seen, isHorizonOver, isOverdue } = await wait.look(() =>
      instance.seams.without(async () => visit.check?.()),
    );
    if (seen === undefined || seen.is === 'held') return undefined;
    if (seen.is === 'error' || isHorizonOver || isOverdue) return `its check says: ${seen.message}`;
    await wait.pause();
  }
}

/** Resolves with whether anything has changed meanwhile. */
export async function awaitCalm(instance: Instance, calmMs: number, waiting?: Waiting): Promise<boolean> {
  const { clock, settler } = instance.system;
  const { changedAt } = settler.activity;
  let seen = -1;
  for (let left = learningCalmMs.rounds; left > 0 && seen !== settler.activity.changedAt; left -= 1) {
    seen = settler.activity.changedAt;
    await clock.sleep(calmMs - msOf(clock.now() - seen));
    if ((await instance.settle(waiting)) !== undefined) break;
  }
  return settler.activity.changedAt !== changedAt;
}
