/** Journeys as a workload. Its rate and its clients count journeys; its deadline is that of one attempt of a step. */
import { createRandom, type OperationTemplate, type Random, unfold } from '../generator/index.ts';
import { type Workload, withLoad } from '../kinds/workload.ts';
import type { JourneyOutline } from './messages.ts';

/** The workload that mixes all journeys of a run's files. */
export const allJourneys = 'journeys';

export function workloadOf(name: string, description: string, journeys: readonly JourneyOutline[]): Workload {
  return { ...mixOf(name, description, journeys), journeys };
}

/** Each operation is one of these journeys, drawn at random. */
export function mixOf(name: string, description: string, journeys: readonly { readonly name: string }[]): Workload {
  const draw = (before: Random): { template: OperationTemplate; next: Random } => {
    const next = before.clone();
    return { template: { f: next.pick(journeys).name, value: null }, next };
  };
  return withLoad({
    name,
    description,
    checkers: ['journeys'],
    defaults: { ratePerSecond: 10, concurrency: 100, opDeadlineMs: 5000 },
    functions: Object.fromEntries(journeys.map((journey) => [journey.name, { result: () => null }])),
    operations: (seed) =>
      unfold({ state: createRandom(seed, `workload/${name}/operations`), draw, learn: (state) => state }),
  });
}
