/** Marks the trials that a suite or a gate can do without. `selection.ts` says what follows from that. */

import { withoutDecline } from '../../checkers/effects/index.ts';
import type { Seam } from '../../core/evidence/exploration.ts';
import type { PlannedTrial } from './plan.ts';
import { type SeenSeam, seamName } from './seams.ts';

/** What these do depends on the whole journey. */
const ofJourney = ['lag', 'leave'];

/** `undefined`: it is none of the seams of that journey, as in a `t.race`. */
export type SeamFinder = (journey: string, seam: Seam) => SeenSeam | undefined;

export function seamFinder(journeys: readonly { name: string; seams: readonly SeenSeam[] }[]): SeamFinder {
  const all = new Map(journeys.flatMap(({ name, seams }) => seams.map((one) => [`${name} ${seamName(one)}`, one])));
  return (journey, seam) => all.get(`${journey} ${seamName(seam)}`);
}

function seamsOf({ journey, failures, schedule }: PlannedTrial, find: SeamFinder): readonly (SeenSeam | undefined)[] {
  const { repeated, second, after } = schedule?.race ?? {};
  return [...failures.map(({ seam }) => seam), repeated, second?.step, after].flatMap((seam) =>
    seam === undefined ? [] : [find(journey, seam)],
  );
}

interface Sharing {
  /** It is made, unless another stands for it. */
  isChosen(trial: PlannedTrial): boolean;
  /** The user has named it. */
  isAskedFor(journey: string): boolean;
}

/** Of the trials that different tests have at one place, the first stands for the others. */
export function sharing(trials: readonly PlannedTrial[], find: SeamFinder, sharing: Sharing): readonly PlannedTrial[] {
  const firsts = new Map<string, string>();
  return trials.map((trial) => {
    const { journey, failures, schedule, tier } = trial;
    const kinds = failures.map(({ failure }) => failure);
    const places = seamsOf(trial, find).map((seam) => seam?.place);
    if (
      tier !== 'reduced' ||
      places.includes(undefined) ||
      ofJourney.includes(kinds[0] ?? '') ||
      !sharing.isChosen(trial)
    )
      return trial;
    const { second, isOfJobs } = schedule?.race ?? {};
    const key = JSON.stringify([
      kinds,
      places,
      schedule?.order,
      second?.by,
      isOfJobs,
      journey === withoutDecline(journey),
    ]);
    const like = firsts.get(key) ?? journey;
    firsts.set(key, like);
    return like === journey || sharing.isAskedFor(journey) ? trial : { ...trial, tier: 'shared' };
  });
}

/**
 * What the change touches comes first. The other trials follow as far as there is time, because error handling is on
 * no stack of a run without faults.
 */
export function gating(trials: readonly PlannedTrial[], find: SeamFinder): readonly PlannedTrial[] {
  const orderOf = (trial: PlannedTrial): number => {
    // No stack of a customer shows whether the change touches a periodic job.
    if (trial.job !== undefined) return 2;
    const changes = seamsOf(trial, find).map((seam) => (seam === undefined ? 'touched' : seam.change));
    const isOfOwnRace = trial.schedule !== undefined && trial.schedule.race.repeated === undefined;
    return isOfOwnRace || changes.includes('touched') ? 0 : changes.includes('likely') ? 1 : 2;
  };
  const marked = (trial: PlannedTrial): PlannedTrial => {
    if (orderOf(trial) === 0) return { ...trial, isOfChange: true };
    return trial.tier === 'reduced' ? { ...trial, tier: 'untouched' } : trial;
  };
  return trials.toSorted((a, b) => orderOf(a) - orderOf(b)).map(marked);
}
