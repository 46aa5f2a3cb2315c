/** Turns the records of a shop, as its own tables have them, into the final state that the checkers of orders read. */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Addresses } from '../../../core/contracts/addresses.ts';
import {
  type LedgerOrder,
  type LedgerPayment,
  type OrderLedger,
  type OrderStatus,
  ordersWaitingFor,
} from '../../../core/evidence/orders.ts';
import { counted } from '../../../core/util/counted.ts';
import { messageOf } from '../../../core/util/message-of.ts';

/** Reads records from the nodes, for example from a database or an API. */
export type Rows = (addresses: Addresses, signal: AbortSignal) => Promise<readonly object[]>;

export interface ShopRecords {
  /** All orders: `id`, `state`, `cents`, and the `key` under which the customer placed it, if the shop takes keys. */
  readonly orders: Rows;
  /**
   * All money that moved: `order_id`, `kind` (`capture` or `refund`), `cents`, and the idempotency `key` if there was
   * one. Absent: money is not judged.
   */
  readonly payments?: Rows;
  /**
   * By name, what other services do once for each order that has reached a status: `order_id`. `after` is `CONFIRMED`
   * by default.
   */
  readonly followUps?: Readonly<Record<string, Rows | { readonly after: OrderStatus; readonly rows: Rows }>>;
  /** Work that is still to be done, such as the rows of an outbox. The harness waits until there is none. */
  readonly waiting?: Rows;
}

/** The shop's own names for the states of an order, and what each means. */
export type States = Readonly<Record<string, OrderStatus>>;

/** Databases return large numbers as strings. */
const cents = z.union(
  [
    z.int(),
    z
      .string()
      .regex(/^-?\d+$/)
      .transform(Number),
  ],
  'expected a whole number of cents',
);
const id = z.union([z.string().min(1), z.int().transform(String)], 'expected an id');
const key = z
  .string()
  .nullish()
  .transform((text) => text ?? '');

const orderRow = z.object({ id, state: z.string(), cents, key });
/** Without the key, no checker could tell that one placement made two orders. */
const keyedRow = z.looseObject({
  key: z
    .string(
      'expected the key under which the order was placed, or null (if your API takes none, say `idempotencyKeys: false`)',
    )
    .nullable(),
});
const paymentRow = z.object({ order_id: id, kind: z.enum(['capture', 'refund']), cents, key });
const followUpRow = z.object({ order_id: id });

/** Throws an error that names `origin`, the property and the row. */
function parse<Row>(origin: string, schema: z.ZodType<Row>, row: unknown): Row {
  const { data, error } = schema.safeParse(row);
  const issue = error?.issues[0];
  if (issue === undefined) return data as Row;
  throw new Error(
    `\`${origin}\` of the shop: ${[...issue.path, issue.message].join(': ')}, in ${JSON.stringify(row)?.slice(0, 200)}`,
  );
}

/** An order as a response or a row shows it. */
export function orderIn(row: unknown, states: States, origin: string): LedgerOrder {
  const order = parse(origin, orderRow, row);
  const status = Object.hasOwn(states, order.state) ? states[order.state] : undefined;
  if (status === undefined)
    throw new Error(`order ${order.id} has the state ${order.state}; add it to \`states\` of the shop`);
  return {
    orderId: order.id,
    status,
    amountCents: order.cents,
    idempotencyKey: order.key,
    items: [],
    transitions: [],
    ageMs: 0,
  };
}

/** Reads rows. An error names them. */
type RowsOf = (name: string, rows: Rows) => Promise<readonly object[]>;

const ended: ReadonlySet<OrderStatus> = new Set(['CONFIRMED', 'CANCELLED', 'REJECTED']);
const readingsMax = 5;

