/** `--since`: what a change of the code has touched is tried first. */
import type { Exploration } from '../../core/evidence/exploration.ts';
import type { PlannedTrial } from './plan.ts';
import { type SeenSeam, seamName } from './seams.ts';

export type Earlier = Pick<Exploration, 'journeys' | 'trials' | 'change'>;

/**
 * The trials that the earlier exploration didn't make, whose request has another text now, or that had an ending there.
 * One that its neighbours stood for counts as made, or every second exploration would sample nothing.
 */
export function changedSince(
  { journeys, trials }: Earlier,
  seamsOf: (journey: string) => readonly SeenSeam[],
): (trial: PlannedTrial) => boolean {
  const held = new Set(
    trials.flatMap(({ name, status, leftOutBy, endings }) =>
      (status === 'made' || leftOutBy === 'sample') && endings.length === 0 ? name : [],
    ),
  );
  const shapes = new Map(
    journeys.flatMap(({ name, seams }) => seams.map((seam) => [`${name} ${seamName(seam)}`, seam.shape])),
  );
  return ({ name, journey, failures }) => {
    const isRewritten = failures.some(({ seam }) => {
      const was = shapes.get(`${journey} ${seamName(seam)}`);
      return was !== undefined && was !== seamsOf(journey).find((one) => seamName(one) === seamName(seam))?.view?.shape;
    });
    return isRewritten || !held.has(name);
  };
}
