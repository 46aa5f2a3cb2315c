/**
 * The payment account of one order, as stored in the register `payment/<orderId>`. Each effect and its idempotency key
 * are part of one value, so that one change writes both or neither. All functions here are pure.
 */
import { claim, type IdempotencyRecord } from '../../resilience/index.ts';

export interface PaymentAnswer {
  readonly outcome: 'captured' | 'declined' | 'refunded' | 'voided';
  readonly amountCents: number;
  /** Stamp of the effect. */
  readonly hlc: string;
}

export interface PaymentAccount {
  readonly answers: readonly IdempotencyRecord<PaymentAnswer>[];
  /** A tombstone: the order was refunded, or a refund arrived before the capture. Every later capture is refused. */
  readonly voided: boolean;
}

export const emptyAccount: PaymentAccount = { answers: [], voided: false };

/** One request to move money. */
export interface PaymentCall {
  readonly command: PaymentCommand;
  readonly key: string;
  readonly fingerprint: string;
  /** Stamp of the effect, if the request has one. */
  readonly hlc: string;
  readonly declineAboveCents: number;
}

export type PaymentCommand = { readonly kind: 'capture'; readonly amountCents: number } | { readonly kind: 'refund' };

/**
 * `behind`: the account already has a stamp that isn't earlier than the request's. The effect would seem to come before
 * its cause.
 */
export type PaymentDecision =
  | { readonly kind: 'apply'; readonly account: PaymentAccount; readonly answer: PaymentAnswer }
  | { readonly kind: 'duplicate'; readonly answer: PaymentAnswer }
  | { readonly kind: 'mismatch' }
  | { readonly kind: 'behind'; readonly hlc: string };

export function netCents(account: PaymentAccount): number {
  return account.answers.reduce(
    (sum, { result }) =>
      sum +
      (result.outcome === 'captured' ? result.amountCents : result.outcome === 'refunded' ? -result.amountCents : 0),
    0,
  );
}

/** Returns whether the latest effect repeats an earlier one. An order may be captured once and refunded once. */
export function isDuplicateEffect({ answers }: PaymentAccount): boolean {
  const newest = answers.at(-1)?.result.outcome;
  return (
    (newest === 'captured' || newest === 'refunded') &&
    answers.filter(({ result }) => result.outcome === newest).length > 1
  );
}

export function decidePayment(account: PaymentAccount, call: PaymentCall): PaymentDecision {
  const claimed = claim(account.answers, call.key, call.fingerprint);
  if (claimed !== 'new')
    return claimed === 'mismatch' ? { kind: 'mismatch' } : { kind: 'duplicate', answer: claimed.result };
  return carryOut(account, call);
}

/** Carries out a request that is not a repetition. */
export function carryOut(
  account: PaymentAccount,
  { command, key, fingerprint, hlc, declineAboveCents }: PaymentCall,
): PaymentDecision {
  const last = account.answers.at(-1)?.result.hlc;
  if (last !== undefined && last >= hlc) return { kind: 'behind', hlc: last };
  const answer = respond(account, command, hlc, declineAboveCents);
  return {
    kind: 'apply',
    answer,
    account: {
      answers: [...account.answers, { key, fingerprint, result: answer }],
      voided: account.voided || answer.outcome === 'voided' || answer.outcome === 'refunded',
    },
  };
}

function respond(
  account: PaymentAccount,
  command: PaymentCommand,
  hlc: string,
  declineAboveCents: number,
): PaymentAnswer {
  if (command.kind === 'refund') {
    const refundCents = netCents(account);
    return refundCents > 0
      ? { outcome: 'refunded', amountCents: refundCents, hlc }
      : { outcome: 'voided', amountCents: 0, hlc };
  }
  if (account.voided) return { outcome: 'voided', amountCents: 0, hlc };
  if (command.amountCents > declineAboveCents) return { outcome: 'declined', amountCents: 0, hlc };
  return { outcome: 'captured', amountCents: command.amountCents, hlc };
}
