/**
 * The payment node moves the money first and stores the idempotency key afterwards. A retry that arrives in between
 * moves the money again. Key and effect belong in one transaction (Leach, "Implementing Stripe-like Idempotency Keys in
 * Postgres", 2017).
 */
import type { IdempotencyRecord } from '../resilience/index.ts';
import { claim } from '../resilience/index.ts';
import {
  carryOut,
  emptyAccount,
  type PaymentAccount,
  type PaymentAnswer,
  type PaymentDecision,
} from '../services/payment/account.ts';
import type { MoveMoney } from '../services/payment/paying.ts';
import type { Bug } from './bug.ts';

type Keys = readonly IdempotencyRecord<PaymentAnswer>[];

const effectThenKey: MoveMoney = async (registers, register, call, options) => {
  const keyRegister = `keys-of-${register}`;
  const read = await registers.read(keyRegister, options);
  if (read.kind !== 'done') return read;
  const claimed = claim((read.result ?? []) as Keys, call.key, call.fingerprint);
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
  if (moved.kind !== 'done' || moved.result.kind !== 'apply') return moved;
  const record = { key: call.key, fingerprint: call.fingerprint, result: moved.result.answer };
  await registers.change(
    keyRegister,
    (keys) => ({ kind: 'set', value: [...((keys ?? []) as Keys), record], result: true }),
    options,
  );
  return moved;
};

export const dedupeAfterEffect: Bug = {
  name: 'dedupe-after-effect',
  description:
    'Money is moved first and its idempotency key stored afterwards, so a retry that arrives in between moves the money again.',
  // The latency makes the caller retry while its first attempt has already moved the money but not yet stored the key.
  nemesis: 'latency:from=payment:to=replica:requestMs=250:durationMs=10000',
  workload: 'orders',
  caughtBy: 'exactly-once',
  apply: (components) => ({ ...components, moveMoney: effectThenKey }),
};
