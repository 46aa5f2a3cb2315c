/**
 * Time can repair an absence, but not a surplus. So a loss is only a *suspect* until it has outlasted the system's own
 * timers, such as a sweeper that runs once a minute. `live/tasks/repairs.ts` does the waiting.
 */
import { endingKinds, isAbsence, wouldBeInvalid } from '../../../core/evidence/exploration.ts';
import { maxOf } from '../../../core/util/extremes.ts';
import { type Standing, standingIn } from './endings.ts';
import {
  type AttemptOfTrial,
  attemptIn,
  type Check,
  type Entry,
  entriesOf,
  horizonMsIn,
  type Log,
  workMsIn,
} from './log.ts';

/** A sweeper may come a little later the next time. */
const margin = 1.5;
/** What a node does so soon after its start may be due to that start, and not to a timer. */
const startUpMsMax = 10_000;
/** A suspect about which so many shared waits could say nothing waits alone. */
const sharedWaitsMax = 3;

export const startUpMsIn = (lane: Log): number => Math.min(horizonMsIn(lane), startUpMsMax);

/** What took longer is most likely the work of a later trial, and the repetition would take as long. */
const repairMsMaxIn = (lane: Log): number => Math.max(10 * horizonMsIn(lane), 60_000);

const leastMsIn = (lane: Log): number => entriesOf(lane, 'began')[0]?.settings.timersMs ?? 0;

/** The leases and periods that the lane has seen, and the delays of its repairs. */
const seenMsIn = (lane: Log): number =>
  maxOf([0, ...entriesOf(lane, 'timer').map(({ ms }) => ms), ...entriesOf(lane, 'repaired').map(({ ms }) => ms)]);

/** How long an absence must last. It is a horizon if the user has stated one, and nothing slower was seen. */
export function timersMsIn(lane: Log): number {
  const [horizonMs, seenMs] = [horizonMsIn(lane), seenMsIn(lane)];
  return Math.max(horizonMs, leastMsIn(lane), seenMs > horizonMs ? seenMs + workMsIn(lane) : 0);
}

export const hasSlowRepair = (lane: Log): boolean =>
  entriesOf(lane, 'repaired').some(({ ms }) => ms > horizonMsIn(lane));

/** Its sweeper takes only recent rows, so ageing keeps a customer from being served. */
export const missesAgedRows = (lane: Log): boolean => entriesOf(lane, 'repaired').some((one) => one.isOnlyUnaged);

export const mayBeRepaired = ({ ending, isFinal }: Standing): boolean =>
  wouldBeInvalid(ending) &&
  isFinal !== true &&
  (isAbsence(ending) || (ending.isOfRace !== true && !endingKinds[ending.kind].needsName));

export interface Suspect extends Standing {
  /** From its beginning to the last change of its data, if they have changed since it ended. */
  readonly changedAfterMs: number | undefined;
  /** Its customer has all its effects by now, and no node had started just before. */
  readonly isServed: boolean;
  /**
   * It is only to review, and nothing shows that waiting helps. It shares a wait if there is time, but gets none alone.
   */
  readonly isSpeculative: boolean;
}

/** The attempts whose ending counts only after a wait that it has not had. */
export function suspectsIn(lane: Log): readonly Suspect[] {
  const standing = standingIn(lane);
  if (standing.length === 0) return [];
  const late = Map.groupBy(entriesOf(lane, 'late'), ({ owner }) => owner?.attempt);
  const waits = entriesOf(lane, 'checked').flatMap(({ check }) => (check.is === 'repair' ? check : []));
  const waitedMs = (isAlike: (one: Standing) => boolean): number =>
    maxOf([
      0,
      ...waits.flatMap(({ of, afterMs }) =>
        standing.some((one) => one.attempt === of.attempt && isAlike(one)) ? afterMs : [],
      ),
    ]);
  const neededMs = Math.max(leastMsIn(lane), seenMsIn(lane));
  const cannotShare = ({ ending }: Standing): boolean =>
    standing.some((other) => other.ending.id === ending.id && mustWaitAlone(lane, other));
  return standing.flatMap((one) => {
    const { ending, trial, beganMs } = one;
    const last = late.get(one.attempt)?.findLast(({ seenMs }) => seenMs - beganMs <= repairMsMaxIn(lane));
    const isServed = last?.isRight === true && !followsStart(lane, last);
    const mayPass = ending.ruling === undefined && one.isFinal !== true && (isServed || isAbsence(ending));
    const isSpeculative = !mayBeRepaired(one) && !isServed && seenMsIn(lane) <= horizonMsIn(lane);
    if (!mayBeRepaired(one) && (!mayPass || (isSpeculative && cannotShare(one)))) return [];
    const changedAfterMs = last && last.seenMs - beganMs;
    // An ending that lasts after one fault may pass after another.
    const ownMs = waitedMs((other) => other.ending.id === ending.id && (!isServed || other.trial === trial));
    const isShort = isAbsence(ending) && neededMs > Math.max(ownMs, horizonMsIn(lane));
    return isShort || (changedAfterMs ?? 0) > ownMs ? { ...one, changedAfterMs, isServed, isSpeculative } : [];
  });
}

