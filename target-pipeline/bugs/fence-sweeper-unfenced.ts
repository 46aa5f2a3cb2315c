import type { Admission, Bug } from './bug.ts';

/**
 * Statuses of a finished order. A leader stores them when the order's saga ends, and again after its event was
 * published.
 */
const finalStatuses: ReadonlySet<unknown> = new Set(['CONFIRMED', 'REJECTED', 'CANCELLED']);

function storesFinishedOrder({ key, envelope }: Admission): boolean {
  const { status } = (envelope?.value ?? {}) as { readonly status?: unknown };
  return key.startsWith('order/') && finalStatuses.has(status);
}

export const fenceSweeperUnfenced: Bug = {
  name: 'fence-sweeper-unfenced',
  description:
    'Replicas check every write except those that store a finished order, so a deposed leader can still make these.',
  nemesis: 'pause-leader:heldKeys=12',
  workload: 'orders',
  settings: { time: '50' },
  caughtBy: 'fencing',
  apply: (components) => {
    const { admits, accepts } = components.acceptorRules;
    return {
      ...components,
      acceptorRules: {
        ...components.acceptorRules,
        admits: (token, highest, request) => storesFinishedOrder(request) || admits(token, highest, request),
        accepts: (ballot, promised, accepted, request) =>
          storesFinishedOrder(request) || accepts(ballot, promised, accepted, request),
      },
    };
  },
};
