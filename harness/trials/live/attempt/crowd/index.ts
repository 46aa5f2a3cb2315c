/**
 * An attempt with many customers at once: a group, a storm, a soak, or a control without faults.
 *
 * 1. `crowd.ts` lets them come, and notes what each is told. `group.ts` gives each the fault of one trial, and
 *    `joint.ts` holds them for one kill or pause.
 * 2. `settling.ts` waits for their work, and `effects/` finds what each has left.
 * 3. `judge.ts` asks the oracle about that. What follows from it, the task decides (`trials/crowds/`).
 */
import assert from 'node:assert';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { recordLateEnds } from '../ends.ts';
import { HeldWork } from '../held/index.ts';
import type { Instances } from '../instances.ts';
import { readLateChanges, recordLate } from '../late.ts';
import type { Attempt } from '../types.ts';
import { Crowd } from './crowd.ts';
import type { CrowdLook } from './judge.ts';
import { CrowdSettling } from './settling.ts';
import type { CrowdAttempt, CrowdOutcome } from './types.ts';

export { type Crowd, isOfCustomer } from './crowd.ts';
export * from './effects/index.ts';
export { groupKeyOf, groupWith } from './group.ts';
export type { CrowdLook, JudgedCustomer } from './judge.ts';
export type { CrowdAttempt, CrowdOutcome, PlayedFault } from './types.ts';

export async function makeCrowd(instances: Instances, attempt: CrowdAttempt): Promise<CrowdOutcome> {
  const context = await instances.open();
  const { instance, changeLog, recorder } = context;
  const { crowding } = instances;
  const { ends } = instance.system;
  assert(crowding !== undefined, 'a lane with a load has learned for crowds');
  await readLateChanges(context);
  await recordLateEnds(context);
  const [beganMs, earlierEnds] = [recorder.nowMs, ends.length];
  const stage = attempt.purpose === 'repetition' ? 'repeated' : 'screened';
  const held = await HeldWork.begin(context, attempt.hasFaults ? stage : 'none');
  const crowd = new Crowd(instance, crowding.usualSteps);
  const settling = new CrowdSettling(context, crowding, attempt, crowd, held);
  const played = await instance
    .asItIs(async () => {
      const faults = await recorder.timesheet.during('visit', () => attempt.play(crowd, context), 'customers');
      instance.system.signal.throwIfAborted();
      const playedMs = recorder.nowMs;
      return { faults, playedMs, judge: await recorder.timesheet.during('settling', () => settling.after()) };
    })
    .finally(() => crowd.close());

  recordLate(context, changeLog.asLate(settling.lateAt(changeLog.latest)));
  changeLog.close();
  const purpose: Attempt['purpose'] = attempt.hasFaults ? 'crowd' : 'control';
  const owners = new Map(
    played.judge().customers.map(({ customer: { key, learned, ids }, changes, finding }) => {
      const owner = { purpose, learned, retries: true, isUnfinished: finding !== undefined };
      changeLog.close({ owner, changes, ids });
      return [key, owner];
    }),
  );
  const judgeNow = (): CrowdLook => settling.judgeNow();
  return {
    ...played,
    judgeNow,
    crowd,
    owners,
    beganMs,
    workedMs: msOf(settling.workedAt),
    ends: ends.slice(earlierEnds),
  };
}
