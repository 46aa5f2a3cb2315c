/**
 * Stock of the golden orders: of ten mugs, two were sold to `a`, and three were reserved for `b` and released again.
 */
import type { LedgerStock } from '../../../core/evidence/orders.ts';
import {
  confirmed,
  cutShort,
  goldenCalls,
  order,
  orderRun,
  payment,
  placing,
  reading,
  readingStock,
  rejected,
  sku,
  stock,
  withOrder,
} from '../orders.ts';
import type { GoldenClause } from './golden.ts';

const kept = (parts: Partial<LedgerStock>) => orderRun({ stock: [{ ...stock, ...parts }] });
const reservation = (orderId: string, quantity: number, state: LedgerStock['reservations'][number]['state']) => ({
  orderId,
  quantity,
  state,
});
const also = (...reservations: LedgerStock['reservations']) =>
  kept({ reservations: [...stock.reservations, ...reservations] });
const withRead = (...counts: Parameters<typeof readingStock>) => [...goldenCalls, readingStock(...counts)];

/** Reads with counts that can't add up. But each read lacks one of them, so its sum can't be checked. */
const partlyTold = ['initial', 'available', 'reserved', 'sold'].reduce((calls, missing) => {
  const counts = Object.entries({ initial: 10, available: 5, reserved: 5, sold: 5 }).filter(
    ([name]) => name !== missing,
  );
  return [...calls, { ...readingStock(0, 0, 0), result: Object.fromEntries(counts) }];
}, goldenCalls);

/** When this read begins, `a` is known to be confirmed, `b` to be cancelled, and `c` to be rejected. */
const taking = (units: number, from = 600, calls = [...goldenCalls, reading('c', 'REJECTED', 320)]) => ({
  ...orderRun({}, [...calls, { ...readingStock(10 - units, 0, units), from, to: from + 10 }]),
  revision: 2,
});
const placingSix = (outcome: 'fail' | 'info') => [
  ...goldenCalls,
  reading('c', 'REJECTED', 320),
  { ...placing('d', 100, 6, 605), outcome, result: null },
];

const [a] = orderRun().ledger?.orders ?? [];
const inTwoLines = a === undefined ? [] : withOrder({ ...a, items: [1, 1].map((quantity) => ({ sku, quantity })) });
const unknownSku = [{ sku: 'never-stocked', quantity: 1 }];
/** Order `a` is confirmed with `quantity` mugs, but the inventory has not recorded the sale yet. */
const promised = (quantity: number) =>
  cutShort(
    orderRun({
      orders: withOrder(order('a', 100, quantity, confirmed, 100)),
      stock: [{ ...stock, available: 10, sold: 0, reservations: [] }],
      unrest: `${quantity} confirmed units not sold yet`,
    }),
  );

export const sagaStock = {
  'stock-sum': {
    broken: kept({ available: 9 }),
    legal: { 'old reservations that were folded into the counters': kept({ reservations: [] }) },
  },
  'stock-negative': {
    broken: kept({ available: 9, reserved: -1 }),
    legal: { 'stock that is used up': kept({ initial: 2, available: 0 }) },
  },
  'stock-still-reserved': {
    broken: kept({ available: 7, reserved: 1 }),
    legal: { 'a reservation of nothing': also(reservation('c', 0, 'reserved')) },
  },
  'stock-without-order': {
    broken: also(reservation('ghost', 1, 'reserved')),
    legal: {
      'a released reservation that only blocks a late reserve request': also(reservation('ghost', 1, 'released')),
    },
  },
  'stock-read-sum': {
    broken: orderRun({}, withRead(5, 3, 1)),
    legal: {
      'a read between two steps of an order': orderRun({}, withRead(5, 3, 2)),
      'reads that lack one of the counts': orderRun({}, partlyTold),
    },
  },
  'stock-read-negative': {
    broken: orderRun({}, withRead(-1, 5, 6)),
    legal: {
      'stock that is used up': orderRun({}, withRead(0, 0, 10)),
      'stock of which nothing was sold': orderRun({}, withRead(10, 0, 0)),
      'eventually consistent stock that was oversold for a while': orderRun(
        { stock: [{ ...stock, oversoldUnits: 1 }] },
        withRead(-1, 5, 6),
      ),
    },
  },
  'stock-read-stale': {
    broken: taking(1),
    legal: {
      'exactly what is held': taking(2),
      'a read that begins when the confirmation is first shown': taking(0, 410),
      'a read that ends after a cancellation began, and shows it': taking(2, 495),
      'a read that begins before a cancellation ended, and does not show it': taking(5, 510),
      'units of a placement without a response': taking(8, 600, placingSix('info')),
      'units of a placement that failed': taking(8, 600, placingSix('fail')),
      'eventually consistent stock': { ...taking(1), ledger: kept({ oversoldUnits: 0 }).ledger ?? {} },
      'an attached system': { ...taking(3), attached: true },
      'a run from before this rule': { ...taking(1), revision: 1 },
    },
  },
  'confirmed-stock': {
    broken: kept({ reservations: [reservation('a', 2, 'released')] }),
    legal: {
      'two lines of one SKU that were reserved one by one': orderRun({
        orders: inTwoLines,
        stock: [{ ...stock, reservations: [reservation('a', 1, 'committed'), reservation('a', 1, 'committed')] }],
      }),
    },
  },
  'cancelled-stock': {
    broken: also(reservation('c', 1, 'reserved')),
    legal: { 'a cancelled order with two released reservations': also(reservation('b', 3, 'released')) },
  },
  'sold-as-confirmed': {
    broken: kept({ available: 7, sold: 3 }),
    legal: { 'an order that names a SKU on two lines': orderRun({ orders: inTwoLines }) },
  },
  'sold-unknown-sku': {
    broken: orderRun({
      orders: [
        ...withOrder(order('c', 400, 50, rejected, 300)),
        { ...order('d', 800, 1, confirmed, 400), items: unknownSku },
      ],
      payments: [...(orderRun().ledger?.payments ?? []), payment('d', ['capture', 800, 415])],
    }),
    legal: {
      'a rejected order for an unknown SKU': orderRun(
        {
          orders: withOrder({ ...order('c', 400, 1, rejected, 300), items: unknownSku }),
        },
        goldenCalls.slice(0, 2),
      ),
    },
  },
  oversold: {
    // Cut short, because after the target finished its pending work these counters would break other rules too.
    broken: promised(11),
    legal: { 'stock that is sold out': kept({ initial: 2, available: 0 }) },
  },
} satisfies Readonly<Record<string, GoldenClause>>;
