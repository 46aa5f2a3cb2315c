/** What a run does with a target that is ready. */
import { type PreparedRun, settle, type Use } from '../../runs/index.ts';
import { load } from './drive/index.ts';
import type { Share } from './parts/index.ts';

/** `share` is absent unless its customers are a command or journeys. */
export async function useOf(prepared: PreparedRun, share: Share | undefined): Promise<Use> {
  const { command, isExploration } = prepared.config;
  const { journeys } = prepared.workload;
  if (share && (command ?? isExploration)) return (await import('./trials.ts')).useOfTrials(prepared, share);
  if (share && journeys) {
    const { exerciseJourneys } = await import('./journeys.ts');
    return (run, deployment) => exerciseJourneys(run, deployment, journeys, share);
  }
  return async (run, deployment) => {
    await load(run, deployment);
    await settle(run, deployment);
  };
}
