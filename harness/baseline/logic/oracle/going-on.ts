/**
 * A script may be several tests, and go on with the next after a request has failed. But a later step that shares an id
 * with the failed one belongs to the same test: `POST /ship/17` must not ship after `POST /pay/17` has failed.
 */
import { harms } from '../../../../core/evidence/exploration.ts';
import type { ToldStep } from '../../../load/index.ts';
import { type Effect, minus, withoutPolls } from '../model/index.ts';
import type { Baseline } from './compare.ts';
import { harmOf } from './summary.ts';

/** Its row was there before the customer, so the id has left no trace in it. */
const movesTotal = ({ is, cells }: Effect): boolean =>
  is === 'changed' && [...cells.values()].every((value) => /^[+-]/.test(value));

/** Takes `mayEndTest` from each step that a later one builds on. */
export function withTiedSteps(given: readonly ToldStep[], { steps: usual, states }: Baseline): readonly ToldStep[] {
  const steps = withoutPolls(given);
  const effectsAt = (at: number): readonly Effect[] => minus(states[at + 1] ?? [], states[at] ?? []);
  const idsAt = (at: number): readonly string[] => [
    // A request that was lost may not have been read to its end.
    ...[steps[at], usual[at]].flatMap((step) => step?.gist?.ids ?? []),
    // An API key is the same in every run, and names no customer.
    ...(steps[at]?.gist?.logins ?? []).filter((login) => !usual[at]?.gist?.logins?.includes(login)),
  ];
  const buildsOn = (later: number, failed: number): boolean => {
    if (effectsAt(later).length === 0 || !idsAt(later).some((id) => idsAt(failed).includes(id))) return false;
    // All tests of a script get the same $SEAMPROOF_ID. It ties no total to a plain record.
    return (
      !effectsAt(later).every(movesTotal) ||
      effectsAt(failed).some((one) => one.is !== 'added' || harms[harmOf(one)] !== 'record')
    );
  };
  return steps.map((step, at) => {
    const { mayEndTest, ...tied } = step;
    return mayEndTest && steps.some((_, later) => later > at && buildsOn(later, at)) ? tied : step;
  });
}
