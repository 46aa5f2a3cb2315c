/**
 * Tells a late repair from a loss. A trial whose data have changed since it ended may have been repaired by a timer
 * beyond the horizon. But our own later kills and customers repair things too. So it is repeated alone and without
 * ageing, for as long as that took, and only if it comes right again is its ending one to review.
 */
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { lastLookAfterMs } from '../../../run/index.ts';
import {
  changedAfterTheirEnd,
  type Finding,
  loadObservation,
  mayBeRepaired,
  type Standing,
  standingIn,
} from '../../logic/index.ts';
import { watchKey } from '../attempt/index.ts';
import type { TrialRunner } from './trial-runner.ts';

/** A sweeper may come a little later the second time. */
const margin = 1.5;

/** Repeats one attempt. The others with its ending that changed within the same time are taken to be like it. */
export async function checkRepair(trials: TrialRunner, first: Standing, afterMs: number): Promise<void> {
  const { runner, recorder } = trials;
  const { instance, oracle } = await runner.open();
  const { horizonMs } = instance.system.settler;
  const attempt = trials.attemptOf(first);
  const watchMs = margin * afterMs + horizonMs;
  const outcome = await runner.attempt({ ...attempt, mode: 'left alone', watchMs });
  if (outcome.finding === undefined) runner.watched.delete(watchKey(attempt, first.ending));
  const tookMs = outcome.endedMs - outcome.beganMs;
  if ((outcome.finding ?? outcome.missed ?? outcome.mistake) !== undefined || tookMs < horizonMs) {
    if (runner.needsResetAfter(outcome)) await trials.reset();
    return;
  }
  const repaired = oracle.assess({ ...loadObservation(first.ending), repairedAfterMs: tookMs }).finding as Finding;
  const { id } = first.ending;
  // Meanwhile the last trials have had as much time.
  const alike = changedAfterTheirEnd(recorder.log).filter((one) => one.ending.id === id && one.afterMs <= watchMs);
  const names = [first, ...alike].map(({ trial }) => trial);
  const withdrawn = standingIn(recorder.log).filter((one) => one.ending.id === id && names.includes(one.trial));
  recorder.add({ is: 'withdrawn', attempts: withdrawn.map(({ beganMs }) => beganMs) });
  for (const one of withdrawn)
    await trials.observe(trials.attemptOf(one), { ...outcome, beganMs: one.beganMs, finding: repaired, suspects: [] });
}

/** Gives the last ending some time, and reads what has changed. */
export async function lookAgain({ runner, recorder }: TrialRunner): Promise<void> {
  const last = standingIn(recorder.log).findLast(mayBeRepaired);
  if (last === undefined || !runner.isOpen) return;
  const { clock, signal } = (await runner.open()).instance.system;
  await clock.sleep(lastLookAfterMs - (msOf(clock.now()) - last.beganMs), signal);
  await runner.readLateChanges();
}
