/**
 * Tells a late repair from a loss. A trial whose data have changed since it ended may have been repaired by a timer
 * beyond the horizon. But our own later kills and customers repair things too. So it is repeated alone and without
 * ageing, for as long as that took, and only if it comes right again is its ending one to review.
 */

import { type JudgedEnding, loadObservation } from '../../../../checkers/effects/index.ts';
import { lastLookAfterMs } from '../../../runs/index.ts';
import { changedAfterTheirEnd, mayBeRepaired, type Standing, standingIn } from '../../verdict/index.ts';
import { readLateChanges, type Task, watchKey } from '../attempt/index.ts';
import { controlled } from './controls.ts';
import { recordEnding } from './keep.ts';
import { attemptOf, type Lane } from './lane.ts';
import { makeAndProbe } from './suspects.ts';

/** A sweeper may come a little later the second time. */
const margin = 1.5;

/** Repeats one attempt. The others with its ending that changed within the same time are taken to be like it. */
export async function* checkRepair(lane: Lane, first: Standing, afterMs: number): Task {
  const { instances, recorder } = lane;
  if (first.isHurried && (yield* passesWithPatience(lane, first))) return;
  const { instance, oracle } = await instances.open();
  const { horizonMs } = instance.system.settler;
  const attempt = attemptOf(lane, first);
  const watchMs = margin * afterMs + horizonMs;
  const outcome = yield* controlled(lane, { ...attempt, mode: 'left alone', watchMs });
  if (outcome.finding === undefined) instances.watched.delete(watchKey(attempt, first.ending));
  const tookMs = outcome.endedMs - outcome.beganMs;
  if ((outcome.finding ?? outcome.missed ?? outcome.mistake) !== undefined || tookMs < horizonMs) {
    if (instances.needsResetAfter(outcome)) yield 'reset';
    return;
  }
  const repaired = oracle.assess({ ...loadObservation(first.ending), repairedAfterMs: tookMs }).finding as JudgedEnding;
  const { id } = first.ending;
  // Meanwhile the last trials have had as much time.
  const alike = changedAfterTheirEnd(recorder.log).filter((one) => one.ending.id === id && one.afterMs <= watchMs);
  const names = [first, ...alike].map(({ trial }) => trial);
  const withdrawn = standingIn(recorder.log).filter((one) => one.ending.id === id && names.includes(one.trial));
  recorder.add({ is: 'withdrawn', attempts: withdrawn.map((one) => one.attempt) });
  const asRepaired = { ...outcome, finding: repaired, suspects: [] };
  for (const one of withdrawn)
    await recordEnding(lane, attemptOf(lane, one), { ...asRepaired, number: one.attempt, beganMs: one.beganMs });
}

/** Its state may only have looked like an ending that lasts. Then that ending is withdrawn from this trial. */
async function* passesWithPatience(lane: Lane, first: Standing): Task<boolean> {
  (await lane.instances.open()).recovery.isSlow = true;
  const { finding, missed, mistake } = yield* makeAndProbe(lane, attemptOf(lane, first));
  const hasPassed = (finding ?? missed ?? mistake) === undefined;
  if (hasPassed) lane.recorder.add({ is: 'withdrawn', attempts: [first.attempt] });
  return hasPassed;
}

/** Gives the last ending some time, and reads what has changed. */
export async function lookAgain({ instances, recorder }: Lane): Promise<void> {
  const last = standingIn(recorder.log).findLast(mayBeRepaired);
  if (last === undefined || !instances.isOpen) return;
  const context = await instances.open();
  const { clock, signal } = context.instance.system;
  await recorder.timesheet.during('horizon', () =>
    clock.sleep(last.beganMs + lastLookAfterMs - recorder.nowMs, signal),
  );
  await readLateChanges(context);
}
