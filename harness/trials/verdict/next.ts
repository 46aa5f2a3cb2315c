/**
 * What is due in one lane. The whole course of an exploration is here: the trials with their confirmations, then the
 * checks of what they may have missed. `live/trials/explorer.ts` does what this says, and appends what it saw.
 */
import { breaksPromise, type Ending, verdictOfEnding, wouldBeInvalid } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { maxOf } from '../../../core/util/extremes.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { hasSlowRepair, mayBeRepaired, type SharedWait, suspectsIn, timersMsIn, waitIn } from './absences.ts';
import { type Times, timeIn } from './budget.ts';
import { crowdRepeat, type DueGroup, groupAround } from './crowds.ts';
import { endingsIn, type Standing, standingIn } from './endings.ts';
import { type IsKnown, knowingChance, toConfirmAtTrial } from './known-harms.ts';
import { cutTimersIn, lateChangesIn, mayRepeat, spoiltLaterIn } from './late-changes.ts';
import {
  attemptIn,
  type Check,
  checkedIn,
  checksOf,
  type Entry,
  entriesOf,
  type Fact,
  horizonMsIn,
  isUnderLoad,
  type Log,
} from './log.ts';
import { inTimeWithJobs, inTurn, type Place } from './order.ts';
import { type NextTry, type TrialState, trialsIn } from './trials.ts';

export interface Policy extends Times {
  readonly failFast: boolean;
  /** From then on, it is as if it had that flag. */
  readonly failFastAfterMs?: number | undefined;
  /** Another lane has confirmed a finding. */
  readonly isInvalidElsewhere: boolean;
  /** Under load. Absent: it is the only lane. */
  readonly place?: Place;
  /** For the trial of a slow periodic job: how long it would wait for that. */
  readonly jobDueInMs?: (trial: string) => number | undefined;
  /** Such an ending doesn't fail the run, so it ends nothing early. */
  readonly isKnown?: IsKnown | undefined;
}

export interface DueTry extends NextTry {
  readonly is: 'try';
  readonly trial: string;
  /** It, and the unmade neighbours that it may stand for. A lane claims them together. */
  readonly claims: readonly string[];
}

export type Due = DueTry | DueGroup | Fact<'end of trials'> | Check | SharedWait;

/** Interim checks come at most so often, and take at most this share of a lane's time. */
const interim = { everyMs: 300_000, share: 1 / 40 };

/** `undefined`: the exploration is over. */
export function next(lane: Log, policy: Policy): Due | undefined {
  const failFast = policy.failFast || (lane.at(-1)?.atMs ?? 0) > (policy.failFastAfterMs ?? Number.POSITIVE_INFINITY);
  const trials = trialsIn(lane);
  const begun = trials.find(({ tries, nextTry }) => tries.length > 0 && nextTry !== undefined);
  if (begun !== undefined) return tryOf(begun, trials);
  const end = entriesOf(lane, 'end of trials').at(-1);
  const atTrial = end?.isLast ? undefined : toConfirmAtTrial(lane, policy.isKnown);
  if (atTrial !== undefined) return atTrial;
  const suspects = suspectsIn(lane);
  const endings = endingsIn(lane, lateChangesIn(lane).distrusted, suspects);
  const news = policy.isKnown ? newAmong(endings, lane, policy.isKnown) : endings;
  const isInvalid = news.some((ending) => verdictOfEnding(ending) === 'invalid');
  if (end === undefined) {
    const why = policy.failFast ? 'stopped by --fail-fast' : 'the gate has a finding, and its time is over';
    if (failFast && (isInvalid || policy.isInvalidElsewhere)) return { is: 'end of trials', why, isLast: true };
    // So a user who stops the run early has confirmed findings.
    // But the wait for the system's timers would hold up all other trials, so it comes now only if it may end the run.
    const isNew = ({ ending }: Standing): boolean => news.some(({ id }) => id === ending.id) && wouldBeInvalid(ending);
    const mayEnd = entriesOf(lane, 'spoilt').length > 0 || (failFast && suspects.some(isNew) && !hasSlowRepair(lane));
    const confirmation = toConfirm(lane, trials, endings, suspects) ?? (mayEnd ? waitIn(lane) : undefined);
    if (confirmation !== undefined) return confirmation;
    return isUnderLoad(lane)
      ? underLoad(lane, trials, { ...policy, failFast })
      : amongTrials(lane, withNewsFirst(trials, endings, policy), policy);
  }
  if (end.isLast || !hasTried(lane) || (failFast && isInvalid)) return undefined;
  // Such an ending is confirmed below, and the verdict is not valid either way.
  const isBroken = news.some((ending) => ending.ruling === undefined && breaksPromise(ending));
  const hasTime = (lane.at(-1)?.atMs ?? 0) + timersMsIn(lane) < (policy.budgetMs ?? Number.POSITIVE_INFINITY);
  const isWorthWaiting = suspects.some(({ isSpeculative }) => !isSpeculative) || (hasTime && !isInvalid);
  return (
    reopenedTrial(lane, trials) ??
    asBefore(lane) ??
    crowdRepeat(lane, policy.isKnown, suspects) ??
    (isBroken ? undefined : cutTimers(lane)) ??
    horizon(lane) ??
    (isBroken ? undefined : crashControl(lane)) ??
    ((failFast && policy.isInvalidElsewhere) || !isWorthWaiting ? undefined : waitIn(lane)) ??
    crowdRepeat(lane, policy.isKnown) ??
    toConfirm(lane, trials, endings, suspects) ??
    (failFast ? undefined : lastLook(lane)) ??
    (isInvalid ? undefined : lateChange(lane)) ??
    afterLastFault(lane)
  );
}

