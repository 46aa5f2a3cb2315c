import type { Catalogue } from '../../config/index.ts';
import type { Registry } from '../../runs/index.ts';
import { portsByName } from '../../system/index.ts';

/**
 * Leaves out nemeses that can't break the reference pipeline where all its nodes share this machine, or that need what
 * it doesn't have.
 */
export function withFittingNemeses(
  catalogue: Catalogue,
  { nemeses, protocols, targets: [reference] }: Registry,
): Catalogue {
  const ports = Object.values(reference?.ports ?? {}).flatMap((ofRole) => Object.values(portsByName(ofRole)));
  // The pipeline's own services speak HTTP, and declare no ports.
  const spoken = new Set(['http1', ...ports.map(({ protocol }) => protocol)]);
  const allowed = new Set(protocols.filter(({ name }) => spoken.has(name)).flatMap(({ actions }) => actions));
  const fitting = nemeses.filter(
    ({ breaks, needsNodeFaults, needsOneOf, requires, isOnlyPlanned }) =>
      !isOnlyPlanned &&
      (needsOneOf?.some((action) => allowed.has(action)) ?? true) &&
      (breaks === undefined || needsNodeFaults === true) &&
      (requires?.({}) ?? []).every((property) => reference !== undefined && Object.hasOwn(reference, property)),
  );
  return {
    ...catalogue,
    nemeses: catalogue.nemeses.filter(({ name }) => fitting.some((nemesis) => nemesis.name === name)),
  };
}
