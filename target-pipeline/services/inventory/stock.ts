/**
 * The stock of one SKU, as stored in the register `stock/<sku>`. Its counters and reservations are one value, so that
 * one change writes an effect together with its idempotency key. All functions here are pure. A release that arrives
 * before its reserve leaves a tombstone, which makes the late reserve fail.
 *
 * Finished reservations are removed ("folded") after a while, or the value of a popular SKU would grow with every order
 * ever placed. Their units stay in the counters.
 *
 * So a request may be about a reservation that was removed. Its stamps show whether that is possible. Every removed
 * reservation last changed before `foldedBefore`, and a request never changes a reservation before the stamp of its own
 * cause. So a request whose cause is later than `foldedBefore` was never carried out.
 */
import { claim, type IdempotencyRecord } from '../../resilience/index.ts';

export type ReservationState = 'reserved' | 'committed' | 'released' | 'refused';

/**
 * `expired`: the request is so old that it may have been carried out, undone and forgotten. It is not carried out now.
 */
export type StockOutcome = 'reserved' | 'insufficient' | 'released' | 'expired';

export interface StockAnswer {
  readonly outcome: StockOutcome;
  /** Stamp of the decision. */
  readonly hlc: string;
}

export interface Reservation {
  readonly quantity: number;
  readonly state: ReservationState;
  /** Stamp of the last change. */
  readonly hlc: string;
  /**
   * The stored responses. A repeated request gets the first response again, even if the reservation has changed since.
   */
  readonly answers: readonly IdempotencyRecord<StockAnswer>[];
}

export interface Stock {
  readonly available: number;
  readonly reserved: number;
  readonly sold: number;
  /** By order id. */
  readonly reservations: Readonly<Record<string, Reservation>>;
  /**
   * Finished reservations that last changed before this stamp may have been removed. Absent when none was removed yet.
   */
  readonly foldedBefore?: string;
}

interface StockCall {
  readonly orderId: string;
  readonly key: string;
  readonly fingerprint: string;
  /** Stamp of the transition that caused the request. It is the same in every attempt. */
  readonly cause: string;
  /** Stamp of the effect, if the request has one. */
  readonly hlc: string;
}

export interface ReserveRequest extends StockCall {
  readonly quantity: number;
}

export interface ReleaseRequest extends StockCall {
  /** Only for a confirmed order: its number of units. They were sold if the order's reservation is missing. */
  readonly sold?: number;
}

/**
 * `undecidable`: the request is so old that it may have been carried out and forgotten. Carrying it out twice would be
 * wrong.
 */
export type StockDecision =
  | { readonly kind: 'apply'; readonly stock: Stock; readonly answer: StockAnswer }
  | { readonly kind: 'duplicate'; readonly answer: StockAnswer }
  | { readonly kind: 'mismatch' }
  | { readonly kind: 'undecidable' };

export function initialStock(available: number): Stock {
  return { available, reserved: 0, sold: 0, reservations: {} };
}

function reservationOf(stock: Stock, orderId: string): Reservation | undefined {
  return Object.hasOwn(stock.reservations, orderId) ? stock.reservations[orderId] : undefined;
}

/** Returns the earlier decision for the same key, or `undefined` if the key is new. */
function earlierDecision(stock: Stock, { key, fingerprint }: StockCall): StockDecision | undefined {
  const earlier = Object.values(stock.reservations).find(({ answers }) => answers.some((record) => record.key === key));
  const claimed = claim(earlier?.answers ?? [], key, fingerprint);
  if (claimed === 'new') return undefined;
  return claimed === 'mismatch' ? { kind: 'mismatch' } : { kind: 'duplicate', answer: claimed.result };
}

/** Decides to change the order's reservation to `reservation`, and stores the response with it. */
function changeReservation(
  stock: Stock,
  call: StockCall,
  outcome: StockOutcome,
  reservation: Omit<Reservation, 'answers'>,
): StockDecision {
  const answer = { outcome, hlc: call.hlc };
  const before = reservationOf(stock, call.orderId)?.answers ?? [];
  const answers = [...before, { key: call.key, fingerprint: call.fingerprint, result: answer }];
  return {
    kind: 'apply',
    answer,
    stock: { ...stock, reservations: { ...stock.reservations, [call.orderId]: { ...reservation, answers } } },
  };
}

