/** What `harness test` does with a target that is ready. */
import { type Deployment, type Run, settle } from '../run/index.ts';
import { load } from './drive/index.ts';

export async function underLoad(run: Run, deployment: Deployment): Promise<void> {
  const { journeys } = run.workload;
  if (journeys !== undefined) return (await import('./journeys.ts')).exerciseJourneys(run, deployment, journeys);
  await load(run, deployment);
  await settle(run, deployment);
}