function newAmong(endings: readonly Ending[], lane: Log, isKnown: IsKnown): readonly Ending[] {
  const [standing, isOld] = [standingIn(lane), knowingChance(lane, isKnown)];
  const isNewAt = ({ id, isConfirmed }: Ending, { ending, trial }: Standing): boolean =>
    ending.id === id && !isOld({ ...ending, ...defined({ isConfirmed }) }, trial);
  return endings.filter((ending) => standing.some((one) => isNewAt(ending, one)));
}

/** Is work left that `valid` needs? `next` leaves it out while an ending breaks a promise, which may not last. */
export function isCutShort(lane: Log): boolean {
  const end = entriesOf(lane, 'end of trials').at(-1);
  if (end === undefined || end.isLast) return end !== undefined;
  const due =
    reopenedTrial(lane, trialsIn(lane)) ??
    crowdRepeat(lane) ??
    cutTimers(lane) ??
    horizon(lane) ??
    crashControl(lane) ??
    lateChange(lane);
  return hasTried(lane) && due !== undefined;
}

const hasTried = (lane: Log): boolean =>
  lane.some((entry) => entry.is === 'tried' || (entry.is === 'untried' && entry.as.status === 'not reached'));

/**
 * If time may run out, further failures at a request with a confirmed finding come last. Otherwise the simplest stay
 * first, since an ending keeps its first trial. Those that a gate requires stay ahead of those that it doesn't.
 */
function withNewsFirst(trials: readonly TrialState[], endings: readonly Ending[], times: Times): readonly TrialState[] {
  if (times.budgetMs === undefined && trials.every(({ untilMs }) => untilMs === undefined)) return trials;
  const placeOf = ({ trial, race }: TrialState): string =>
    race ?? JSON.stringify([trial.journey, trial.failures.map(({ seam }) => seam)]);
  const confirmed = new Set(endings.flatMap(({ id, isConfirmed }) => (isConfirmed ? id : [])));
  const settled = new Set(trials.filter(({ trial }) => trial.endings.some((id) => confirmed.has(id))).map(placeOf));
  const isOld = (state: TrialState): boolean => !state.trial.isOfChange && settled.has(placeOf(state));
  return [...trials.filter((one) => !isOld(one)), ...trials.filter(isOld)];
}

