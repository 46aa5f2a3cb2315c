/**
 * The proposer ignores a value if only a minority of replicas reports it, although that value may have been chosen.
 * Lamport's rule is to continue from the newest value that any replica of the quorum accepted ("Paxos Made Simple",
 * 2001, P2c). Cassandra's lightweight transactions were not linearizable because they did not complete proposals in
 * progress (CASSANDRA-12126).
 */
import { compareBallots, settledValue } from '../store/index.ts';
import type { Bug } from './bug.ts';

export const forgetsUnfinishedAccepts: Bug = {
  name: 'forgets-unfinished-accepts',
  description:
    'If only one replica of a quorum has the newest value, a change starts from an older one, and the newest is lost.',
  // In a ring partition, each node reaches a majority of replicas, but hardly any two nodes reach the same one. So a
  // quorum often shares only one replica with the quorum of the last write.
  nemesis: 'partition:kind=ring',
  workload: 'registers',
  caughtBy: 'linearizable',
  apply: (components) => ({
    ...components,
    proposerRules: {
      ...components.proposerRules,
      current: (promised, quorum) =>
        settledValue(promised, quorum) ??
        promised.reduce((older, next) => (compareBallots(next.ballot, older.ballot) < 0 ? next : older)),
    },
  }),
};
