import type { Bug } from './bug.ts';

export const leaseWallClock: Bug = {
  name: 'lease-wall-clock',
  description:
    'Leases are measured by the wall clock, so a leader whose clock is slow continues to lead after another node has taken over.',
  // The leader's clock almost stops. Meanwhile a partition cuts the leader off, and another node replaces it.
  nemesis:
    'clock-skew:targets=leaders:offsetMs=0:wallRate=0.02:durationMs=14000,partition:targets=leaders:durationMs=7000',
  workload: 'orders',
  settings: { time: '50' },
  caughtBy: 'fencing',
  apply: (components) => ({
    ...components,
    electionRules: { ...components.electionRules, leaseNowMs: (clock) => clock.wallMs() },
  }),
};
