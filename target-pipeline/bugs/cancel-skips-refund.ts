/**
 * When an order is cancelled, the leader decides from its status whether to refund. The status doesn't show a capture
 * that is still in progress. Payment services have the status `processing` because of this race between "cancel" and
 * "charge" (Stripe, "How PaymentIntents and SetupIntents work").
 */
import { wasConfirmed } from '../saga/index.ts';
import type { Bug } from './bug.ts';

export const cancelSkipsRefund: Bug = {
  name: 'cancel-skips-refund',
  description:
    'A cancelled order is refunded only if it was confirmed, although its payment may be captured before the confirmation.',
  nemesis: 'latency:from=order:to=payment:responseMs=700:durationMs=10000',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => ({
    ...components,
    sagaRules: { ...components.sagaRules, owesRefund: wasConfirmed },
  }),
};
