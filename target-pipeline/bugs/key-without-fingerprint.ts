/**
 * A key that arrives with a different body is a client's mistake, and the service must refuse it (IETF draft "The
 * Idempotency-Key HTTP Header Field", section 2.6; Stripe compares the parameters for that reason). With this bug, the
 * service sends its first response again, whatever the body is.
 */
import { moveInOneChange } from '../services/payment/paying.ts';
import type { Bug } from './bug.ts';

export const keyWithoutFingerprint: Bug = {
  name: 'key-without-fingerprint',
  description:
    'Only idempotency keys are compared: a request with a used key and a different amount counts as a repetition.',
  nemesis: 'duplicate:to=payment:mutate=true',
  workload: 'orders',
  caughtBy: 'exactly-once',
  apply: (components) => ({
    ...components,
    moveMoney: (registers, register, call, options) =>
      moveInOneChange(registers, register, { ...call, fingerprint: '' }, options),
  }),
};
