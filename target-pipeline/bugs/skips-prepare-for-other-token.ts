/**
 * Payment and inventory nodes write for every leader. With this bug they continue their last write under any token. So
 * a successor's write keeps the ballot of the deposed leader, and a deposed leader's write can get a newer ballot than
 * the successor's.
 */
import type { Bug } from './bug.ts';

export const skipsPrepareForOtherToken: Bug = {
  name: 'skips-prepare-for-other-token',
  description:
    "A write skips the prepare although the fencing token has changed, so it is stored under another leader's ballot.",
  nemesis: 'pause-leader',
  workload: 'orders',
  caughtBy: 'fencing',
  apply: (components) => {
    const { withoutPrepare } = components.proposerRules;
    return {
      ...components,
      proposerRules: {
        ...components.proposerRules,
        withoutPrepare: ({ fence, lastWrite, ...attempt }) =>
          withoutPrepare({
            ...attempt,
            lastWrite,
            fence:
              fence === undefined ? undefined : { ...fence, token: lastWrite?.tokens.get(fence.scope) ?? fence.token },
          }),
      },
    };
  },
};
