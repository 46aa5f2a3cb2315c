/** The order of the trials under load. It decides how early a bug is found, and how often a lane must wait. */
import { sortedByRanks } from '../../../core/util/sorted-by-ranks.ts';
import { promptJobMs } from '../../plan/index.ts';
import { sum } from './budget.ts';
import { inDoubtIn, likelyOutagesIn } from './crowds.ts';
import { estimateIn } from './estimate.ts';
import { entriesOf, horizonMsIn, type Log, type Sort } from './log.ts';
import { type TrialState, trialsIn } from './trials.ts';

export interface Place {
  /** Counts from 1. */
  readonly lane: number;
  readonly hasCompany: boolean;
  /** Of the first lane: there has been a third. */
  readonly hasThird?: boolean;
  /** How many lanes there are, as far as this one knows, and how long a copy of the system takes to start. */
  readonly pace?: { readonly lanes: number; readonly startMs: number };
  /** Another lane has begun this storm. The first lane makes it too, unless it has passed there by then. */
  isScreened?(trial: string): boolean;
  /** This lane has claimed it together with an earlier trial, so no other makes it. */
  isOwn?(trial: string): boolean;
}

/** The first lane begins with the likeliest trial of each, so its report has an example of every kind of fault. */
const firstRound: readonly Sort[] = ['loss', 'pause', 'kill', 'storm'];

/** The first trial of each of those. */
export function examplesIn(lane: Log): readonly string[] {
  const due = trialsIn(lane).filter(({ nextTry, secondNode }) => nextTry !== undefined && secondNode === undefined);
  return firstRound.flatMap((sort) => due.find((one) => one.sort === sort)?.trial.name ?? []);
}

const expectedMsOf = (trials: readonly TrialState[], ofStorms: boolean): number =>
  sum(trials.flatMap(({ sort, expectedMs = 0 }) => ((sort === 'storm') === ofStorms ? expectedMs : [])));

/**
 * A storm must wait a horizon after a loss or a pause. So if the storms are much of the work, those two examples come
 * last. A pause may wait minutes for a takeover, so a lane without company makes all other trials first.
 */
const firstRoundOf = (trials: readonly TrialState[], { hasCompany }: Place): readonly Sort[] =>
  hasCompany && 2 * expectedMsOf(trials, true) > expectedMsOf(trials, false)
    ? ['kill', 'storm']
    : firstRound.filter((sort) => hasCompany || sort !== 'pause');

/**
 * The lanes before it begin the losses, kills and pauses. A lane keeps all that follows from those, so they go first.
 */
const firstLateLane = 5;

/** Without its storms, and in one lane. */
const shortPlanMs = 120_000;

/** Further lanes begin at different kinds. The pauses of a job stay in one lane, so a short plan begins with those. */
const ofFurtherLanes: Readonly<Record<'long' | 'short', readonly (readonly Sort[])[]>> = {
  long: [
    ['loss', 'pause', 'kill'],
    ['kill', 'pause', 'loss'],
    ['pause', 'loss', 'kill'],
  ],
  short: [
    ['pause', 'loss', 'kill'],
    ['kill', 'loss', 'pause'],
  ],
};

/** Storms and kills must wait until the timers of losses and pauses have fired, so those stay together. */
function preferenceOf(log: Log, trials: readonly TrialState[], { lane, hasCompany }: Place): readonly Sort[] {
  if (lane === 1 && !hasCompany) return ['loss', 'storm', 'kill', 'pause'];
  // While it makes its example of a pause, the others may take the last losses. Then it needn't wait for those.
  const hasPaused = trials.some(({ sort, tries }) => sort === 'pause' && tries.length > 0);
  if (lane === 1) return ['storm', 'kill', hasPaused ? 'loss' : 'pause', hasPaused ? 'pause' : 'loss'];
  const isShort = expectedMsOf(trials, false) < shortPlanMs;
  // A kill after a storm would have to wait for a check that the system is as before.
  if (isShort && trials.some(({ sort }) => sort === 'storm')) return ['kill', 'storm', 'loss', 'pause'];
  // Those with a storm come to their kind too late to count.
  const withStorms = entriesOf(log, 'storm lanes')[0]?.lanes.filter((one) => one > 1 && one < lane) ?? [];
  const orders = ofFurtherLanes[isShort ? 'short' : 'long'];
  return ['storm', ...(orders[(lane - 2 - withStorms.length) % orders.length] ?? [])];
}

/** With quick starts, another copy costs little at any time. */
const hasSlowStarts = (log: Log, { lane, pace }: Place): boolean =>
  lane > 1 && pace !== undefined && 2 * pace.startMs >= horizonMsIn(log);

