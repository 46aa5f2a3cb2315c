/**
 * The key identifies the caller as well as the step. When a new leader finishes a saga of the previous one, it repeats
 * a step under a new key. Keys must be made and stored when the step is planned (Leach 2017). On Christmas Day 2021
 * Santander in the United Kingdom made some 75,000 scheduled payments a second time.
 */
import type { Bug } from './bug.ts';

export const keyPerLeader: Bug = {
  name: 'key-per-leader',
  description:
    'Idempotency keys contain the fencing token, so a new leader repeats payments that the previous leader had made.',
  // Responses are slow, so a leader is often killed between a capture and its response.
  nemesis: 'latency:from=order:to=payment:responseMs=800:durationMs=15000,kill:targets=leaders',
  workload: 'orders',
  caughtBy: 'exactly-once',
  apply: (components) => ({ ...components, keyOfAttempt: ({ planned, token }) => `${planned}@${token}` }),
};
