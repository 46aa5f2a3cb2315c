/**
 * The orders, payments and stock that a run reads from the target at its end. Only targets of the order domain have
 * them.
 */
import { z } from 'zod';
import type { EvidencePart } from './part.ts';

/** The states of an order that checkers know. A shop maps its own to these. */
export type OrderStatus = 'PENDING' | 'RESERVED' | 'CONFIRMED' | 'CANCELLING' | 'REJECTING' | 'CANCELLED' | 'REJECTED';

/** An order in the final state of the target. */
export interface LedgerOrder {
  readonly orderId: string;
  readonly status: OrderStatus;
  readonly amountCents: number;
  readonly items: readonly { readonly sku: string; readonly quantity: number }[];
  /**
   * Every status that the order has had, in order, as the target recorded them. Leave the list empty if the target
   * doesn't record them, if it has no stamps for them, or if its orders take other steps than those of the reference
   * pipeline. An example is an order that is confirmed without having been reserved.
   *
   * A stamp (`hlc`) is a string, for example from a hybrid logical clock. It must be greater than the stamps of
   * everything that the step depends on. A time of day is no stamp, because the clocks of two nodes differ, and two
   * steps may happen at the same time.
   */
  readonly transitions: readonly { readonly status: OrderStatus; readonly hlc: string }[];
  /** Milliseconds since its last transition. */
  readonly ageMs: number;
  /** The idempotency key under which the customer placed it. */
  readonly idempotencyKey: string;
}

/** A record of money moved: a capture or a refund. */
export interface LedgerPayment {
  readonly orderId: string;
  readonly records: readonly {
    readonly kind: 'capture' | 'refund';
    /** Empty if the target doesn't store it. */
    readonly idempotencyKey: string;
    readonly amountCents: number;
    /** Empty if the target has no stamps. */
    readonly hlc: string;
  }[];
  /** True if a refund arrived before its capture. The target then refuses the capture. */
  readonly voided: boolean;
}

/** The stock of one SKU in the final state of the target. */
export interface LedgerStock {
  readonly sku: string;
  readonly initial: number;
  readonly available: number;
  readonly reserved: number;
  readonly sold: number;
  /**
   * The highest number of units that were oversold at one time. Only a target with eventually consistent stock reports
   * it: it may promise more units than there are for a while, and must take them back.
   */
  readonly oversoldUnits?: number;
  /**
   * The reservations that the target still stores. It may have removed old finished ones and kept only their sum in the
   * counters.
   */
  readonly reservations: readonly {
    readonly orderId: string;
    readonly quantity: number;
    readonly state: 'reserved' | 'committed' | 'released';
  }[];
}

/** Something that another service does once for an order when it hears of it, such as writing an invoice. */
export interface LedgerFollowUp {
  /** One of them, in a word: `invoice`. */
  readonly name: string;
  /** Each order gets one once it has this status. With `PENDING`, every order does. */
  readonly after: OrderStatus;
  /** The order of each that exists. An order that got two is here twice. */
  readonly orderIds: readonly string[];
}

/** The part of `ledger.json` that the order domain reads. */
export interface OrderLedger {
  readonly orders: readonly LedgerOrder[];
  readonly payments: readonly LedgerPayment[];
  /** Absent: the pipeline keeps no stock. An empty list means an inventory without any SKU. */
  readonly stock?: readonly LedgerStock[];
  /**
   * The events in the target's event log, in the order of the log. Empty if there is no log, or if its events have no
   * stamps.
   */
  readonly events: readonly { readonly orderId: string; readonly type: string; readonly hlc: string }[];
  /** Absent: the target names none. */
  readonly followUps?: readonly LedgerFollowUp[];
  /**
   * How long the ledger had not changed when it was read, in milliseconds. Unfinished work is slow if the ledger still
   * changes, and stuck if not.
   */
  readonly unchangedForMs?: number;
  /** The work that was still in progress when the ledger was read; absent when the pipeline was quiet. */
  readonly unrest?: string;
}

