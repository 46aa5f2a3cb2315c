import type { Catalogue } from '../../config/index.ts';
import type { Registry } from '../../run/index.ts';

/**
 * Leaves out nemeses that can't break the reference pipeline where all its nodes share this machine, or that need what
 * it doesn't have.
 */
export function withFittingNemeses(catalogue: Catalogue, { nemeses, targets: [reference] }: Registry): Catalogue {
  const fitting = nemeses.filter(
    ({ breaks, needsNodeFaults, requires }) =>
      (breaks === undefined || needsNodeFaults === true) &&
      (requires?.({}) ?? []).every((property) => reference !== undefined && Object.hasOwn(reference, property)),
  );
  return {
    ...catalogue,
    nemeses: catalogue.nemeses.filter(({ name }) => fitting.some((nemesis) => nemesis.name === name)),
  };
}