const followsStart = (lane: Log, { seenMs }: Entry<'late'>): boolean =>
  entriesOf(lane, 'timers ended').some(({ endedMs }) => endedMs <= seenMs && seenMs - endedMs < startUpMsIn(lane));

export const patienceMsFor = (lane: Log, suspects: readonly Suspect[]): number =>
  maxOf([timersMsIn(lane), ...suspects.map(({ changedAfterMs: ms = 0 }) => margin * ms + horizonMsIn(lane))]);

/**
 * Has time alone repaired this ending in some trial? Our own kills and customers repair things too. A quick retry in
 * another trial says nothing about an ending that has lasted a horizon.
 */
export const isRepairable = (lane: Log, { ending }: Standing): boolean =>
  entriesOf(lane, 'repaired').some((one) => one.ending === ending.id && one.ms > horizonMsIn(lane));

/** One trial for each ending, and all that are left of an ending which has not lasted in another. */
export function toWaitFor(lane: Log): readonly Suspect[] {
  const withdrawn = entriesOf(lane, 'withdrawn').flatMap(({ attempts }) => attempts);
  const passing = new Set(
    entriesOf(lane, 'observed').map(({ attempt, ending }) => withdrawn.includes(attempt) && ending?.id),
  );
  const rankOf = ({ isServed, changedAfterMs }: Suspect): number => Number(!isServed) + Number(!changedAfterMs);
  const keyOf = (one: Suspect): string =>
    JSON.stringify([one.ending.id, passing.has(one.ending.id) && [one.trial, one.retries]]);
  const ranked = suspectsIn(lane).toSorted((a, b) => rankOf(a) - rankOf(b));
  return [...Map.groupBy(ranked, keyOf).values()].map(([first]) => first as Suspect);
}

export const mustWaitAlone = (lane: Log, { trial }: Standing): boolean => {
  const waits = entriesOf(lane, 'waited').filter(({ trials }) => trials.includes(trial));
  return waits.length >= sharedWaitsMax || waits.some(({ alone }) => alone.includes(trial));
};

/** `of`: one of its suspects. */
export interface SharedWait {
  readonly is: 'shared wait';
  readonly of: AttemptOfTrial;
}

/** The shared wait comes first, because it may clear those that would wait alone. */
export function waitIn(lane: Log): Check | SharedWait | undefined {
  const suspects = toWaitFor(lane);
  const [first] = suspects;
  const sharing = suspects.find((one) => !mustWaitAlone(lane, one) || (one.isServed && isRepairable(lane, one)));
  if (sharing !== undefined) return { is: 'shared wait', of: attemptIn(sharing) };
  return first && { is: 'repair', of: attemptIn(first), afterMs: patienceMsFor(lane, [first]) };
}

/** For the report. */
export function noticesOnRepairs(log: Log): readonly string[] {
  const all = entriesOf(log, 'repaired');
  const [slowest] = all.toSorted((a, b) => b.ms - a.ms);
  if (slowest === undefined) return [];
  const { size } = new Set(all.map(({ trial }) => trial));
  const rank = size > 1 ? `, the slowest of ${size} trials` : '';
  return [
    `the system repaired ${slowest.trial} after ${Math.ceil(slowest.ms / 1000)} s${rank}; until then, ${slowest.summary}`,
  ];
}
