/**
 * Tells a late repair from a loss. Our own kills and customers repair things too, and our kills end timers. So the
 * trials of all suspects are repeated in a row, and are then left alone together, for as long as the system's timers
 * take. A suspect whose rows can't be told from those of others waits alone, on a fresh copy.
 *
 * Each is repeated with ageing and without. One sweeper takes only rows that are minutes old, and another only those of
 * the last minutes.
 */

import { isOpen } from '../../../../checkers/effects/index.ts';
import { isAbsence, wouldBeInvalid } from '../../../../core/evidence/exploration.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { formatDuration } from '../../../config/index.ts';
import { killedBy } from '../../../learn/index.ts';
import { lastLookAfterMs, lookPauseMs } from '../../../runs/index.ts';
import {
  attemptIn,
  entriesOf,
  hasSlowRepair,
  horizonMsIn,
  isRepairable,
  isRepetitionOf,
  mayBeRepaired,
  mustWaitAlone,
  patienceMsFor,
  type Standing,
  type Suspect,
  sortOf,
  standingIn,
  startUpMsIn,
  suspectsIn,
  toWaitFor,
} from '../../verdict/index.ts';
import {
  type AttemptContext,
  type Outcome,
  readLateChanges,
  recordLateEnds,
  seeTimers,
  stillBroken,
  type Task,
  type TrialAttempt,
  watchKey,
  withCheck,
} from '../attempt/index.ts';
import { controlled } from './controls.ts';
import { isDisturbed, recordEnding } from './keep.ts';
import { attemptOf, type Lane } from './lane.ts';
import { probeUnprobed } from './suspects.ts';
import { needsCustomer } from './unserved.ts';

/** One repetition of a suspect, as it was last judged. */
interface Repetition {
  readonly attempt: TrialAttempt;
  outcome: Outcome;
}

const triesAloneMax = 3;

export async function* shareWait(lane: Lane): Task {
  const { instances, recorder, options } = lane;
  if (yield* probeUnprobed(lane)) return;
  options.status?.('confirm');
  const due = toWaitFor(recorder.log);
  if (settleByOthers(lane)) return;
  const killed = (one: Suspect): string => attemptOf(lane, one).trial.planned.map(killedBy).join('');
  // A kill would end the timers of those before it.
  const suspects = due
    .filter((one) => !mustWaitAlone(recorder.log, one))
    .filter((one) => attemptOf(lane, one).trial.secondNode === instances.secondNode?.role)
    .sort((a, b) => killed(b).localeCompare(killed(a)));
  const parked = new Map<Suspect, readonly Repetition[]>();
  const alone: Suspect[] = suspects.filter(needsCustomer);
  for (const suspect of suspects.filter((one) => !alone.includes(one))) {
    const all = yield* repeat(lane, suspect, { watchMs: 0, isParked: true });
    const { openEndings } = await instances.open();
    if (all.some(({ outcome }) => instances.needsResetAfter(outcome))) {
      yield 'reset';
      parked.clear();
      alone.push(suspect);
    } else if (all.some(({ outcome }) => isOpen(outcome.finding) && !openEndings.has(outcome.number)))
      alone.push(suspect);
    else if (all.every(({ outcome }) => counts(outcome) && isOpen(outcome.finding))) parked.set(suspect, all);
  }
  if (parked.size > 0) alone.push(...(await waitTogether(lane, await instances.open(), parked)));
  const namesOf = (all: readonly Suspect[]): readonly string[] => all.map(({ trial }) => trial);
  recorder.add({ is: 'waited', trials: namesOf(suspects), alone: namesOf(alone) });
}

const counts = (outcome: Outcome): boolean =>
  (outcome.missed ?? outcome.mistake) === undefined && !isDisturbed(outcome);

/** Returns whether another trial or lane has settled any suspect. */
function settleByOthers(lane: Lane): boolean {
  const { recorder } = lane;
  const { length } = recorder.log;
  for (const one of suspectsIn(recorder.log))
    if (one.isServed && isRepairable(recorder.log, one)) {
      withdraw(lane, one);
      recordRepair(lane, one, one.changedAfterMs ?? 0);
    } else if (
      one.changedAfterMs === undefined &&
      lane.options.isTaken?.(claimOfLasting(one)) &&
      !hasWaitedFor(lane, one)
    )
      recordLasting(lane, one, patienceMsFor(recorder.log, [one]));
  return recorder.log.length > length;
}

const claimOfLasting = ({ ending }: Standing): string => `lasting ${ending.id}`;

const hasWaitedFor = ({ experiments }: Lane, one: Standing): boolean => experiments.has(claimOfLasting(one));

