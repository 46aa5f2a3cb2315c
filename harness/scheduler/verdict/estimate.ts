/** How far the plan of one lane is, and how long the rest may take. */
import { maxOf } from '../../../core/util/extremes.ts';
import { groupBy } from '../../../core/util/group-by.ts';
import { gapMax } from '../../baseline/index.ts';
import { failureOf, sum } from './budget.ts';
import type { Log } from './log.ts';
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
}

export function estimateIn(lane: Log): Estimate {
  const all = trialsIn(lane);
  const planned = all.filter(({ trial }) => trial.isPlanned);
  const left = planned.filter(({ nextTry }) => nextTry !== undefined);
  const made = planned.filter(({ nextTry, tries }) => nextTry === undefined && tries.length > 0);
  const alike = groupBy(made, failureOf);
  // The first trials of a failure correct what was expected of it, without swamping that.
  const msOf = (state: TrialState): number => {
    const others = alike.get(failureOf(state)) ?? [];
    return ((state.expectedMs ?? 0) + sum(others.map(({ trial }) => trial.ms ?? 0))) / (1 + others.length);
  };
  const groups = groupBy(left, (state) => state.sample?.group ?? state);
  return {
    total: planned.length,
    done: planned.length - left.length,
    more: all.filter(({ trial, tries }) => tries.length > 0 && !trial.isPlanned).length,
    leftMs: sum([...groups.values()].map((members) => sum(members.map(msOf)) * shareMadeOf(members))),
  };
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
