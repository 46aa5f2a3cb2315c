/** Makes an attempt count for its trial, and replaces a system that it has left unfit. */

import { isOpen, type JudgedEnding, judgementIn } from '../../../../checkers/effects/index.ts';
import { type Ending, isAbsence, wouldBeInvalid } from '../../../../core/evidence/exploration.ts';
import { defined } from '../../../../core/util/defined.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { withoutReset } from '../../../learn/index.ts';
import { entriesOf, standingIn } from '../../verdict/index.ts';
import { type Outcome, seeTimers, type Task, type TrialAttempt, watchKey } from '../attempt/index.ts';
import type { Lane } from './lane.ts';

/**
 * Late work of an earlier trial may also have added rows that carry no id. And after a time-out, a correct worker sends
 * its mail again too.
 */
export const isDisturbed = ({ finding, late, wasHeldTooLong }: Outcome): boolean =>
  finding !== undefined && (late.length > 0 || (wasHeldTooLong === true && finding.kind === 'review'));

export const confirmedByKnownFile = { isConfirmed: true, confirmedBy: 'the known file has it too' } as const;

/** Under load. A recheck asks whether it is fixed, and so takes nothing for known. */
export const isKnownOutage = ({ options }: Lane, finding: JudgedEnding | undefined, trial: string): boolean =>
  finding?.kind === 'stuck' &&
  options.isKnownAt?.(trial) === true &&
  options.isKnown?.({ ...judgementIn(finding), trial } as Ending, trial) === true;

/** Returns the outcome that it is given. */
export async function* keep(lane: Lane, attempt: TrialAttempt, outcome: Outcome): Task<Outcome> {
  const { finding, missed, mistake } = outcome;
  if ((missed ?? mistake) === undefined) {
    await recordEnding(lane, attempt, outcome);
    const { passing, repairedAfterMs: ms = 0 } = outcome;
    if (passing && wouldBeInvalid(passing) && !isOpen(finding) && !outcome.seen.secondTry)
      lane.recorder.add({
        is: 'repaired',
        trial: attempt.trial.name,
        ending: passing.id,
        summary: passing.summary,
        ms,
      });
    if (finding && isAbsence(finding) && wouldBeInvalid(finding)) await seeTimers(await lane.instances.open());
    if (finding !== undefined && outcome.wasWatched && !isDisturbed(outcome))
      lane.instances.watched.add(watchKey(attempt, finding));
  }
  yield* resetAfter(lane, attempt, outcome);
  return outcome;
}

export async function* resetAfter({ instances, recorder }: Lane, { trial }: TrialAttempt, outcome: Outcome): Task {
  if (!instances.needsResetAfter(outcome)) return;
  const { finding } = outcome;
  // A system that can't be reset is kept after a failed check, so that the ending can still be confirmed there.
  if (instances.options.canReset || finding?.kind === 'stuck' || finding?.hasFailedCheck !== true) yield 'reset';
  else if (entriesOf(recorder.log, 'spoilt').length === 0) {
    recorder.add({ is: 'spoilt', why: withoutReset });
    recorder.doubt(
      `a check failed during ${trial.name}; without --reset, an earlier trial can't be ruled out as its cause, so no further trial runs`,
    );
  }
}

export async function recordEnding(
  lane: Lane,
  attempt: TrialAttempt,
  outcome: Outcome,
  proof?: Pick<Ending, 'isConfirmed'>,
): Promise<void> {
  const { trial, retries, mode } = attempt;
  const { number, finding, suspects, beganMs, endedMs } = outcome;
  const { ends } = (await lane.instances.open()).instance.system;
  const hasEndedNode = ends.some(({ at }) => msOf(at) >= beganMs && msOf(at) <= endedMs);
  // To repeat one that ends a node itself would cut the timers of others again.
  const mayHaveTimers = trial.planned.length > 0 && mode === undefined && !hasEndedNode && !isOpen(finding);
  lane.recorder.noticeTraces(outcome);
  lane.recorder.add({
    is: 'observed',
    attempt: number,
    trial: trial.name,
    retries,
    beganMs,
    suspects,
    ...(outcome.completed && { completed: outcome.completed }),
    ...(outcome.excuses && { excuses: outcome.excuses }),
    ...(finding && { ending: { ...(await endingOf(lane, finding, attempt, outcome)), ...proof } }),
    ...(finding?.isFinal && { isFinal: true }),
    ...(outcome.isHurried && { isHurried: true }),
    ...(mayHaveTimers && { hasTimersFromMs: endedMs }),
  });
}

async function endingOf(lane: Lane, finding: JudgedEnding, attempt: TrialAttempt, outcome: Outcome): Promise<Ending> {
  const { trial, retries } = attempt;
  const foundAfterMs = lane.recorder.sight(finding, trial);
  const { point, held, staleWrite } = outcome.takeover?.facts ?? {};
  // The call has timed out during the pause, so its retry may come first.
  const stale = point === 'call' ? staleWrite?.later?.find(({ name }) => name !== held?.name) : undefined;
  const ending = {
    ...judgementIn(finding),
    ...lane.repeat(trial),
    trial: trial.name,
    retries,
    foundAfterMs,
    ...defined({ besides: outcome.besides, staleWrite: stale?.name }),
    ...(isKnownOutage(lane, finding, trial.name) && confirmedByKnownFile),
  };
  // A story takes time to read, so only the first trial with an ending gets one.
  const same = standingIn(lane.recorder.log).filter((one) => one.ending.id === finding.id);
  const hasStory = same.some((one) => one.trial === trial.name && one.ending.story !== undefined);
  if (hasStory || (same[0]?.trial ?? trial.name) !== trial.name) return ending;
  const subject = { ...outcome.subject, ...defined({ harmed: finding.harmed?.table }) };
  const story = await (await lane.instances.open()).instance.system.storyOf(subject);
  return { ...ending, story, ...(outcome.story && { schedule: outcome.story.schedule }) };
}
