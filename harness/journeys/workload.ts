/** Journeys as a workload. Its rate and its clients count journeys; its deadline is that of one attempt of a step. */
import { workloadFrom } from '../workloads/define.ts';
import type { Workload } from '../workloads/index.ts';
import type { JourneyOutline } from './messages.ts';

/** The workload that mixes all journeys of a run's files. */
export const allJourneys = 'journeys';

export function workloadOf(name: string, description: string, journeys: readonly JourneyOutline[]): Workload {
  const workload = workloadFrom({
    name,
    description,
    operations: Object.fromEntries(journeys.map((journey) => [journey.name, {}])),
    next: ({ random }) => ({ f: journeys[random.int(0, journeys.length - 1)]?.name ?? name }),
    checkers: ['journeys'],
    rate: 10,
    clients: 100,
  });
  return { ...workload, journeys };
}
