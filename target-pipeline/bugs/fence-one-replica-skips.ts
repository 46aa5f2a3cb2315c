import type { Bug } from './bug.ts';

const uncheckedReplica = 'replica-2';

export const fenceOneReplicaSkips: Bug = {
  name: 'fence-one-replica-skips',
  description: `One replica (${uncheckedReplica}) doesn't check fencing tokens, so it accepts writes from a deposed leader.`,
  nemesis: 'pause-leader',
  workload: 'orders',
  caughtBy: 'fencing',
  apply: (components, node) =>
    node === uncheckedReplica
      ? { ...components, acceptorRules: { ...components.acceptorRules, admits: () => true } }
      : components,
};