function amongTrials(lane: Log, trials: readonly TrialState[], times: Policy): Due {
  const { budgetMs } = times;
  const [spoilt] = entriesOf(lane, 'spoilt');
  if (spoilt !== undefined) return { is: 'end of trials', why: spoilt.why, isLast: true };
  const chosen = inTimeWithJobs(trials.filter(timeIn(lane, trials, times)), times.jobDueInMs);
  const spare = chosen.find(({ spareTry }) => spareTry !== undefined);
  const isLeft = trials.some(({ nextTry }) => nextTry !== undefined);
  // What the verdict doesn't need must not use up the budget of what it does.
  const isPressed = budgetMs !== undefined && (lane.at(-1)?.atMs ?? 0) > budgetMs / 2;
  // A budget only adds to what is made without one, and that comes first.
  return (
    firstTry(chosen.filter(({ trial }) => isPressed && (trial.isRequired || trial.isOfChange))) ??
    firstTry(chosen.filter(({ isReduced }) => isReduced)) ??
    (spare && tryOf({ ...spare, nextTry: spare.spareTry }, [spare])) ??
    firstTry(chosen) ?? { is: 'end of trials', ...(isLeft && { why: 'the budget was used up' }) }
  );
}

function underLoad(lane: Log, trials: readonly TrialState[], policy: Policy): Due {
  const ordered = inTurn(lane, trials, policy.place ?? { lane: 1, hasCompany: false });
  // A restart ends timers in memory and runs start-up code. Either could hide what another fault has done.
  const kills = new Set(trials.flatMap(({ sort, trial }) => (sort === 'kill' ? trial.name : [])));
  const isOfOtherFault = (entry: Entry): boolean => entry.is === 'tried' && !kills.has(entry.trial);
  const withoutInterim = lane.filter((one) => !(one.is === 'checked' && 'isInterim' in one.check));
  const isCheckDue = lane.some(isOfOtherFault) && !comesLast(withoutInterim, 'as before', isOfOtherFault);
  const timersFromMs = entriesOf(lane, 'observed').findLast((one) => one.hasTimersFromMs)?.hasTimersFromMs;
  const timersMs = timersFromMs === undefined ? 0 : timersFromMs + horizonMsIn(lane) - (lane.at(-1)?.atMs ?? 0);
  const waitMsOf = ({ sort }: TrialState): number => (sort === 'loss' || sort === 'pause' ? 0 : Math.max(0, timersMs));
  const due = amongTrials(lane, ordered, { ...policy, waitMsOf });
  if (due.is !== 'try') return due;
  const changed = policy.failFast ? spoiltLaterIn(lane) : undefined;
  if (kills.has((changed ?? due).trial) && isCheckDue) return { is: 'as before', isLast: false };
  if (changed !== undefined) return { is: 'late change', of: attemptIn(changed) };
  return interimCheck(lane) ?? groupAround(due.trial, lane, ordered) ?? due;
}

/** `--resume` skips only the trials that such a check has followed, and a run may be stopped at any time. */
function interimCheck(lane: Log): Due | undefined {
  const checkedAtMs = checksOf(lane, 'as before').at(-1)?.atMs ?? -1;
  const { customers = [] } = entriesOf(lane, 'crowded').findLast(({ faults }) => faults.length === 0) ?? {};
  const costMs = maxOf([0, ...customers.map(({ from, to }) => msOf(to - from))]);
  const uncheckedMsMax = Math.max(interim.everyMs, costMs / interim.share);
  const first = entriesOf(lane, 'tried').find(({ atMs }) => atMs > checkedAtMs);
  const isDue = first !== undefined && (lane.at(-1)?.atMs ?? 0) - first.atMs > uncheckedMsMax;
  return isDue ? { is: 'as before', isLast: false, isInterim: true } : undefined;
}

/** A fault may leave one replica or one connection broken, which a single customer can miss. */
const asBefore = (lane: Log): Due | undefined =>
  isUnderLoad(lane) && !checksOf(lane, 'as before').some(({ check }) => 'isLast' in check && check.isLast)
    ? { is: 'as before', isLast: true }
    : undefined;

/** A check may end with a fault. Only later customers show that the system has recovered from that one too. */
function afterLastFault(lane: Log): Due | undefined {
  const last = lane.findLast(({ is }) => is === 'attempted' || is === 'crowded');
  const hadFault = (entry: Entry): boolean => entry === last && entry.is === 'attempted' && entry.trial !== undefined;
  return isUnderLoad(lane) && lane.some(hadFault) && !comesLast(lane, 'as before', hadFault)
    ? { is: 'as before', isLast: false, isInterim: true }
    : undefined;
}

