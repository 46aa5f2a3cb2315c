import type { Bug } from './bug.ts';

export const leaseTokenReused: Bug = {
  name: 'lease-token-reused',
  description:
    'Each node counts its own fencing tokens, starting at one, so a new leader gets a token that another leader has used.',
  nemesis: 'kill:targets=leaders',
  workload: 'orders',
  caughtBy: 'fencing',
  apply: (components) => {
    let lastToken = 0;
    return {
      ...components,
      electionRules: {
        ...components.electionRules,
        nextToken: () => {
          lastToken += 1;
          return lastToken;
        },
      },
    };
  },
};