/** The trials with a second node stay in one lane. Would they outlast all other work, unless they begin now? */
function isTimeForSecondNode(log: Log, trials: readonly TrialState[], place: Place): boolean {
  const ofSecondNode = trials.filter(({ secondNode }) => secondNode !== undefined);
  if (!hasSlowStarts(log, place) || ofSecondNode.every(({ nextTry }) => nextTry === undefined)) return false;
  return ofSecondNode.some(({ tries }) => tries.length > 0) || isTooLateForCopy(log, place, trials);
}

/** Would the other lanes be through before this further one had changed its copy, and made what needs a second node? */
export function isTooLateForCopy(log: Log, place: Place, trials = trialsIn(log)): boolean {
  const { pace } = place;
  if (pace === undefined || !hasSlowStarts(log, place)) return false;
  const ownMs = sum(
    trials.flatMap(({ nextTry, secondNode, expectedMs = 0 }) => (nextTry && secondNode ? expectedMs : [])),
  );
  const { leftMs, stormsMs } = estimateIn(log);
  // The control has a copy of its own, and a start on busy cores takes twice as long.
  return ownMs + horizonMsIn(log) + 2 * pace.startMs > (leftMs - stormsMs - ownMs) / Math.max(1, pace.lanes - 1);
}

export function inTurn(lane: Log, trials: readonly TrialState[], place: Place): readonly TrialState[] {
  const outages = new Set(likelyOutagesIn(lane, trials));
  const inDoubt = inDoubtIn(lane);
  const kindOf = ({ sort = 'loss', trial }: TrialState): string | undefined =>
    sort === 'loss' ? trial.failures[0]?.failure : sort;
  const begun = new Set(trials.filter(({ tries }) => tries.length > 0).map(kindOf));
  const preference = preferenceOf(lane, trials, place);
  const round = place.lane === 1 ? firstRoundOf(trials, place) : [];
  // The storms make the first lane the longest, and the second is for quick findings.
  const beginsSlowKinds = place.lane === 3 || (round.includes('loss') && !place.hasThird);
  /** Breadth comes first: each kind of failure gets one trial before any gets a second. */
  const placeInRound = (state: TrialState): number => {
    const { sort = 'loss', expectedMs = 0 } = state;
    if (begun.has(kindOf(state))) return round.length + 1;
    if (sort === 'loss' && expectedMs >= horizonMsIn(lane)) return round.length + Number(!beginsSlowKinds);
    return round.includes(sort) ? round.indexOf(sort) : round.length + 1;
  };
  /**
   * A second fault is planned only in the lane that has made the first. So once a further lane is through with its own
   * kind, it makes those before any trial that another lane could take.
   */
  const placeInPreference = ({ sort = 'loss', trial }: TrialState): number => {
    if (place.lane === 1 || preference.slice(0, 2).includes(sort)) return 0;
    return trial.failures.length > 1 ? 1 : 2;
  };
  /**
   * Each change of the copy costs a horizon and a start, so the trials with a second node come last. But all other
   * lanes would then wait for the one that has them, so a late lane takes them right after its storms. Any
   * further lane does so near the end, once it has made the second faults that only it knows of. What a group
   * has left over, or a claim has covered, stays in its lane too, and would need yet another copy afterwards.
   */
  const isNearEnd = isTimeForSecondNode(lane, trials, place);
  const screened = new Set(entriesOf(lane, 'crowded').flatMap((crowd) => crowd.trials));
  const placeOfCopy = ({ secondNode, sort, trial }: TrialState): number => {
    if (secondNode !== undefined) return trials.findIndex((one) => one.secondNode === secondNode);
    if (screened.has(trial.name) || place.isOwn?.(trial.name)) return -1;
    if (isNearEnd && sort !== 'storm' && trial.failures.length < 2) return trials.length;
    return place.lane >= firstLateLane && sort !== 'storm' ? trials.length : -1;
  };
  return sortedByRanks(trials, (state) => {
    const { sort = 'loss', isUrgent, trial } = state;
    return [
      Number(sort === 'soak'),
      Number(!isUrgent),
      placeOfCopy(state),
      Number(sort === 'storm' && placeInRound(state) > round.length && place.isScreened?.(trial.name) === true),
      // Each outage costs a long wait and a new copy.
      Number(outages.has(state)),
      Number(!inDoubt.has(trial.name)),
      placeInRound(state),
      placeInPreference(state),
      preference.indexOf(sort),
      // The likeliest storms are left to the first lane, whose report has the load graph.
      sort === 'storm' && place.lane > 1 ? -trials.indexOf(state) : 0,
    ];
  });
}

/** The trial of a slow periodic job comes first when that job is about to run, and otherwise last. */
export const inTimeWithJobs = (
  trials: readonly TrialState[],
  dueInMs?: (trial: string) => number | undefined,
): readonly TrialState[] =>
  sortedByRanks(trials, ({ trial }) => {
    const ms = dueInMs?.(trial.name);
    return ms === undefined ? [0] : [ms <= promptJobMs ? -1 : 1, ms];
  });
