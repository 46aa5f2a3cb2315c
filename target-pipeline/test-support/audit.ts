/**
 * Checks the ledger of the pipeline after it has settled. Every order must be finished, all money and all stock must
 * belong to an order, and nothing may have been done twice. The ledger is read through the pipeline's own API.
 */
import type { OrderRecord } from '../saga/index.ts';
import { successors } from '../saga/order-record.ts';
import { namesOf, type Pipeline } from './pipeline.ts';

type LedgerOrder = Pick<OrderRecord, 'orderId' | 'status' | 'amountCents' | 'items' | 'transitions' | 'idempotencyKey'>;
interface LedgerPayment {
  readonly orderId: string;
  readonly records: readonly {
    readonly kind: 'capture' | 'refund';
    readonly idempotencyKey: string;
    readonly amountCents: number;
    readonly hlc: string;
  }[];
}
interface LedgerStock {
  readonly sku: string;
  readonly initial: number;
  readonly available: number;
  readonly reserved: number;
  readonly sold: number;
}
interface LedgerEvent {
  readonly orderId: string;
  readonly type: string;
  readonly hlc: string;
}

export interface Audit {
  readonly orders: readonly LedgerOrder[];
  readonly payments: readonly LedgerPayment[];
  readonly stock: readonly LedgerStock[];
  readonly events: readonly LedgerEvent[];
  /** The violations that were found, one sentence each. */
  readonly violations: readonly string[];
}

async function readSection<Entry>(pipeline: Pipeline, name: string): Promise<readonly Entry[]> {
  const entries: Entry[] = [];
  let query = '';
  for (;;) {
    const { status, body } = await pipeline.world.until(
      pipeline.call(namesOf('order')[0] ?? '', 'GET', `/ledger/${name}${query}`),
    );
    if (status !== 200) throw new Error(`the ledger responded with ${status}: ${JSON.stringify(body)}`);
    entries.push(...(body['entries'] as Entry[]));
    if (typeof body['next'] !== 'string') return entries;
    query = `?after=${encodeURIComponent(body['next'])}`;
  }
}

const isFinished = ({ status }: LedgerOrder): boolean =>
  status === 'CONFIRMED' || status === 'REJECTED' || status === 'CANCELLED';

/**
 * Audits repeatedly until there is no violation, or until `limitMs` have passed: sagas and the consumer may need time
 * to finish.
 */
export async function settleAndAudit(pipeline: Pipeline, limitMs = 60_000): Promise<Audit> {
  const giveUpAtMs = pipeline.world.nowMs() + limitMs;
  for (;;) {
    const audit = await auditOnce(pipeline);
    if (audit.violations.length === 0 || pipeline.world.nowMs() > giveUpAtMs) return audit;
    await pipeline.world.advance(200);
  }
}

async function auditOnce(pipeline: Pipeline): Promise<Audit> {
  const orders = await readSection<LedgerOrder>(pipeline, 'orders');
  const payments = await readSection<LedgerPayment>(pipeline, 'payments');
  const stock = await readSection<LedgerStock>(pipeline, 'stock');
  const events = (await readSection<readonly LedgerEvent[]>(pipeline, 'events')).flat();
  return {
    orders,
    payments,
    stock,
    events,
    violations: [
      ...orderViolations(orders),
      ...moneyViolations(orders, payments),
      ...stockViolations(orders, stock),
      ...eventViolations(orders, events),
      ...causalViolations(orders, payments, events),
    ],
  };
}

function orderViolations(orders: readonly LedgerOrder[]): readonly string[] {
  return orders.flatMap((order) => {
    const { orderId, transitions } = order;
    const found: string[] = [];
    if (!isFinished(order)) found.push(`order ${orderId} is stuck in ${order.status}`);
    for (const [index, { status, hlc }] of transitions.entries()) {
      const before = transitions[index - 1];
      if (before === undefined) continue;
      if (!successors[before.status].includes(status))
        found.push(`order ${orderId} went from ${before.status} to ${status}`);
      if (hlc <= before.hlc) found.push(`order ${orderId} became ${status} before it became ${before.status}`);
    }
    return found;
  });
}

