/**
 * A trial ends once its state looks right. This says what follows from a change, or the end of a service, after that.
 */

import { parseLine } from '../../../checkers/effects/index.ts';
import type { CustomerRecord } from '../../../core/evidence/effects.ts';
import { maxOf, minOf } from '../../../core/util/extremes.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { timersMsIn } from './absences.ts';
import { standingIn } from './endings.ts';
import {
  type AttemptOfTrial,
  checkedIn,
  checksOf,
  type Entry,
  entriesOf,
  type Fact,
  horizonMsIn,
  isFault,
  isRepetitionOf,
  type Log,
  watchMsIn,
} from './log.ts';

export interface LateChanges {
  /** These looked right too early, and have not been repeated yet. */
  readonly toRepeat: readonly AttemptOfTrial[];
  /** About what no repetition has cleared up. */
  readonly remarks: readonly Fact<'doubt' | 'notice' | 'question'>[];
  /** The tables that change late also without faults. */
  readonly distrusted: readonly string[];
}

const waits = ['waiting-message', 'pending-retry'];

/** They count once the horizon after the last trial has passed. */
export function lateChangesIn(lane: Log): LateChanges {
  const all = checksOf(lane, 'horizon').length === 0 ? [] : distinctIn(lane);
  const repetitionOf = (owner: AttemptOfTrial): Entry<'checked'> | undefined =>
    checksOf(lane, 'late change').find(({ check }) => 'of' in check && isRepetitionOf(check.of, owner));
  const withEndings = entriesOf(lane, 'observed').flatMap(({ attempt, ending }) => (ending ? attempt : []));
  const unexplained = all.filter(({ owner }) => {
    const repetition = owner && repetitionOf(owner);
    return owner === undefined || (repetition !== undefined && !withEndings.includes(repetition.again ?? -1));
  });
  return {
    toRepeat: all.flatMap(({ owner }) => (owner === undefined || repetitionOf(owner) ? [] : owner)),
    remarks: [
      ...unexplained.map(remarkOn),
      ...cutTimersIn(lane)
        .filter((one) => !mayRepeat(lane, one))
        .map(doubtOnTimers),
    ],
    distrusted: unexplained.flatMap(({ owner, table }) => (owner === undefined ? table : [])),
  };
}

/** The first attempt that has looked right, and whose data have changed since. It needn't wait for the last trial. */
export function spoiltLaterIn(lane: Log): AttemptOfTrial | undefined {
  const withEndings = entriesOf(lane, 'observed').flatMap(({ attempt, ending }) => (ending ? attempt : []));
  const repeated = checkedIn(lane, 'late change');
  return distinctIn(lane)
    .flatMap(({ owner }) => owner ?? [])
    .find((owner) => !withEndings.includes(owner.attempt) && !repeated.some((one) => isRepetitionOf(one, owner)));
}

/**
 * How long a repetition of this trial must be watched, if its data have changed late and a horizon is too short. A new
 * row or call may be a double by a sweeper whose period is not known yet, so that gets all of the system's timers.
 */
export function lateMsOf(lane: Log, trial: AttemptOfTrial): number | undefined {
  const own = entriesOf(lane, 'late').filter(
    ({ owner, isRight }) => owner && isRight === undefined && isRepetitionOf(owner, trial),
  );
  const mayBeDouble = own.some(({ change }) => parseLine(change).is === 'added');
  const ms = Math.max(watchMsIn(lane), mayBeDouble ? timersMsIn(lane) : 0);
  return own.length > 0 && ms > horizonMsIn(lane) ? ms : undefined;
}

/** By what has changed. A change that also comes without faults counts as that, and a trial stands for a crowd. */
function distinctIn(lane: Log): readonly Entry<'late'>[] {
  const repaired = standingIn(lane).flatMap(({ trial, ending }) => (ending.kind === 'repaired' ? trial : []));
  const found = new Map<string, Entry<'late'>>();
  for (const late of withoutExpected(lane).toSorted((a, b) => Number(a.isOfCrowd ?? 0) - Number(b.isOfCrowd ?? 0)))
    if (!(late.owner ?? late.isOfCrowd) || !(found.has(late.change) || repaired.includes(late.owner?.trial ?? '')))
      found.set(late.change, late);
  return [...found.values()];
}

/**
 * An ending may say that work is missing, and waits for a retry. That this work comes is no news, and whether it does
 * so within the horizon is chance. The same holds if a hurried ending was withdrawn, because its trial has passed with
 * more patience. If the work comes twice, the second time counts.
 */
function withoutExpected(lane: Log): readonly Entry<'late'>[] {
  const standing = standingIn(lane);
  const waiting = standing.filter(
    ({ ending }) => ending.ruling === undefined && ending.excuses?.some(({ id }) => waits.includes(id)),
  );
  const withdrawn = entriesOf(lane, 'observed').filter((one) => one.isHurried && !standing.some((own) => own === one));
  const missing = new Map(
    [...waiting, ...withdrawn].map(({ attempt, ending }) => [
      attempt,
      ending?.without.map((line) => line.replace(/\$[a-z\d]+/gi, '*')),
    ]),
  );
  return withoutRepairs(lane).filter(({ owner, change }) => {
    const lines = missing.get(owner?.attempt ?? -1) ?? [];
    const at = lines.findIndex((line) => line === change || completes(change, line));
    return at === -1 || lines.splice(at, 1).length === 0;
  });
}