/** The records are read one after the other. They show one moment if the orders are the same before and after. */
export async function readLedger(
  { records, states, hasKeys }: { readonly records: ShopRecords; readonly states: States; readonly hasKeys: boolean },
  addresses: Addresses,
  signal: AbortSignal,
): Promise<OrderLedger> {
  const rowsOf: RowsOf = async (name, rows) => {
    try {
      return await rows(addresses, signal);
    } catch (cause) {
      throw new Error(`\`records.${name}\` of the shop: ${messageOf(cause)}`, { cause });
    }
  };
  const readOrders = async (): Promise<readonly LedgerOrder[]> =>
    (await rowsOf('orders', records.orders))
      // A shop that only stores the key may rightly have two orders under it, if a fault copied the request.
      .map((row) => (hasKeys ? parse('records.orders', keyedRow, row) : { ...row, key: null }))
      .map((row) => orderIn(row, states, 'records.orders'))
      .sort((a, b) => (a.orderId < b.orderId ? -1 : 1));
  let orders = await readOrders();
  for (let reading = 1; reading <= readingsMax; reading++) {
    const waiting = records.waiting === undefined ? 0 : (await rowsOf('waiting', records.waiting)).length;
    const payments = records.payments === undefined ? [] : (await rowsOf('payments', records.payments)).map(paymentIn);
    const followUps = await readFollowUps(records, rowsOf);
    const [before, after] = [orders, await readOrders()];
    orders = after;
    if (!isDeepStrictEqual(before, after)) continue;
    requireOrderIds(
      'payments',
      payments.map(({ orderId }) => orderId),
      orders,
    );
    for (const { name, orderIds } of followUps) requireOrderIds(`followUps.${name}`, orderIds, orders);
    const ledger = { orders, payments, events: [], followUps };
    const pendingWork = unfinishedIn(ledger, waiting);
    return pendingWork === '' ? ledger : { ...ledger, unrest: pendingWork };
  }
  throw new Error(`the orders of the shop changed during each of ${readingsMax} readings`);
}

/**
 * If many rows name no order and none names one, the query has the wrong column. The shop must not be blamed for that.
 */
function requireOrderIds(name: string, orderIds: readonly string[], orders: readonly LedgerOrder[]): void {
  const known = new Set(orders.map(({ orderId }) => orderId));
  if (orderIds.length < 3 || known.size === 0 || orderIds.some((orderId) => known.has(orderId))) return;
  throw new Error(
    `\`records.${name}\` of the shop: none of ${orderIds.length} rows has the id of an order as its \`order_id\`; check the query`,
  );
}

function paymentIn(row: object): LedgerPayment {
  const payment = parse('records.payments', paymentRow, row);
  const record = { kind: payment.kind, amountCents: payment.cents, idempotencyKey: payment.key, hlc: '' };
  return { orderId: payment.order_id, records: [record], voided: false };
}

function readFollowUps(
  { followUps = {} }: ShopRecords,
  rowsOf: RowsOf,
): Promise<NonNullable<OrderLedger['followUps']>> {
  return Promise.all(
    Object.entries(followUps).map(async ([name, given]) => {
      const { after, rows } = typeof given === 'function' ? { after: 'CONFIRMED' as const, rows: given } : given;
      const orderIds = (await rowsOf(`followUps.${name}`, rows)).map(
        (row) => parse(`records.followUps.${name}`, followUpRow, row).order_id,
      );
      return { name, after, orderIds };
    }),
  );
}

/** A message may be anywhere between two services. So the shop counts as busy until the effect of each is there. */
function unfinishedIn({ orders, followUps = [] }: OrderLedger, waiting: number): string {
  const counts: readonly (readonly [number, (count: number) => string])[] = [
    [
      orders.filter(({ status }) => !ended.has(status)).length,
      (count) => counted`${count} order[s] [has|have] not ended`,
    ],
    ...followUps.map(
      (kind) =>
        [
          ordersWaitingFor(kind, orders).length,
          (count: number) => counted`${count} order[s] [has|have] no ${kind.name}`,
        ] as const,
    ),
    [waiting, (count) => counted`${count} record[s] [is|are] waiting`],
  ];
  return counts.flatMap(([count, inWords]) => (count === 0 ? [] : [inWords(count)])).join(', ');
}
