/**
 * Which trials a budget still has time for. The checks after the trials must fit in as well, apart from their wait for
 * one horizon. An exploration has a second horizon for what takes longer than expected; then the command ends the run.
 */
import { maxOf, minOf } from '../../../core/util/extremes.ts';
import { mayBeRepaired, suspectsIn, timersMsIn } from './absences.ts';
import { standingIn } from './endings.ts';
import { cutTimersIn } from './late-changes.ts';
import { horizonMsIn, isUnderLoad, type Log, watchMsIn } from './log.ts';
import type { TrialState } from './trials.ts';

export interface Times {
  readonly budgetMs?: number | undefined;
  /** So long after the last loss, the stores are read once more. */
  readonly lastLookMs?: number;
  /** What this trial must wait for before it begins. */
  waitMsOf?(state: TrialState): number;
}

/** A trial that the verdict doesn't need must not cost it the checks which it does need. */
const marginOfSpare = 2;

export const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);
export const failureOf = ({ trial }: TrialState): string | undefined => trial.failures[0]?.failure;

export function timeIn(
  lane: Log,
  trials: readonly TrialState[],
  { budgetMs, lastLookMs = 0, waitMsOf }: Times,
): (state: TrialState) => boolean {
  const nowMs = lane.at(-1)?.atMs ?? 0;
  if (budgetMs === undefined) return ({ untilMs = nowMs }) => nowMs <= untilMs;
  const closingMs = closingMsOf(lane, trials, lastLookMs);
  const longestMs = new Map(
    [...Map.groupBy(trials, failureOf)].map(([failure, same]) => [
      failure,
      maxOf(same.map(({ trial }) => trial.ms ?? 0)),
    ]),
  );
  const graceMs = isUnderLoad(lane) ? 0 : horizonMsIn(lane);
  return (state) => {
    const ownMs = Math.max(state.expectedMs ?? 0, longestMs.get(failureOf(state)) ?? 0);
    const neededMs = (waitMsOf?.(state) ?? 0) + ownMs + closingMs;
    const { isRequired, isOfChange } = state.trial;
    if (nowMs > (state.untilMs ?? nowMs)) return false;
    return nowMs + (isRequired || isOfChange ? Math.max(0, neededMs - graceMs) : marginOfSpare * neededMs) <= budgetMs;
  };
}

/** The trials whose timers were cut are made again, each journey runs once more, and a loss gets its wait. */
function closingMsOf(lane: Log, trials: readonly TrialState[], lastLookMs: number): number {
  const cut = new Set(cutTimersIn(lane).map(({ trial }) => trial));
  const timed = trials.filter(({ expectedMs }) => expectedMs !== undefined);
  const journeys = [...Map.groupBy(timed, ({ trial }) => trial.journey).values()];
  return sum([
    ...trials.flatMap(({ trial }) => (cut.has(trial.name) ? (trial.ms ?? 0) : [])),
    ...journeys.map((same) => minOf(same.map(({ expectedMs = 0 }) => expectedMs))),
    watchMsIn(lane) - horizonMsIn(lane),
    suspectsIn(lane).some(({ isSpeculative }) => !isSpeculative) ? timersMsIn(lane) : 0,
    standingIn(lane).some(mayBeRepaired) ? Math.max(0, lastLookMs - horizonMsIn(lane)) : 0,
  ]);
}