function moneyViolations(orders: readonly LedgerOrder[], payments: readonly LedgerPayment[]): readonly string[] {
  const byOrder = new Map(orders.map((order) => [order.orderId, order]));
  const found: string[] = [];
  for (const { orderId, records } of payments) {
    const order = byOrder.get(orderId);
    const net = records.reduce(
      (sum, { kind, amountCents }) => sum + (kind === 'capture' ? amountCents : -amountCents),
      0,
    );
    const owed = order?.status === 'CONFIRMED' ? order.amountCents : 0;
    if (net !== owed)
      found.push(
        `order ${orderId} is ${order?.status ?? 'absent'}, so its payments must add up to ${owed} cents, not ${net}`,
      );
    for (const kind of ['capture', 'refund'])
      if (records.filter((record) => record.kind === kind).length > 1)
        found.push(`order ${orderId} has more than one ${kind}`);
  }
  const paid = new Set(payments.map(({ orderId }) => orderId));
  for (const { orderId, status } of orders)
    if (status === 'CONFIRMED' && !paid.has(orderId)) found.push(`order ${orderId} is CONFIRMED, but was never paid`);
  return found;
}

function stockViolations(orders: readonly LedgerOrder[], stock: readonly LedgerStock[]): readonly string[] {
  const confirmed = orders.filter(({ status }) => status === 'CONFIRMED').flatMap(({ items }) => items);
  return stock.flatMap(({ sku, initial, available, reserved, sold }) => {
    const found: string[] = [];
    const ordered = confirmed.filter((item) => item.sku === sku).reduce((sum, { quantity }) => sum + quantity, 0);
    if (available + reserved + sold !== initial)
      found.push(`${sku}: ${available} available + ${reserved} reserved + ${sold} sold is not the initial ${initial}`);
    if (available < 0) found.push(`${sku} is oversold by ${-available}`);
    if (reserved !== 0) found.push(`${reserved} ${sku} are still reserved`);
    if (sold !== ordered) found.push(`${sold} ${sku} are sold, but confirmed orders contain ${ordered}`);
    return found;
  });
}

function eventViolations(orders: readonly LedgerOrder[], events: readonly LedgerEvent[]): readonly string[] {
  const found: string[] = [];
  for (const { orderId, transitions } of orders) {
    const types = events.filter((event) => event.orderId === orderId).map(({ type }) => type);
    const expected = transitions.flatMap(({ status }) =>
      status === 'CONFIRMED' ? ['order-confirmed'] : status === 'CANCELLED' ? ['order-cancelled'] : [],
    );
    if ([...new Set(types)].join() !== expected.join())
      found.push(`order ${orderId} must have the events ${expected.join(', ')}, but the log has ${types.join(', ')}`);
  }
  return found;
}

/**
 * Checks that each effect is stamped after the transition that caused it and before the one that follows, and that
 * events are in order.
 */
function causalViolations(
  orders: readonly LedgerOrder[],
  payments: readonly LedgerPayment[],
  events: readonly LedgerEvent[],
): readonly string[] {
  const found: string[] = [];
  for (const { orderId, transitions } of orders) {
    const stampOf = (status: string): string | undefined =>
      transitions.find((transition) => transition.status === status)?.hlc;
    const effects = payments.filter((payment) => payment.orderId === orderId).flatMap(({ records }) => records);
    for (const { kind, hlc } of effects) {
      const [cause, consequence] = kind === 'capture' ? ['RESERVED', 'CONFIRMED'] : ['CANCELLING', 'CANCELLED'];
      if (hlc <= (stampOf(cause) ?? ''))
        found.push(`the ${kind} of order ${orderId} is stamped before the order became ${cause}`);
      // 'g' sorts after every stamp, because stamps begin with a hexadecimal digit.
      if (hlc >= (stampOf(consequence) ?? 'g')) found.push(`order ${orderId} became ${consequence} before its ${kind}`);
    }
    const stamps = events.filter((event) => event.orderId === orderId).map(({ hlc }) => hlc);
    if (stamps.some((hlc, index) => hlc < (stamps[index - 1] ?? '')))
      found.push(`the events of order ${orderId} are not in order: ${stamps.join()}`);
  }
  return found;
}
