/** Headlines for orders, payments and stock, and the order that a violation is about. */
import { partOf, type RunEvidence } from '../../core/evidence/index.ts';
import type { Subject } from '../../core/evidence/journeys.ts';
import { ordersPart } from '../../core/evidence/orders.ts';
import type { Evidence } from '../../core/history/index.ts';
import { anyClause, type Rules } from './rules.ts';

const lasting = true;

const headlines: Rules = {
  answers: {
    'other-object': { headline: 'A customer asked about {asked} and was told about {found}' },
    'answered-too-early': { headline: 'Order {orderId} was answered as {status} before it had ended' },
    'ordered-twice': { headline: 'One order was placed, and the shop made several of it', lasting },
    'repeat-refused': { headline: 'The shop refused to repeat an order that had not changed' },
    'cancel-ignored': { headline: 'Cancelling order {orderId} was acknowledged, but it is {status}' },
    'rejected-without-reason': { headline: 'Order {orderId} was rejected without a reason', lasting },
    'accepted-though-declined': {
      headline: 'Order {orderId} was confirmed, though its payment had to be declined',
      lasting,
    },
    'recorded-otherwise': { lasting },
  },
  saga: {
    'money-balance': { headline: 'The money that was kept is {excessCents} cents away from what was sold', lasting },
    'confirmed-money': { headline: 'Order {orderId} is confirmed, but was not paid exactly once' },
    'cancelled-money': { headline: 'Order {orderId} was called off, but its money was kept' },
    'capture-after-void': { headline: 'Order {orderId} was paid after its payment had been voided' },
    'refunded-beyond-captured': { headline: 'Order {orderId} got back more money than it had cost' },
    'confirmed-stock': { headline: 'Order {orderId} is confirmed, but its {sku} is not reserved for it' },
    'cancelled-stock': { headline: 'Order {orderId} was called off, but still holds {sku}' },
    'sold-as-confirmed': { headline: '{sold} of {sku} were sold, but confirmed orders have {confirmedQuantity}' },
    'stock-still-reserved': { headline: '{reserved} of {sku} stay reserved for nobody' },
    oversold: { headline: 'More of {sku} were sold than there were' },
    stuck: { headline: 'Order {orderId} is stuck in {status}', lasting, atEnd: 'still {status}' },
    'read-went-backwards': { headline: 'Order {orderId} was {seen}, and later {read} again' },
    'seen-but-never-recorded': {
      headline: 'A customer saw order {orderId} as {seen}, and then that was overwritten',
      lasting,
    },
    'failed-yet-happened': { headline: 'Order {orderId} was reported as failed, but it happened', lasting },
  },
  'exactly-once': {
    'effect-twice': {
      headline: 'Order {orderId} got its {step} more than once',
      lasting,
      atEnd: 'more than one {step}',
    },
    'effect-missing': { headline: 'Order {orderId} has no {step}, though it should have one', lasting },
    'effect-without-call': { lasting },
    'failed-yet-charged': {
      headline: 'Placing order {orderId} failed, but {keptCents} cents of it were kept',
      lasting,
    },
    'answers-differ': { headline: 'The same request got two different responses' },
    'other-body-accepted': { headline: 'One idempotency key was accepted for two different requests' },
  },
  'follow-ups': {
    'follow-up-missing': { headline: 'Order {orderId} never got its {name}', lasting },
    'follow-up-twice': { lasting },
    'follow-up-without-cause': { lasting },
  },
  'acknowledged-loss': {
    'order-lost': { headline: 'Order {orderId} was acknowledged, and is gone', lasting },
    'order-not-found': { headline: 'Order {orderId} was acknowledged, and a later read did not find it' },
    'order-altered': { headline: 'Order {orderId} is not what was acknowledged', lasting },
    'status-lost': { headline: 'Order {orderId} was reported as {acknowledged}, and is {status} in the end', lasting },
  },
  causal: {
    'state-without-event': { headline: 'No event says what became of order {orderId}' },
    'event-before-its-cause': { headline: 'An event of order {orderId} is stamped earlier than its cause' },
    'event-without-its-cause': { headline: 'An event of order {orderId} announces what never happened' },
  },
};

export const orderRules: Rules = Object.fromEntries(
  Object.entries(headlines).map(([checker, rules]) => [checker, { ...rules, [anyClause]: { subject: orderOf } }]),
);

/** An order is known by its id, and by the idempotency key under which it was placed. */
function orderOf({ data = {} }: Evidence, run: RunEvidence): Subject | undefined {
  const isWord = (value: unknown): value is string => typeof value === 'string' && value !== '';
  const named = [data['orderId'], data['orderIds'], data['asked']].flat().filter(isWord);
  const ids = named.length > 0 ? named : [data['suspects']].flat().filter(isWord).slice(0, 1);
  const isOwn = (value: unknown): boolean =>
    ids.includes((value as { readonly orderId?: string } | null)?.orderId ?? '');
  const words = [
    ...ids,
    data['idempotencyKey'],
    ...(partOf(run, ordersPart).ledger?.orders ?? []).filter(isOwn).map(({ idempotencyKey }) => idempotencyKey),
    ...run.history.filter(({ f, value }) => f === 'place-order' && isOwn(value)).map(({ key }) => key),
  ].filter(isWord);
  return words.length === 0 ? undefined : { title: `order ${words[0]}`, words: [...new Set(words)] };
}
