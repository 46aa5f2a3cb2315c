/** Moves money in the register of an order. Seeded bugs replace this function. */
import type { ChangeOptions, ChangeOutcome, Registers } from '../../store/index.ts';
import { decidePayment, emptyAccount, type PaymentAccount, type PaymentCall, type PaymentDecision } from './account.ts';

export type MoveMoney = (
  registers: Registers,
  register: string,
  call: PaymentCall,
  options: ChangeOptions,
) => Promise<ChangeOutcome<PaymentDecision>>;

/** Writes the idempotency key and the effect in one change, so that neither can exist without the other. */
export const moveInOneChange: MoveMoney = (registers, register, call, options) =>
  registers.change<PaymentDecision>(
    register,
    (value) => {
      const decision = decidePayment((value as PaymentAccount | null) ?? emptyAccount, call);
      return decision.kind === 'apply'
        ? { kind: 'set', value: decision.account, result: decision }
        : { kind: 'keep', result: decision };
    },
    options,
  );
