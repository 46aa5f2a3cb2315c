import { seamName } from '../../../../plan/index.ts';
import { visitUnderFailures } from '../inject.ts';
import type { AttemptKind } from './kind.ts';

/** Enough to move a duration in whole seconds, and less than usual time-outs. */
const holdMs = 1100;

/** A control: nothing fails, but one request is slow. */
export const slow: AttemptKind = {
  isFor: ({ slowAt }) => slowAt !== undefined,
  async visit({ instance }, { learned, slowAt }) {
    const { plane, clock, signal, settler } = instance.system;
    const remove = plane.addRule({
      id: 'slow control',
      decide(request) {
        const seam = instance.seams.seamOf(request);
        if (seam === undefined || slowAt === undefined || seamName(seam) !== seamName(slowAt)) return undefined;
        return { label: 'slowed', does: 'hold', until: clock.sleep(holdMs, signal).catch(() => undefined) };
      },
    });
    try {
      const visited = await visitUnderFailures(instance, learned, [], false);
      // The request may be a worker's, and come after the customer's last answer.
      await settler.activity.untilQuiet(settler.horizonMs, signal);
      return visited;
    } finally {
      remove();
    }
  },
};
