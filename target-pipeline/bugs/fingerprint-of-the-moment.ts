/**
 * The fingerprint of a request includes something that changes with every attempt: a time, a trace id, the order of
 * JSON properties. So the service takes a retry for a different request and refuses it. This is why RFC 8785 defines a
 * canonical form of JSON, and why a caller must know which properties belong to the fingerprint.
 */
import { moveInOneChange } from '../services/payment/paying.ts';
import type { Bug } from './bug.ts';

export const fingerprintOfTheMoment: Bug = {
  name: 'fingerprint-of-the-moment',
  description:
    'The fingerprint of a payment request includes its time of arrival, so every retry is refused as a different request.',
  nemesis: 'lost-response:to=payment',
  workload: 'orders',
  caughtBy: 'saga',
  apply: (components) => ({
    ...components,
    moveMoney: (registers, register, call, options) =>
      moveInOneChange(registers, register, { ...call, fingerprint: `${call.fingerprint}@${call.hlc}` }, options),
  }),
};