/** The last is the one without ageing. */
async function* repeat(lane: Lane, suspect: Standing, how: Partial<TrialAttempt>): Task<readonly Repetition[]> {
  const aged = { ...attemptOf(lane, suspect), ...how };
  const first = { attempt: aged, outcome: yield* controlled(lane, aged) };
  const { outcome } = first;
  if (!outcome.hasAged || !isOpen(outcome.finding) || lane.instances.needsResetAfter(outcome)) return [first];
  // Its late work would count as that of the next.
  if (!how.isParked && lane.instances.options.canReset) yield 'reset';
  const attempt = { ...aged, mode: 'left alone' } as const;
  return [first, { attempt, outcome: yield* controlled(lane, attempt) }];
}

/** Resolves with the suspects that must wait alone. */
async function waitTogether(
  lane: Lane,
  context: AttemptContext,
  parked: Map<Suspect, readonly Repetition[]>,
): Promise<readonly Suspect[]> {
  const { recorder, options } = lane;
  const { instance, openEndings } = context;
  const { clock, signal, ends } = instance.system;
  const foreignEndsMs = ({ outcome }: Repetition): readonly number[] => {
    const own = outcome.ends.map(({ node }) => instance.roleOf(node));
    return ends.flatMap(({ node, at }) => (own.includes(instance.roleOf(node)) ? [] : msOf(at)));
  };
  /** `mayMove`: a new ending is the work of a timer, unless a node has just started. */
  async function look(mayMove: boolean): Promise<void> {
    await instance.settle();
    await readLateChanges(context);
    for (const [suspect, all] of parked)
      for (const one of all) {
        const now = await judgedAgain(context, one.outcome);
        const isHelped = !mayMove || foreignEndsMs(one).some((ms) => recorder.nowMs - ms < startUpMsIn(recorder.log));
        if (now.finding?.id === one.outcome.finding?.id) continue;
        if (isHelped) parked.delete(suspect);
        one.outcome = { ...now, repairedAfterMs: recorder.nowMs - now.beganMs };
      }
  }
  await look(false);
  const beganMs = recorder.nowMs;
  // A timer that reaches a suspect's first customer during the wait needs as long for its repetition.
  const isParked = ({ attempt }: Suspect): boolean => parked.keys().some((one) => one.attempt === attempt);
  const patienceMs = (): number =>
    patienceMsFor(recorder.log, [...parked.keys(), ...suspectsIn(recorder.log).filter(isParked)]);
  await seeTimers(context);
  const text = `waiting ${formatDuration(1000 * Math.ceil(patienceMs() / 1000))} to see whether a timer of the system repairs what is missing`;
  if (parked.size > 0) recorder.announce({ name: text, text });
  while (parked.size > 0 && recorder.nowMs < beganMs + patienceMs()) {
    if (options.failFast && options.others?.haveFound) return [];
    const ms = Math.min(lookPauseMs.whenCalm, beganMs + patienceMs() - recorder.nowMs);
    await recorder.timesheet.during('horizon', () => clock.sleep(ms, signal), 'waiting for a repair');
    await look(true);
    // The wait itself may have shown a slow job.
    if (recorder.nowMs >= beganMs + patienceMs()) await seeTimers(context);
  }
  await recordLateEnds(context);
  const alone: Suspect[] = [];
  const waitedMs = recorder.nowMs - beganMs;
  for (const [suspect, all] of parked) {
    // The first repetition was aged if the suspect was.
    if (!isOpen(all[0]?.outcome.finding)) lane.unserved.afterRepair(context, suspect);
    const best = mostTelling(all);
    const { finding, number, beganMs: fromMs } = best.outcome;
    const isWrong = isOpen(finding) && (isAbsence(finding) || !wouldBeInvalid(finding));
    if (isWrong && openEndings.isUnclear(number)) alone.push(suspect);
    else if (isWrong ? foreignEndsMs(best).every((ms) => ms < fromMs) : tellsOf(lane, suspect, best.outcome))
      await conclude(lane, suspect, all, waitedMs);
  }
  return alone;
}

/** A repetition that comes right at once may have taken another path than the suspect, which has lasted a horizon. */
function tellsOf({ recorder: { log } }: Lane, { attempt }: Standing, { finding, repairedAfterMs }: Outcome): boolean {
  if (isOpen(finding)) return true;
  const hasMoved = entriesOf(log, 'late').some(({ owner }) => owner?.attempt === attempt);
  return repairedAfterMs !== undefined && (repairedAfterMs > horizonMsIn(log) || hasMoved || hasSlowRepair(log));
}

async function judgedAgain(context: AttemptContext, outcome: Outcome): Promise<Outcome> {
  const check = await context.instance.seams.without(() => outcome.visit.check?.());
  const { failedCheck, brokenRows } = outcome.seen;
  const broken = await stillBroken(context, outcome.visit, failedCheck);
  const now = withCheck(check, broken);
  const isUnknown = check?.is === 'error' && brokenRows === undefined;
  return { ...outcome, ...context.openEndings.judge(context, outcome.number, isUnknown ? undefined : now) };
}

