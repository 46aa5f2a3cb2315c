/**
 * The node takes a register for empty because it has never written it. That saves the prepare of every new order and
 * payment. But the register may have been written by another node, or by this one before a restart.
 */
import type { Bug } from './bug.ts';

export const skipsFirstPrepare: Bug = {
  name: 'skips-first-prepare',
  description:
    "A node's first write to a register skips the prepare and starts from an empty value, so it replaces what was there.",
  // Replicas refuse most of these writes. Those of a new leader pass, because its token makes the ballot newer.
  nemesis: 'pause-leader',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => {
    const { withoutPrepare } = components.proposerRules;
    return {
      ...components,
      proposerRules: {
        ...components.proposerRules,
        withoutPrepare: (attempt) =>
          attempt.number === 0 && attempt.lastWrite === undefined
            ? { ballot: attempt.newBallot, envelope: null }
            : withoutPrepare(attempt),
      },
    };
  },
};
