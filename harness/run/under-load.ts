/** What `harness test` does with a target that is ready. */
import type { Deployment } from './deploy/index.ts';
import { load } from './load/index.ts';
import type { Run } from './run.ts';
import { settle } from './settle/index.ts';

export async function underLoad(run: Run, deployment: Deployment): Promise<void> {
  const { journeys } = run.workload;
  if (journeys !== undefined) return (await import('./journeys/index.ts')).exerciseJourneys(run, deployment, journeys);
  await load(run, deployment);
  await settle(run, deployment);
}
