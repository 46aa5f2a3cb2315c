/**
 * The stock of one SKU, as stored in the register `stock/<sku>`. Its counters and reservations are one value, so that
 * one change writes an effect together with its idempotency key. All functions here are pure. A release that arrives
 * before its reserve leaves a tombstone, which makes the late reserve fail.
 *
 * Finished reservations are removed ("folded"), or the value of a popular SKU would grow with every order ever placed.
 * Their units stay in the counters. A reservation goes only when the low-water mark has passed the tickets of all its
 * requests (`saga/tickets.ts`), so no saga will ask for one of its responses again. A confirmed order may still be
 * cancelled, but that is a new request with a new ticket, and it says how many units were sold.
 */
import { claim, type IdempotencyRecord } from '../../resilience/index.ts';

export type ReservationState = 'reserved' | 'committed' | 'released' | 'refused';

export type StockOutcome = 'reserved' | 'insufficient' | 'released';

/** The leader's fencing token, and the number that it gave the order in that term. */
export type Ticket = readonly [token: number, number: number];

const isBefore = (a: Ticket, b: Ticket): boolean => a[0] < b[0] || (a[0] === b[0] && a[1] < b[1]);
const laterOf = (a: Ticket | undefined, b: Ticket): Ticket => (a === undefined || isBefore(a, b) ? b : a);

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
  /** The latest ticket of its requests. Absent in data that was stored before requests had tickets. */
  readonly ticket?: Ticket;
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
  /** The highest low-water mark under which reservations were removed. Absent when none was removed yet. */
  readonly foldedBelow?: Ticket;
}

interface StockCall {
  readonly orderId: string;
  readonly key: string;
  readonly fingerprint: string;
  /** Stamp of the transition that caused the request. It is the same in every attempt. */
  readonly cause: string;
  readonly ticket: Ticket;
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
 * `gone`: a late copy of a request whose saga has finished. It may have been carried out and forgotten, so it is not
 * carried out now.
 */
export type StockDecision =
  | { readonly kind: 'apply'; readonly stock: Stock; readonly answer: StockAnswer }
  | { readonly kind: 'duplicate'; readonly answer: StockAnswer }
  | { readonly kind: 'mismatch' }
  | { readonly kind: 'gone' };

export function initialStock(available: number): Stock {
  return { available, reserved: 0, sold: 0, reservations: {} };
}

function reservationOf(stock: Stock, orderId: string): Reservation | undefined {
  return Object.hasOwn(stock.reservations, orderId) ? stock.reservations[orderId] : undefined;
}

/** Returns the decision about a request that is not new; `undefined` if it is new. */
function earlierDecision(stock: Stock, { key, fingerprint, ticket }: StockCall): StockDecision | undefined {
  const earlier = Object.values(stock.reservations).find(({ answers }) => answers.some((record) => record.key === key));
  const claimed = claim(earlier?.answers ?? [], key, fingerprint);
  if (claimed === 'new')
    return stock.foldedBelow !== undefined && isBefore(ticket, stock.foldedBelow) ? { kind: 'gone' } : undefined;
  return claimed === 'mismatch' ? { kind: 'mismatch' } : { kind: 'duplicate', answer: claimed.result };
}

/** Decides to change the order's reservation to `reservation`, and stores the response with it. */
function changeReservation(
  stock: Stock,
  call: StockCall,
  outcome: StockOutcome,
  reservation: Omit<Reservation, 'answers' | 'ticket'>,
): StockDecision {
  const answer = { outcome, hlc: call.hlc };
  const before = reservationOf(stock, call.orderId);
  const ticket = laterOf(before?.ticket, call.ticket);
  const answers = [...(before?.answers ?? []), { key: call.key, fingerprint: call.fingerprint, result: answer }];
  return {
    kind: 'apply',
    answer,
    stock: { ...stock, reservations: { ...stock.reservations, [call.orderId]: { ...reservation, ticket, answers } } },
  };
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

/** A finished reservation may be removed if it meets both conditions. */
export interface Removable {
  /** Its ticket is below this one. `undefined`: the leader doesn't know yet which sagas have finished. */
  readonly lowWaterMark: Ticket | undefined;
  /** It last changed before this stamp. Until then, a late copy of a request still gets the first response. */
  readonly beforeHlc: string;
}

export function fold(stock: Stock, { lowWaterMark, beforeHlc }: Removable): Stock {
  if (lowWaterMark === undefined) return stock;
  const all = Object.entries(stock.reservations);
  const kept = all.filter(
    ([, { state, hlc, ticket = [0, 0] as const }]) =>
      state === 'reserved' || hlc >= beforeHlc || !isBefore(ticket, lowWaterMark),
  );
  if (kept.length === all.length) return stock;
  return { ...stock, reservations: Object.fromEntries(kept), foldedBelow: laterOf(stock.foldedBelow, lowWaterMark) };
}
