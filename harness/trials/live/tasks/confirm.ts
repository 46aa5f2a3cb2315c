/**
 * Repeats the trial of an ending that would make the verdict invalid. A repetition speaks against that ending only if
 * it took the same course, which on a busy machine it may not.
 */
import { breaksPromise } from '../../../../core/evidence/exploration.ts';
import { nsOf } from '../../../../core/util/nanoseconds.ts';
import { entriesOf, type Fact, type Standing } from '../../verdict/index.ts';
import { readLateChanges, recordLateEnds, type Task, watchKey } from '../attempt/index.ts';
import { isDisturbed } from './keep.ts';
import { type Lane, watchedAttemptOf } from './lane.ts';
import { makeAndProbe } from './suspects.ts';

const repetitionsMax = 3;

export async function* confirm(lane: Lane, first: Standing): Task<Pick<Fact<'checked'>, 'again'>> {
  const quick = lane.load && first.isFinal ? yield* confirmInFirstHorizon(lane, first) : undefined;
  if (quick !== undefined) return { again: quick };
  const attempt = watchedAttemptOf(lane, first);
  // The harness orders only some requests of a race, so it can't tell whether the others came as before.
  const isRace = (attempt.trial.schedule ?? attempt.trial.overlap) !== undefined;
  // Each such fault may take out one replica, or one connection of a pool.
  const mayAddUp = lane.load !== undefined && first.ending.kind === 'stuck';
  let { silentMs } = attempt;
  for (let made = 1; ; made += 1) {
    const outcome = yield* makeAndProbe(lane, { ...attempt, silentMs });
    const { finding, compared, seen, apart } = outcome;
    const counts = (outcome.missed ?? outcome.mistake) === undefined && !isDisturbed(outcome);
    const hasRecurred = finding !== undefined && (finding.id === first.ending.id || breaksPromise(finding));
    const tookSameCourse =
      !isRace &&
      !mayAddUp &&
      apart === undefined &&
      compared.told === first.ending.told &&
      seen.busy?.kind !== 'node-down';
    if ((counts && (hasRecurred || tookSameCourse)) || made === repetitionsMax)
      return counts ? { again: outcome.number } : {};
    silentMs ??= outcome.silentMs;
  }
}

/**
 * A double ends its trial at once, and must still outlast a horizon. That of the first customer is under way already,
 * so the repetition is made meanwhile. Returns its number, unless anything has changed late or has ended a timer.
 */
async function* confirmInFirstHorizon(lane: Lane, first: Standing): Task<number | undefined> {
  const { instances, recorder } = lane;
  const isUndisturbed = (): boolean =>
    !entriesOf(recorder.log, 'timers ended').some(({ endedMs }) => endedMs >= first.beganMs) &&
    !entriesOf(recorder.log, 'late').some(({ seenMs }) => seenMs >= first.beganMs);
  const attempt = watchedAttemptOf(lane, first);
  const key = watchKey(attempt, first.ending);
  if (!isUndisturbed() || instances.watched.has(key)) return undefined;
  instances.watched.add(key);
  const outcome = yield* makeAndProbe(lane, attempt);
  const hasRecurred = (outcome.missed ?? outcome.mistake) === undefined && outcome.finding?.id === first.ending.id;
  if (hasRecurred && isUndisturbed()) {
    const context = await instances.open();
    const { settler, signal } = context.instance.system;
    const { atMs } = entriesOf(recorder.log, 'attempted').find((one) => one.attempt === first.attempt) ?? first;
    await recorder.timesheet.during('horizon', () => settler.outlastTimers(nsOf(atMs), signal));
    await readLateChanges(context);
    await recordLateEnds(context);
    if (isUndisturbed()) return outcome.number;
  }
  instances.watched.delete(key);
  return undefined;
}
