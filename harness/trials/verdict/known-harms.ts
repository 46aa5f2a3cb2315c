/**
 * Under load, a known harm may come at a trial that the known file doesn't name. That is a further bug only if this
 * trial causes it. But its attempt may have been hurried, or have met the late work of another. So it is repeated, also
 * if another trial has confirmed the harm.
 */
import type { Ending, Trial } from '../../../core/evidence/exploration.ts';
import { type Standing, standingIn } from './endings.ts';
import { attemptIn, type Check, entriesOf, isUnderLoad, type Log } from './log.ts';

/** Such an ending doesn't fail the run. */
export type IsKnown = (ending: Ending, trial: string) => boolean;

/** The attempts that were repeated for this reason. A repetition that has missed its fault shows nothing. */
function repeatedAtTrialIn(lane: Log): readonly (Standing & { readonly hasRecurred: boolean })[] {
  const checks = entriesOf(lane, 'checked').flatMap(({ check, again }) =>
    check.is === 'confirmation' && check.isOfTrial && again !== undefined ? { first: check.of.attempt, again } : [],
  );
  const standing = checks.length === 0 ? [] : standingIn(lane);
  return checks.flatMap(({ first, again }) => {
    const [one, second] = [first, again].map((number) => standing.find(({ attempt }) => attempt === number));
    return one === undefined ? [] : { ...one, hasRecurred: one.ending.id === second?.ending.id };
  });
}

/** By trial: the ids of the endings that it has had, but not in its repetition. */
export function byChanceIn(lane: Log): (trial: string) => readonly string[] {
  const once = repeatedAtTrialIn(lane).filter(({ hasRecurred }) => !hasRecurred);
  return (name) => once.flatMap(({ trial, ending }) => (trial === name ? ending.id : []));
}

/** It may also be a further bug that strikes only at times, so the user must hear of it. */
export function noticesOnChance(lanes: readonly Log[], trials: readonly Trial[]): readonly string[] {
  const once = lanes.flatMap(repeatedAtTrialIn).filter(({ hasRecurred }) => !hasRecurred);
  // In another lane, it may have recurred.
  return once.flatMap(({ trial, ending: { id } }) =>
    trials.some(({ name, byChance }) => name === trial && byChance?.includes(id))
      ? `${trial} had the known finding ${id} once, but not in its repeat, so it doesn't count as new`
      : [],
  );
}

/** What a trial has had only by chance is known wherever it comes. */
export function knowingChance(lane: Log, isKnown: IsKnown): IsKnown {
  const byChanceAt = byChanceIn(lane);
  return (ending, trial) =>
    isKnown(byChanceAt(trial).includes(ending.id) ? { ...ending, isConfirmed: false } : ending, trial);
}

export function toConfirmAtTrial(lane: Log, isKnown: IsKnown | undefined): Check | undefined {
  if (isKnown === undefined || !isUnderLoad(lane)) return undefined;
  const repeated = repeatedAtTrialIn(lane);
  const asked = entriesOf(lane, 'checked').flatMap(({ check }) => ('isOfTrial' in check ? check.of.trial : []));
  const first = standingIn(lane).find(
    ({ ending, trial }) =>
      ending.ruling?.is !== 'accepted' &&
      // The harm of a crowd has had a repeat of that crowd.
      ending.customers === undefined &&
      !asked.includes(trial) &&
      // One further trial that causes it fails the run.
      !repeated.some((one) => one.hasRecurred && one.ending.id === ending.id) &&
      !isKnown({ ...ending, isConfirmed: true }, trial) &&
      isKnown({ ...ending, isConfirmed: false }, trial),
  );
  return first && { is: 'confirmation', of: attemptIn(first), isOfTrial: true };
}
