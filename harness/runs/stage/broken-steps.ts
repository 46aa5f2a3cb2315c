/** Steps of a journey that fail although no fault is active. */
import type { StepOutcome } from '../../../core/evidence/steps.ts';
import type { Run } from '../run.ts';
import type { Clock } from './settle.ts';

/** More connections than most pools keep idle. */
const brokenMax = 30;

/**
 * Attaching has reset the connections between nodes, and a pool may notice that only by failing a request with each.
 * `isWhole`: no broken connection can be left.
 */
export async function pastBrokenPools<Made extends { readonly steps: readonly StepOutcome[] }>(
  { config, clock, signal }: Pick<Run, 'config' | 'signal'> & { readonly clock: Clock },
  perform: (isWhole: boolean) => Promise<Made>,
): Promise<Made> {
  for (let left = config.attach === undefined ? 0 : brokenMax; ; left -= 1) {
    const made = await perform(left === 0);
    if (left === 0 || made.steps.every(({ outcome }) => outcome !== 'no answer')) return made;
    await clock.sleep(100, signal);
  }
}

/** A journey may expect a refusal, but not that a route for writes is missing. Its check would hold for that reason. */
export const hasNoRoute = ({ name, status }: StepOutcome): boolean =>
  status === 405 || (status === 404 && /^POST (?!.*:id)/.test(name));

export const isBrokenStep = (step: StepOutcome): boolean => step.outcome === 'no answer' || hasNoRoute(step);
