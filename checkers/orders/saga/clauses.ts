/** The rules of the saga, by their names in `verdict.json`. */
const money = [
  'money-balance',
  'money-negative',
  'confirmed-money',
  'cancelled-money',
  'refunded-beyond-captured',
  'refund-before-capture',
  'capture-after-void',
  'capture-before-order',
  'payment-without-order',
] as const;
const stock = [
  'stock-sum',
  'stock-negative',
  'stock-still-reserved',
  'stock-without-order',
  'stock-read-sum',
  'stock-read-negative',
  'stock-read-stale',
  'confirmed-stock',
  'cancelled-stock',
  'sold-as-confirmed',
  'sold-unknown-sku',
  'oversold',
] as const;
const states = [
  'state-path',
  'state-stamps',
  'stuck',
  'read-went-backwards',
  'seen-but-never-recorded',
  'failed-yet-happened',
  'event-without-order',
] as const;

export const clauses = [...money, ...stock, ...states] as const;
export type Clause = (typeof clauses)[number];