/** The samples of a group are made together, where its first member stands. */
function firstTry(trials: readonly TrialState[]): DueTry | undefined {
  const due = trials.filter(({ nextTry, waitsForSample }) => nextTry !== undefined && !waitsForSample);
  const ofGroups = new Map(due.flatMap((one) => (one.sample ? [[one.sample.group, one] as const] : [])));
  for (const state of trials) {
    const chosen = state.sample ? ofGroups.get(state.sample.group) : state;
    if (chosen?.nextTry !== undefined) return tryOf(chosen, trials);
  }
  return undefined;
}

function tryOf({ trial, sample, nextTry }: TrialState, trials: readonly TrialState[]): DueTry {
  const group = trials.filter((one) => sample && one.sample?.group === sample.group && one.nextTry !== undefined);
  const claims = [...new Set([trial.name, ...group.map((one) => one.trial.name)])];
  return { is: 'try', trial: trial.name, claims, ...(nextTry as NextTry) };
}

/** It was left out because its neighbours ended alike, but their ending has been withdrawn. */
const reopenedTrial = (lane: Log, trials: readonly TrialState[]): Due | undefined =>
  entriesOf(lane, 'end of trials').at(-1)?.why === undefined ? firstTry(trials) : undefined;

/** A service ended before this attempt's timers could fire. So it is made again at the end, with a horizon after it. */
function cutTimers(lane: Log): Due | undefined {
  const attempt = cutTimersIn(lane).find((one) => mayRepeat(lane, one));
  return attempt && { is: 'cut timers', of: attemptIn(attempt) };
}

const comesLast = (lane: Log, kind: Check['is'], among: (entry: Entry) => boolean): boolean => {
  const isCheck = (entry: Entry): boolean => entry.is === 'checked' && entry.check.is === kind;
  return lane.findLastIndex(isCheck) > lane.findLastIndex(among);
};

/** The wait for what the last attempts may change late. */
function horizon(lane: Log): Due | undefined {
  const mayLeaveTimers = (entry: Entry): boolean =>
    entry.is === 'tried' || (entry.is === 'checked' && entry.check.is === 'cut timers');
  return comesLast(lane, 'horizon', mayLeaveTimers) ? undefined : { is: 'horizon' };
}

/** Would the services have crashed without faults too? */
const crashControl = (lane: Log): Due | undefined =>
  entriesOf(lane, 'crashed').length > 0 && checksOf(lane, 'crash control').length === 0
    ? { is: 'crash control' }
    : undefined;

/** The last endings have had the least time to be repaired. After a repair, others may have become the last. */
function lastLook(lane: Log): Due | undefined {
  const isRepair = (entry: Entry): boolean => entry.is === 'repaired';
  return standingIn(lane).some(mayBeRepaired) && !comesLast(lane, 'last look', isRepair)
    ? { is: 'last look' }
    : undefined;
}

/** An attempt that looked right too early is made again, and watched. */
function lateChange(lane: Log): Due | undefined {
  const [attempt] = lateChangesIn(lane).toRepeat;
  return attempt && { is: 'late change', of: attemptIn(attempt) };
}

/** The serial orders of a race are checked first. Then the simplest trial of each harmful ending is repeated. */
function toConfirm(
  lane: Log,
  trials: readonly TrialState[],
  endings: readonly Ending[],
  suspects: readonly Standing[],
): Due | undefined {
  const standing = standingIn(lane);
  const isChecked = (kind: Check['is'], number: number): boolean =>
    checkedIn(lane, kind).some(({ attempt }) => attempt === number);
  const schedules = new Set(trials.flatMap(({ race, trial }) => (race === undefined ? [] : trial.name)));
  const raced = standing.find(
    ({ trial, ending, attempt }) =>
      schedules.has(trial) && ending.ruling?.is !== 'accepted' && !isChecked('race control', attempt),
  );
  if (raced !== undefined) return { is: 'race control', of: attemptIn(raced) };
  const [first] = endings
    .filter((ending) => ending.isConfirmed === undefined && wouldBeInvalid(ending))
    .flatMap(({ id }) => standing.find(({ ending }) => ending.id === id && ending.isConfirmed === undefined) ?? [])
    .filter(({ attempt }) => !isChecked('confirmation', attempt) && !suspects.some((one) => one.attempt === attempt));
  return first && { is: 'confirmation', of: attemptIn(first) };
}