function mayBeFolded({ foldedBefore }: Stock, { cause }: StockCall): boolean {
  return foldedBefore !== undefined && cause < foldedBefore;
}

const outcomeOfState: Readonly<Record<ReservationState, StockOutcome>> = {
  reserved: 'reserved',
  committed: 'reserved',
  released: 'released',
  refused: 'insufficient',
};

export function reserve(stock: Stock, call: ReserveRequest): StockDecision {
  const { orderId, quantity, hlc } = call;
  const before = earlierDecision(stock, call);
  if (before !== undefined) return before;
  const known = reservationOf(stock, orderId);
  if (known !== undefined) {
    // A tombstone has quantity 0, and forbids a reserve of any quantity.
    if (known.quantity !== quantity && known.quantity !== 0) return { kind: 'mismatch' };
    return changeReservation(stock, call, outcomeOfState[known.state], { ...known, hlc });
  }
  if (mayBeFolded(stock, call)) return changeReservation(stock, call, 'expired', { quantity, state: 'refused', hlc });
  if (stock.available < quantity)
    return changeReservation(stock, call, 'insufficient', { quantity, state: 'refused', hlc });
  return takeUnits(stock, call);
}

/** Moves units from available to reserved, without checking that enough are available. */
export function takeUnits(stock: Stock, call: ReserveRequest): StockDecision {
  const { quantity, hlc } = call;
  const taken = { ...stock, available: stock.available - quantity, reserved: stock.reserved + quantity };
  return changeReservation(taken, call, 'reserved', { quantity, state: 'reserved', hlc });
}

/** Makes the units of a reservation or of a sale available again. */
export function release(stock: Stock, call: ReleaseRequest): StockDecision {
  const { orderId, sold, hlc } = call;
  const before = earlierDecision(stock, call);
  if (before !== undefined) return before;
  const known = reservationOf(stock, orderId);
  if (known === undefined && sold !== undefined) {
    if (mayBeFolded(stock, call)) return { kind: 'undecidable' };
    return changeReservation(giveBack(stock, 'committed', sold), call, 'released', {
      quantity: sold,
      state: 'released',
      hlc,
    });
  }
  const { quantity, state } = known ?? { quantity: 0, state: 'released' as const };
  return changeReservation(giveBack(stock, state, quantity), call, 'released', { quantity, state: 'released', hlc });
}

/** Returns the stock after units in this state have become available again. */
export function giveBack(stock: Stock, state: ReservationState, quantity: number): Stock {
  switch (state) {
    case 'reserved':
      return { ...stock, available: stock.available + quantity, reserved: stock.reserved - quantity };
    case 'committed':
      return { ...stock, available: stock.available + quantity, sold: stock.sold - quantity };
    case 'released':
    case 'refused':
      return stock;
    default:
      return state satisfies never;
  }
}

/** Changes the stock for confirmed orders. Seeded bugs replace this function. */
export type Sell = (stock: Stock, orderIds: readonly string[], hlc: string) => Stock;

/**
 * Turns the reservations of confirmed orders into sales. Repeating it changes nothing, and released reservations stay
 * released.
 */
export const commit: Sell = (stock, orderIds, hlc) =>
  orderIds.reduce((now, orderId) => {
    const known = reservationOf(now, orderId);
    if (known?.state !== 'reserved') return now;
    return {
      ...now,
      reserved: now.reserved - known.quantity,
      sold: now.sold + known.quantity,
      reservations: { ...now.reservations, [orderId]: { ...known, state: 'committed', hlc } },
    };
  }, stock);

/** Removes finished reservations that last changed before `beforeHlc`. */
export function fold(stock: Stock, beforeHlc: string): Stock {
  const all = Object.entries(stock.reservations);
  const kept = all.filter(([, one]) => one.state === 'reserved' || one.hlc >= beforeHlc);
  if (kept.length === all.length) return stock;
  const { foldedBefore = beforeHlc } = stock;
  return {
    ...stock,
    reservations: Object.fromEntries(kept),
    foldedBefore: foldedBefore > beforeHlc ? foldedBefore : beforeHlc,
  };
}
