/**
 * The keys are known only to the process that received them. Another node doesn't know them, and neither does the same
 * node after a restart. At Airbnb, reading keys from a slightly outdated database replica was enough to cause double
 * payments (Chew, "Avoiding Double Payments in a Distributed Payments System", 2019).
 */
import { claim, type IdempotencyRecord } from '../resilience/index.ts';
import {
  carryOut,
  emptyAccount,
  type PaymentAccount,
  type PaymentAnswer,
  type PaymentDecision,
} from '../services/payment/account.ts';
import type { MoveMoney } from '../services/payment/paying.ts';
import type { Bug } from './bug.ts';

function keysInMemory(): MoveMoney {
  const keys: IdempotencyRecord<PaymentAnswer>[] = [];
  return async (registers, register, call, options) => {
    const claimed = claim(keys, call.key, call.fingerprint);
    if (claimed === 'mismatch') return { kind: 'done', result: { kind: 'mismatch' } };
    if (claimed !== 'new') return { kind: 'done', result: { kind: 'duplicate', answer: claimed.result } };
    const moved = await registers.change<PaymentDecision>(
      register,
      (value) => {
        const decision = carryOut((value as PaymentAccount | null) ?? emptyAccount, call);
        return decision.kind === 'apply'
          ? { kind: 'set', value: decision.account, result: decision }
          : { kind: 'keep', result: decision };
      },
      options,
    );
    if (moved.kind === 'done' && moved.result.kind === 'apply')
      keys.push({ key: call.key, fingerprint: call.fingerprint, result: moved.result.answer });
    return moved;
  };
}

export const dedupeInMemory: Bug = {
  name: 'dedupe-in-memory',
  description:
    'A payment node keeps idempotency keys in memory only: after a restart, or on the other node, a retry moves the money again.',
  nemesis: 'lost-response:to=payment,restart:targets=payment:downMs=300',
  workload: 'orders',
  caughtBy: 'exactly-once',
  apply: (components) => ({ ...components, moveMoney: keysInMemory() }),
};
