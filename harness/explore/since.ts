/** `--since`: what a change of the code has touched is tried first. */
import type { Exploration } from '../../core/evidence/exploration.ts';
import type { PlannedTrial } from './plan.ts';
import { type SeenSeam, seamName } from './seams.ts';

export type Earlier = Pick<Exploration, 'journeys' | 'trials'>;

/**
 * The trials that the earlier exploration didn't have, whose request has another text now, or that had an ending there.
 */
export function changedSince(
  { journeys, trials }: Earlier,
  seamsOf: (journey: string) => readonly SeenSeam[],
): (trial: PlannedTrial) => boolean {
  const known = new Map(trials.map((trial) => [trial.name, trial]));
  const shapes = new Map(
    journeys.flatMap(({ name, seams }) => seams.map((seam) => [`${name} ${seamName(seam)}`, seam.shape])),
  );
  return ({ name, journey, failures }) => {
    const isRewritten = failures.some(({ seam }) => {
      const was = shapes.get(`${journey} ${seamName(seam)}`);
      return was !== undefined && was !== seamsOf(journey).find((one) => seamName(one) === seamName(seam))?.view?.shape;
    });
    return isRewritten || known.get(name)?.endings.length !== 0;
  };
}