/** Ageing may bring a repair sooner. But a harm that only ageing has caused doesn't count. */
function mostTelling(all: readonly Repetition[]): Repetition {
  const isBroken = ({ outcome: { finding } }: Repetition): boolean => finding !== undefined && wouldBeInvalid(finding);
  const unaged = all.at(-1) as Repetition;
  if (unaged.outcome.finding?.kind === 'doubled') return unaged;
  return all.findLast(({ outcome }) => !isOpen(outcome.finding)) ?? all.findLast((one) => !isBroken(one)) ?? unaged;
}

/** Records what has become of a suspect whose repetition has had `waitedMs`. */
async function conclude(lane: Lane, suspect: Standing, all: readonly Repetition[], waitedMs: number): Promise<void> {
  const { recorder, unserved } = lane;
  const { attempt, outcome } = mostTelling(all);
  const { finding, number, repairedAfterMs, hasAged } = outcome;
  const watched = { ...attempt, mode: 'left alone' } as const;
  if (finding?.id === suspect.ending.id || (isOpen(finding) && repairedAfterMs === undefined)) {
    recordLasting(lane, suspect, waitedMs);
    // Otherwise the usual confirmation follows.
    if (finding.id !== suspect.ending.id || !wouldBeInvalid(finding) || (attempt.mode === undefined && hasAged)) return;
    lane.options.claim?.(`confirm ${finding.id}`);
    await recordEnding(lane, watched, outcome);
    return recorder.add({ is: 'checked', check: { is: 'confirmation', of: attemptIn(suspect) }, again: number });
  }
  if (!isOpen(finding)) recordRepair(lane, suspect, repairedAfterMs ?? 0, isOpen(all[0]?.outcome.finding));
  if (!isOpen(finding) && unserved.isPassedOver(suspect)) return recordSeenOnce(lane, suspect, waitedMs);
  withdraw(lane, suspect);
  // The trial has broken a promise twice, and this is how that ends.
  await recordEnding(lane, watched, outcome, finding && wouldBeInvalid(finding) ? { isConfirmed: true } : {});
  const now = standingIn(recorder.log).find((one) => one.attempt === number);
  if (now !== undefined) recordLasting(lane, now, waitedMs);
}

function recordLasting(lane: Lane, suspect: Standing, afterMs: number): void {
  const { recorder, options, experiments, instances } = lane;
  recorder.add({ is: 'checked', check: { is: 'repair', of: attemptIn(suspect), afterMs } });
  experiments.add(claimOfLasting(suspect));
  options.claim?.(claimOfLasting(suspect));
  instances.options.outwaited.add(`lasting ${sortOf(suspect.ending)}`);
}

function recordRepair({ recorder }: Lane, { trial, ending }: Standing, ms: number, isOnlyUnaged = false): void {
  recorder.add({
    is: 'repaired',
    trial,
    ending: ending.id,
    summary: ending.summary,
    ms,
    ...(isOnlyUnaged && { isOnlyUnaged }),
  });
}

function withdraw(lane: Lane, suspect: Standing): void {
  const { recorder, instances } = lane;
  const same = standingIn(recorder.log).filter(
    (one) => one.ending.id === suspect.ending.id && isRepetitionOf(one, suspect),
  );
  instances.watched.delete(watchKey(attemptOf(lane, suspect), suspect.ending));
  recorder.add({ is: 'withdrawn', attempts: same.map(({ attempt }) => attempt) });
}

/** On a fresh copy, whatever changes is its own. */
export async function* waitAlone(lane: Lane, suspect: Standing, watchMs: number): Task {
  const { instances } = lane;
  for (let left = triesAloneMax; left > 0; left -= 1) {
    if (instances.options.canReset) yield 'reset';
    const all = yield* repeat(lane, suspect, { watchMs });
    const { outcome } = mostTelling(all);
    const hasRecurred = counts(outcome) && tellsOf(lane, suspect, outcome);
    if (hasRecurred) await conclude(lane, suspect, all, watchMs);
    if (instances.needsResetAfter(outcome) && instances.options.canReset) yield 'reset';
    if (hasRecurred) return;
  }
  recordSeenOnce(lane, suspect, watchMs);
}

/** It stays unconfirmed. A shorter confirmation must not stand in for the wait. */
function recordSeenOnce({ recorder }: Lane, suspect: Standing, afterMs: number): void {
  recorder.add({ is: 'checked', check: { is: 'repair', of: attemptIn(suspect), afterMs } });
  recorder.add({ is: 'checked', check: { is: 'confirmation', of: attemptIn(suspect) } });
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
