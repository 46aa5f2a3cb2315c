/**
 * The node forgets keys while the caller may still retry. Every deduplication window has this limit: Amazon SQS FIFO
 * queues treat a message that is sent again after five minutes as a new one. Segment chose a window of four weeks for
 * this reason ("Delivering Billions of Messages Exactly Once", 2017).
 */
import { parseStamp } from '../events/hybrid-logical-clock.ts';
import { claim } from '../resilience/index.ts';
import {
  carryOut,
  emptyAccount,
  type PaymentAccount,
  type PaymentCall,
  type PaymentDecision,
} from '../services/payment/account.ts';
import type { MoveMoney } from '../services/payment/paying.ts';
import type { Bug } from './bug.ts';

const ttlMs = 500;

function decide(account: PaymentAccount, call: PaymentCall): PaymentDecision {
  const expiredBeforeMs = parseStamp(call.hlc).wallMs - ttlMs;
  const unexpired = account.answers.filter(({ result }) => parseStamp(result.hlc).wallMs >= expiredBeforeMs);
  const claimed = claim(unexpired, call.key, call.fingerprint);
  if (claimed === 'new') return carryOut(account, call);
  return claimed === 'mismatch' ? { kind: 'mismatch' } : { kind: 'duplicate', answer: claimed.result };
}

const keysExpire: MoveMoney = (registers, register, call, options) =>
  registers.change<PaymentDecision>(
    register,
    (value) => {
      const decision = decide((value as PaymentAccount | null) ?? emptyAccount, call);
      return decision.kind === 'apply'
        ? { kind: 'set', value: decision.account, result: decision }
        : { kind: 'keep', result: decision };
    },
    options,
  );

export const dedupeShortTtl: Bug = {
  name: 'dedupe-short-ttl',
  description: `Idempotency keys are forgotten after ${ttlMs} ms, before the last retry arrives.`,
  // Responses take longer than the caller waits for an attempt. When it retries, the key has been forgotten.
  nemesis: 'latency:from=order:to=payment:responseMs=1500',
  workload: 'orders',
  caughtBy: 'exactly-once',
  apply: (components) => ({ ...components, moveMoney: keysExpire }),
};
