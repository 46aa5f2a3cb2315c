/**
 * The deciders of queues, stacks and bags: monitors if all values are distinct, and special searches if they repeat.
 */
import type { CollectionOrder } from '../../models/index.ts';
import { type Decider, exactly, invalidAt, valid } from './decider.ts';
import {
  canChooseRemovals,
  collectionMonitors,
  firstConflict,
  takeValues,
  withEveryUnknownRemoval,
} from './monitors/index.ts';
import { bisectConflict, decideBag, decideQueue, miscount } from './repeated/index.ts';
import { stackConflict } from './stack/conflict.ts';

/**
 * Removals with an unknown result are the difficult part, so the monitor runs several times:
 * - without them. If it finds a linearization, the history has one, because these removals need not have taken effect.
 * - with the values that they probably took. If it finds a linearization, the history has one.
 * - with a removal for every value that could need one. If it still finds a conflict, or if there are too few removals,
 *   the history has no linearization.
 *
 * For the histories in between, it tries other values for these removals.
 */
export const collectionMonitor = (order: CollectionOrder): Decider => ({
  name: 'collection monitor',
  decide(input) {
    const spans = input.distinctValues();
    if (spans === undefined) return 'pass';
    const { length } = input.partition.events;
    const conflictBefore = collectionMonitors[order];
    const without = firstConflict((end) => conflictBefore(spans, end), length);
    if (without === -1 || spans.unknownRemovals.length === 0) return exactly(without);
    const isLinearizable = (end: number): boolean => {
      const taken = takeValues(spans, order, end);
      return taken.conflict === -1 && conflictBefore(taken.spans, end) === -1;
    };
    if (isLinearizable(length)) return valid();
    const relaxed = withEveryUnknownRemoval(spans);
    const certain = firstConflict(
      (end) => earlier(conflictBefore(relaxed, end), takeValues(spans, order, end).conflict),
      length,
    );
    if (certain !== -1) return invalidAt(certain, isLinearizable(certain));
    return canChooseRemovals(spans, (chosen) => conflictBefore(chosen, length) === -1, input.context.budget)
      ? valid()
      : 'pass';
  },
});

/** The earlier of two positions, each of which is -1 if there is none. */
const earlier = (a: number, b: number): number => (a === -1 || b === -1 ? Math.max(a, b) : Math.min(a, b));

/** `judgePrefix` judges the events before a position, so a bisection finds the first conflict. */
const byPrefixes = (name: string, judgePrefix: typeof decideQueue): Decider => ({
  name,
  locatesItself: true,
  decide(input) {
    const calls = input.repeatedValues();
    if (calls === undefined) return 'pass';
    const { event, isFirst, steps } = bisectConflict(input.partition, (end) =>
      judgePrefix(calls, end, input.context.budget),
    );
    if (event === undefined) return 'pass';
    return event === -1 ? valid(steps) : invalidAt(event, isFirst, steps);
  },
});

export const queueSweep: Decider = byPrefixes('queue sweep', decideQueue);
export const bagSearch: Decider = byPrefixes('bag search', decideBag);

/** Counts are the quickest proof that a stack is wrong. */
export const valueCounts: Decider = {
  name: 'value counts',
  decide(input) {
    const calls = input.repeatedValues();
    const event = calls === undefined ? -1 : miscount(calls);
    return event === -1 ? 'pass' : invalidAt(event, false);
  },
};

export const stackHeuristics: Decider = {
  name: 'stack heuristics',
  decide(input) {
    const calls = input.repeatedValues();
    if (calls === undefined) return 'pass';
    const { conflict, steps } = stackConflict(calls, input.partition, input.context.budget);
    if (conflict === undefined) return 'pass';
    return conflict === -1 ? valid(steps) : invalidAt(conflict, false);
  },
};
