/**
 * Stock without coordination between the inventory nodes. Each node stores the latest state that it knows of every
 * order, and nodes agree after they have exchanged their states. This is a state-based replicated data type (Shapiro
 * and others, "Conflict-free replicated data types", SSS 2011, section 2). The states of an order form a chain:
 * refused, reserved, committed, released. Joining two states keeps the later one, so changes may arrive in any order
 * and more than once.
 *
 * The price: two nodes can sell the last unit at the same time, because neither knows of the other's sale yet. The
 * counters then show by how many units the stock is oversold.
 */
import type { IdempotencyRecord } from '../../../resilience/index.ts';
import { defined } from '../../../runtime/defined.ts';
import type { ReservationState, StockAnswer } from '../stock.ts';

export interface Entry {
  readonly quantity: number;
  readonly state: ReservationState;
  /** Stamp of the change to this state. */
  readonly hlc: string;
  /** The response to the first reserve request. A retry gets the same response. */
  readonly answered?: StockAnswer;
  /** The request that released the units. The same key with a different body is refused. */
  readonly releasedBy?: Pick<IdempotencyRecord<unknown>, 'key' | 'fingerprint'>;
}

export interface Counters {
  readonly initial: number;
  /** Negative when the SKU is oversold. */
  readonly available: number;
  readonly reserved: number;
  readonly sold: number;
}

/** The entries of one SKU, by order id. */
export type Entries = ReadonlyMap<string, Entry>;

const ranks: Readonly<Record<ReservationState, number>> = { refused: 0, reserved: 1, committed: 2, released: 3 };

/** Combines what two nodes know of an order. This function is commutative, associative and idempotent. */
export function join(a: Entry, b: Entry): Entry {
  const { state, hlc, releasedBy } = laterState(a, b);
  const answered = earlierAnswer(a.answered, b.answered);
  return {
    quantity: Math.max(a.quantity, b.quantity),
    state,
    hlc,
    ...defined({ answered, releasedBy }),
  };
}

function laterState(a: Entry, b: Entry): Entry {
  if (ranks[a.state] !== ranks[b.state]) return ranks[a.state] > ranks[b.state] ? a : b;
  return a.hlc <= b.hlc ? a : b;
}

function earlierAnswer(a: Entry['answered'], b: Entry['answered']): Entry['answered'] {
  if (a === undefined || b === undefined) return a ?? b;
  return a.hlc < b.hlc || (a.hlc === b.hlc && a.outcome <= b.outcome) ? a : b;
}

export function isSame(a: Entry, b: Entry): boolean {
  return (
    a.quantity === b.quantity &&
    a.state === b.state &&
    a.hlc === b.hlc &&
    a.answered?.outcome === b.answered?.outcome &&
    a.answered?.hlc === b.answered?.hlc &&
    a.releasedBy?.key === b.releasedBy?.key &&
    a.releasedBy?.fingerprint === b.releasedBy?.fingerprint
  );
}

export function countersOf(initial: number, entries: Entries): Counters {
  let reserved = 0;
  let sold = 0;
  for (const { state, quantity } of entries.values()) {
    if (state === 'reserved') reserved += quantity;
    else if (state === 'committed') sold += quantity;
  }
  return { initial, available: initial - reserved - sold, reserved, sold };
}
