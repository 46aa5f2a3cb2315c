/**
 * After an accept that was refused or not acknowledged, the node sends it again under a newer ballot. It has no promise
 * for that ballot, and has not asked what other nodes wrote meanwhile (Lamport, "Paxos Made Simple", 2001, P2c).
 */
import type { Bug } from './bug.ts';

export const skipsPrepareOnRetry: Bug = {
  name: 'skips-prepare-on-retry',
  description:
    "A retry skips the prepare and starts from the node's own last write, so it undoes the writes of other nodes.",
  nemesis: 'latency:to=replica:jitterMs=40:durationMs=20000',
  workload: 'registers',
  caughtBy: 'linearizable',
  apply: (components) => {
    const { withoutPrepare } = components.proposerRules;
    return {
      ...components,
      proposerRules: {
        ...components.proposerRules,
        withoutPrepare: (attempt) =>
          attempt.number > 0 && attempt.lastWrite !== undefined
            ? { ballot: attempt.newBallot, envelope: attempt.lastWrite.envelope }
            : withoutPrepare(attempt),
      },
    };
  },
};