/** What a target says about its orders, as `orders`. */
export interface OrderPromises {
  /** Who sets the price of an order. With `catalogue`, the amount that a customer names means nothing. */
  readonly prices?: 'customer' | 'catalogue';
  /** `false`: each placement makes a new order, so customers never repeat one. */
  readonly idempotencyKeys?: boolean;
  /** `false`: the final state doesn't show payments, so money is not judged. */
  readonly paymentRecords?: boolean;
  /** `false`: the target doesn't name the requests that move money, so no run has to show one delivered twice. */
  readonly paymentRequests?: boolean;
  /** The shop accepts payments up to this amount, and declines all above. */
  readonly declinesAboveCents?: number;
  /** SKUs of which there are a few hundred units. Customers buy them until none is left. */
  readonly scarceSkus?: readonly string[];
  /** A placement with `wait: 'terminal'` is answered once its order has ended, or after this time at the earliest. */
  readonly waitsForEndMs?: number;
  /**
   * Once nothing is unfinished, `events` has an `order-confirmed` for each order that was ever confirmed, and an
   * `order-cancelled` for each that was cancelled.
   */
  readonly announcesEnds?: boolean;
}

/** A request by which the shop takes back an order that it oversold. */
export const withdrawal = 'withdrawal';

export const orderStatuses = [
  'PENDING',
  'RESERVED',
  'CONFIRMED',
  'CANCELLING',
  'REJECTING',
  'CANCELLED',
  'REJECTED',
] as const satisfies readonly OrderStatus[];

/** Where an order ends that has passed a status on its way. */
const endOf: Readonly<Partial<Record<OrderStatus, OrderStatus>>> = {
  RESERVED: 'CONFIRMED',
  CANCELLING: 'CANCELLED',
  REJECTING: 'REJECTED',
};

/**
 * Orders that should have this follow-up by now, and don't. An order that was cancelled afterwards need not have one.
 */
export function ordersWaitingFor(
  { after, orderIds }: LedgerFollowUp,
  orders: readonly LedgerOrder[],
): readonly LedgerOrder[] {
  const served = new Set(orderIds);
  return orders.filter(
    ({ orderId, status }) =>
      (after === 'PENDING' || status === after || status === endOf[after]) && !served.has(orderId),
  );
}

const text = z.string().default('');
const status = z.enum(orderStatuses);
const list = <Item extends z.ZodType>(item: Item) => z.array(item).default([]);

/** A target can leave out properties that it has no value for. */
const ledger = z.object({
  orders: list(
    z.object({
      orderId: z.string(),
      status,
      amountCents: z.number(),
      items: list(z.object({ sku: z.string(), quantity: z.number() })),
      transitions: list(z.object({ status, hlc: text })),
      // JSON has no NaN: an order without a stamp has `null` here in stored runs.
      ageMs: z.number().catch(0),
      idempotencyKey: text,
    }),
  ),
  payments: list(
    z.object({
      orderId: z.string(),
      records: list(
        z.object({ kind: z.enum(['capture', 'refund']), idempotencyKey: text, amountCents: z.number(), hlc: text }),
      ),
      voided: z.boolean().default(false),
    }),
  ),
  stock: z
    .array(
      z.object({
        sku: z.string(),
        initial: z.number(),
        available: z.number(),
        reserved: z.number(),
        sold: z.number(),
        oversoldUnits: z.number().exactOptional(),
        reservations: list(
          z.object({ orderId: z.string(), quantity: z.number(), state: z.enum(['reserved', 'committed', 'released']) }),
        ),
      }),
    )
    .exactOptional(),
  events: list(z.object({ orderId: z.string(), type: z.string(), hlc: text })),
  followUps: z.array(z.object({ name: z.string(), after: status, orderIds: z.array(z.string()) })).exactOptional(),
  unchangedForMs: z.number().exactOptional(),
  unrest: z.string().exactOptional(),
}) satisfies z.ZodType<OrderLedger>;

const promises = z.object({
  prices: z.enum(['customer', 'catalogue']).exactOptional(),
  idempotencyKeys: z.boolean().exactOptional(),
  paymentRecords: z.boolean().exactOptional(),
  paymentRequests: z.boolean().exactOptional(),
  declinesAboveCents: z.number().exactOptional(),
  scarceSkus: z.array(z.string()).exactOptional(),
  waitsForEndMs: z.number().exactOptional(),
  announcesEnds: z.boolean().exactOptional(),
}) satisfies z.ZodType<OrderPromises>;

export const ordersPart: EvidencePart<{
  readonly ledger?: OrderLedger | undefined;
  readonly target: { readonly orders: OrderPromises };
}> = {
  name: 'orders',
  schema: z.object({
    ledger: ledger.optional(),
    target: z.object({ orders: promises.default({}) }).default({ orders: {} }),
  }),
};
