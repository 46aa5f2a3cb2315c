/** How far the plan of one lane is, and how long the rest may take. */
import { maxOf } from '../../../core/util/extremes.ts';
import { gapMax } from '../../plan/index.ts';
import { failureOf, sum } from './budget.ts';
import { inDoubtIn } from './crowds.ts';
import { entriesOf, isUnderLoad, type Log, watchMsIn } from './log.ts';
import { type TrialState, trialsIn } from './trials.ts';

export interface Estimate {
  /** The trials that are chosen without a budget. It is the same from the first trial to the last. */
  readonly total: number;
  /** With those that their neighbours stand for, and those of other lanes. */
  readonly done: number;
  /** What a budget has had time for besides. */
  readonly more: number;
  /** In one lane. */
  readonly leftMs: number;
  /** Under load: the parts of that which not every lane can do. The soak is the first lane's. */
  readonly stormsMs: number;
  readonly soakMs: number;
  readonly stormLanes: readonly number[];
  /** Under load: the last customers, and the wait for late effects. */
  readonly closingMs: number;
  /** Under load: no kind of fault that is left has only a guess. */
  readonly isMeasured: boolean;
}

/** A group takes longer than one customer, and leaves some trials for a try of their own. */
const clearedByGroupMax = { loss: 4, other: 2 };

export function estimateIn(lane: Log): Estimate {
  const all = trialsIn(lane);
  const planned = all.filter(({ trial }) => trial.isPlanned);
  const left = planned.filter(({ nextTry }) => nextTry !== undefined);
  const made = planned.filter(({ nextTry, tries }) => nextTry === undefined && tries.length > 0);
  const alike = Map.groupBy(made, failureOf);
  const inDoubt = inDoubtIn(lane);
  const shareOf = ({ group, sort, trial }: TrialState): number =>
    group === undefined || inDoubt.has(trial.name)
      ? 1
      : 1 / Math.min(group.size, clearedByGroupMax[sort === 'loss' ? sort : 'other']);
  // As if it had been made alone. Under load, a control is made only once.
  const aloneMsOf = (state: TrialState): number =>
    state.sort === undefined
      ? (state.trial.ms ?? 0)
      : sum(state.tries.map(({ ms, spentMs }) => (spentMs ? ms - (spentMs.control ?? 0) : ms / shareOf(state))));
  const measuredMs = new Map([...alike].map(([failure, same]) => [failure, sum(same.map(aloneMsOf))]));
  // The first trials of a failure correct what was expected of it, without swamping that.
  const msOf = (state: TrialState): number => {
    const { length } = alike.get(failureOf(state)) ?? [];
    return (shareOf(state) * ((state.expectedMs ?? 0) + (measuredMs.get(failureOf(state)) ?? 0))) / (1 + length);
  };
  const sorts = new Set(made.map(({ sort }) => sort));
  const groups = Map.groupBy(left, (state) => state.sample?.group ?? state);
  return {
    total: planned.length,
    done: planned.length - left.length,
    more: all.filter(({ trial, tries }) => tries.length > 0 && !trial.isPlanned).length,
    leftMs: sum([...groups.values()].map((members) => sum(members.map(msOf)) * shareMadeOf(members))),
    stormsMs: sum(left.filter(({ sort }) => sort === 'storm').map(msOf)),
    soakMs: sum(left.filter(({ sort }) => sort === 'soak').map(msOf)),
    stormLanes: entriesOf(lane, 'storm lanes')[0]?.lanes ?? [1],
    closingMs: isUnderLoad(lane) ? 1.2 * watchMsIn(lane) : 0,
    isMeasured: left.every(({ sort }) => sort === 'soak' || sorts.has(sort)),
  };
}

export function timeLeftOf({ leftMs, stormsMs, soakMs, stormLanes, closingMs }: Estimate, lanes: number): number {
  const withStorms = stormLanes.filter((lane) => lane <= lanes).length;
  return Math.max(stormsMs / withStorms + soakMs, leftMs / lanes) + closingMs;
}

/** If they hold alike, these are the first, the last, and one for each gap. */
function shareMadeOf(members: readonly TrialState[]): number {
  const { length } = members;
  return members[0]?.sample?.mayHoldAlike === true ? Math.min(1, (2 + Math.floor(length / gapMax)) / length) : 1;
}

/**
 * The work that so many lanes can still do, as the time that one would need. A budget may have room beyond the plan.
 */
export function leftMsIn(lane: Log, nowMs: number, budgetMs: number | undefined, lanes: number): number {
  const left = trialsIn(lane).filter(({ nextTry }) => nextTry !== undefined);
  const beyondMs = sum(left.flatMap(({ trial, expectedMs = 0 }) => (trial.isPlanned ? [] : expectedMs)));
  const untilMs = budgetMs ?? maxOf(left.map((one) => one.untilMs ?? Number.POSITIVE_INFINITY));
  return Math.max(0, Math.min(estimateIn(lane).leftMs + beyondMs, lanes * (untilMs - nowMs)));
}
