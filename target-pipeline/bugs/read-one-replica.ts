/**
 * A read takes the first response, and the replica that sent it may have missed the last writes. etcd and Consul served
 * such reads by default ("Call me maybe: etcd and Consul", Jepsen 2014), and so did Elasticsearch and MongoDB's
 * secondaries.
 */
import type { Bug } from './bug.ts';

export const readOneReplica: Bug = {
  name: 'read-one-replica',
  description: 'A read returns the value of the first replica that responds, which may be out of date.',
  nemesis: 'latency:to=replica:jitterMs=400:durationMs=10000',
  workload: 'registers',
  caughtBy: 'linearizable',
  apply: (components) => ({
    ...components,
    proposerRules: { ...components.proposerRules, readable: (seen) => seen[0] },
  }),
};