/** A change that puts an ending right is no news, and neither are those that lead to it. But any later one is. */
function withoutRepairs(lane: Log): readonly Entry<'late'>[] {
  const all = entriesOf(lane, 'late');
  const repaired = entriesOf(lane, 'repaired').map(({ trial }) => trial);
  return all.filter(({ owner, isRight }, at) => {
    if (isRight === undefined) return true;
    const rightAt = all.findLastIndex((one) => one.isRight && one.owner?.attempt === owner?.attempt);
    return rightAt === -1 ? !repaired.includes(owner?.trial ?? '') : at > rightAt;
  });
}

/** Does this update give a row the values of the one that was missing? */
function completes(change: string, missing: string): boolean {
  const [{ table, is, cells }, row] = [parseLine(change), parseLine(missing)];
  const fits = [...cells].every(([column, value]) => row.cells.get(column) === value);
  return is === 'changed' && row.is === 'added' && table === row.table && fits;
}

function remarkOn(late: Entry<'late'>): LateChanges['remarks'][number] {
  const { change, name, table, isOutside, journey, owner, isOfCrowd } = late;
  const other = `${journey} ${isOfCrowd ? 'among several customers and faults' : 'without faults'}`;
  const whose = journey === undefined ? '' : `; it belongs to ${owner?.trial ?? other}`;
  const text = `a late change that no trial explains: ${change}${whose}; if it is due anyway, raise \`horizon\``;
  if (isOutside) return { is: 'doubt', text };
  // A double click ends in the middle of its journey, and the watched repeat has shown no harm.
  return owner?.isDoubleClick
    ? { is: 'notice', text }
    : { is: 'question', name, text, ...(table !== name && { lateIn: table }) };
}

/**
 * A retry on a timer may still spoil a state that looks right. Later trials watch for such changes, but one that ends a
 * service also ends the timers in its memory, and a reset takes the rows away from a sweeper. These are the attempts
 * just before, unless a repetition was watched.
 */
export function cutTimersIn(lane: Log): readonly AttemptOfTrial[] {
  const horizonMs = horizonMsIn(lane);
  const ends = entriesOf(lane, 'timers ended').map((end) => ({
    ...end,
    neededMs: end.isReset ? watchMsIn(lane.slice(0, lane.indexOf(end))) : horizonMs,
  }));
  const latest = new Map(entriesOf(lane, 'observed').map((one) => [`${one.retries} ${one.trial}`, one]));
  return [...latest.values()].filter(
    ({ hasTimersFromMs: fromMs }) =>
      fromMs !== undefined && ends.some(({ endedMs, neededMs }) => endedMs >= fromMs && endedMs < fromMs + neededMs),
  );
}

/**
 * Under load, the last customers come while the last horizon passes. It counts from the moment by which one of each
 * journey has been served since the last fault. `undefined`: there is no such moment. `isWatchedElsewhere`:
 * another lane has made this trial too.
 */
export function servedAfterFaultsMs(
  lane: Log,
  journeys: readonly string[],
  isWatchedElsewhere: (trial: string) => boolean,
): number | undefined {
  const isElsewhere = (entry: Entry): boolean =>
    entry.is === 'attempted' && entry.purpose === 'trial' && isWatchedElsewhere(entry.trial ?? '');
  const lastAt = lane.findLastIndex((entry) => isFault(entry) && !isElsewhere(entry));
  const since = lane.slice(lastAt + 1);
  const served = [
    ...probesOfCrowd(lane, lastAt),
    ...entriesOf(since, 'attempted').flatMap(({ customer }) => customer ?? []),
    ...entriesOf(since, 'crowded').flatMap(({ customers }) => customers),
  ].filter(({ outcome }) => outcome === 'served');
  const firstOf = (name: string): number =>
    minOf(served.flatMap(({ journey, to, lastWriteAt = to }) => (journey === name ? Math.max(to, lastWriteAt) : [])));
  const latest = maxOf(journeys.map(firstOf));
  return Number.isFinite(latest) ? msOf(latest) : undefined;
}

/** If this entry is a crowd: the single customers who came after all its work. The log has those before the crowd. */
function probesOfCrowd(lane: Log, at: number): readonly CustomerRecord[] {
  const crowd = lane[at];
  if (crowd?.is !== 'crowded') return [];
  const endedAt = maxOf(crowd.customers.map(({ to, lastWriteAt = to }) => Math.max(to, lastWriteAt)));
  const before = lane.slice(0, at);
  const last = before.slice(before.findLastIndex((one) => one.is !== 'attempted' || one.purpose !== 'probe') + 1);
  return entriesOf(last, 'attempted').flatMap(({ customer }) => (customer && customer.from > endedAt ? customer : []));
}

const repetitionsMax = 3;

/** A repetition may miss its seam, or have its timers cut too. */
export const mayRepeat = (lane: Log, attempt: AttemptOfTrial): boolean =>
  checkedIn(lane, 'cut timers').filter((one) => isRepetitionOf(one, attempt)).length < repetitionsMax;

const doubtOnTimers = ({ trial }: AttemptOfTrial): Fact<'doubt'> => ({
  is: 'doubt',
  text: `a service ended soon after ${trial}, and no repetition has shown what its timers would have done`,
});
