/** The customer leaves: one request is never sent, and neither is any later one. Nothing else fails. */
import { clients } from '../../../../../nemesis/index.ts';
import { type PlannedFailure, seamName } from '../../../../plan/index.ts';
import type { AttemptKind } from './kind.ts';

export const leave: AttemptKind = {
  isFor: ({ trial }) => trial?.planned[0]?.kind.failure.name === 'leave',
  async visit({ instance }, { learned, trial }) {
    const [{ seam }] = (trial?.planned ?? []) as [PlannedFailure];
    let hasLeft = false;
    instance.seams.begin();
    const remove = instance.system.plane.addRule({
      id: 'leave',
      decide(request) {
        const seen = instance.seams.seamOf(request);
        if (seen?.from !== clients) return undefined;
        hasLeft ||= seamName(seen) === seamName(seam);
        return hasLeft ? { label: 'request-dropped', does: 'refuse' } : undefined;
      },
    });
    const visit = await instance.visit(learned.name, { retries: false }).finally(remove);
    return { visit: { ...visit, mayRetry: false }, ...(!hasLeft && { missed: `${seam.request} did not come` }) };
  },
};
