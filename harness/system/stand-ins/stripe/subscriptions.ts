/** Subscriptions with their first invoice. No time passes, so none is renewed. */
import {
  type Call,
  describedIn,
  type Item,
  listed,
  nowSeconds,
  type Operations,
  updated,
  valuesOf,
} from './account.ts';
import { nulls } from './blanks.ts';
import { attempted, declineOf } from './cards.ts';
import { linesIn, planOf, priceIn, totalOf } from './catalog.ts';
import { addInvoice, settleInvoice } from './invoices.ts';
import { isTrue, listOf, objectOf, type Params, required, StripeError, textOf, wholeNumber } from './params.ts';
import { confirm, createIntent } from './payments.ts';
import { list } from './reads.ts';

const daySeconds = 86_400;
const daysOf: Readonly<Record<string, number>> = { day: 1, week: 7, month: 30, year: 365 };

/** The fields of a subscription that its creator chooses. */
export interface Terms {
  readonly trial_end: number | null;
  readonly default_payment_method: string | null;
}

export function termsIn(params: Params, lines: readonly Item[]): Terms {
  const ofPlan = isTrue(params['trial_from_plan']) ? lines[0]?.['price'].recurring?.trial_period_days : 0;
  const days = wholeNumber(params, 'trial_period_days', ofPlan ?? 0);
  const end =
    params['trial_end'] === 'now' ? 0 : wholeNumber(params, 'trial_end', days && nowSeconds() + days * daySeconds);
  const method = textOf(params['default_payment_method']) ?? null;
  return { ...describedIn(params), trial_end: end || null, default_payment_method: method };
}

/** A trial period doesn't put off what is paid only once. */
export const dueOf = (lines: readonly Item[], { trial_end }: Terms): number =>
  totalOf(lines.filter(({ price }) => trial_end === null || price.recurring === null));

/** It is incomplete until its invoice is paid, unless it begins with a trial. */
export function subscribe(call: Call, customer: string, lines: readonly Item[], terms: Terms): Item {
  const { account } = call;
  const recurringLines = lines.filter(({ price }) => price.recurring !== null);
  const { currency, recurring } = recurringLines[0]?.['price'] ?? {};
  if (!recurring) throw new StripeError(400, 'a subscription needs a recurring price', { param: 'items' });
  const [start, amount] = [nowSeconds(), dueOf(lines, terms)];
  const end = terms.trial_end ?? start + daySeconds * (daysOf[recurring.interval] ?? 30) * recurring.interval_count;
  // Later versions of the API have the period in each item.
  const period = { current_period_start: start, current_period_end: end };
  const subscription = account.add('subscription', {
    ...{ customer, currency, ...period, ...terms },
    status: terms.trial_end !== null && amount === 0 ? 'trialing' : 'incomplete',
    start_date: start,
    billing_cycle_anchor: terms.trial_end ?? start,
    trial_start: terms.trial_end && start,
  });
  const items = recurringLines.map(({ price, quantity, metadata }) =>
    account.add('subscription_item', { price, quantity, metadata, subscription: subscription.id, ...period }),
  );
  setItems(subscription, items);
  const invoice = addInvoice(
    call,
    subscription,
    lines.map((line) => ({ ...line, amount_total: dueOf([line], terms) })),
  );
  call.emit('customer.subscription.created', Object.assign(subscription, { latest_invoice: invoice.id }));
  if (amount === 0) settleInvoice(call, invoice);
  else {
    const { id, client_secret } = createIntent(call, { amount, currency, customer, invoice: invoice.id });
    Object.assign(invoice, { payment_intent: id, confirmation_secret: { client_secret, type: 'payment_intent' } });
  }
  return subscription;
}

function setItems(subscription: Item, items: readonly Item[]): void {
  for (const item of items) item['plan'] = planOf(item['price']);
  const only = items.length === 1 ? items[0] : undefined;
  Object.assign(subscription, {
    items: listed(items),
    plan: only?.['plan'] ?? null,
    quantity: only?.['quantity'] ?? null,
  });
}

export function payInvoice(call: Call, id: string, method?: string): Item {
  const invoice = call.account.get('invoice', id);
  if (invoice['paid'] !== true) confirm(call, call.account.get('payment_intent', invoice['payment_intent']), method);
  return invoice;
}

function usualMethodOf({ account, nameUnread }: Call, customer: string): string {
  const method = account.get('customer', customer)['invoice_settings'].default_payment_method;
  if (method) return method;
  // With a coupon, for example, Stripe may need no card.
  nameUnread();
  throw new StripeError(400, 'this customer has no default payment method', { code: 'resource_missing' });
}

/** Reads them early, so that they don't count as unread if the call fails. */
const endIn = ({ cancel_at, cancel_at_period_end }: Params): Params => ({ cancel_at, cancel_at_period_end });

function scheduleEnd(subscription: Item, params: Params): void {
  const { cancel_at: at, cancel_at_period_end: atEnd } = params;
  if (at === undefined && atEnd === undefined) return;
  const isAtEnd = isTrue(atEnd) || textOf(at)?.endsWith('period_end');
  const time = isAtEnd ? subscription['current_period_end'] : wholeNumber(params, 'cancel_at', 0) || null;
  Object.assign(subscription, {
    cancel_at: time,
    cancel_at_period_end: isTrue(atEnd),
    canceled_at: time && (subscription['canceled_at'] ?? nowSeconds()),
  });
}

/** The card that pays its invoice is to become its default. */
function saveCard({ account }: Call, subscription: Item): void {
  subscription['payment_settings'] = {
    ...nulls('payment_method_options payment_method_types'),
    save_default_payment_method: 'on_subscription',
  };
  const intent = account.find(account.get('invoice', subscription['latest_invoice'])['payment_intent']);
  if (intent !== undefined) intent['setup_future_usage'] = 'off_session';
}

function create(call: Call): Item {
  const { account, params } = call;
  const customer = account.get('customer', required(params, 'customer')).id;
  const behavior = textOf(params['payment_behavior']);
  const lines = linesIn(call, params['items'], true);
  const [terms, end] = [termsIn(params, lines), endIn(params)];
  const paysLater = behavior === 'default_incomplete' || dueOf(lines, terms) === 0;
  const method = paysLater ? undefined : attempted(call, terms.default_payment_method ?? usualMethodOf(call, customer));
  const decline = method === undefined ? undefined : declineOf(account, method);
  if (decline !== undefined && behavior === 'error_if_incomplete')
    throw new StripeError(402, decline.message, { type: 'card_error', ...decline });
  // Stripe tells of it only when this call is over, so with the status that it has then.
  const events: Parameters<Call['emit']>[] = [];
  const within: Call = { ...call, emit: (...event) => void events.push(event) };
  const subscription = subscribe(within, customer, lines, terms);
  scheduleEnd(subscription, end);
  if (objectOf(params['payment_settings'])['save_default_payment_method'] === 'on_subscription')
    saveCard(call, subscription);
  const isCutShort =
    subscription['cancel_at'] !== null && subscription['cancel_at'] < subscription['current_period_end'];
  // Stripe would charge only a part of the price.
  if (isCutShort && terms.trial_end === null && params['proration_behavior'] !== 'none') call.lacks('cancel_at');
  try {
    if (method !== undefined) payInvoice(within, subscription['latest_invoice'], method);
  } catch (error) {
    if (decline === undefined) throw error;
  }
  for (const [type, item] of events) if (type !== 'customer.subscription.updated') call.emit(type, item);
  return subscription;
}

function running({ account, id }: Call): Item {
  const subscription = account.get('subscription', id);
  if (subscription['status'] === 'canceled') throw new StripeError(400, `${id} is canceled`);
  return subscription;
}

/** The difference goes on the next invoice, which never comes. Stripe bills other changes at once. */
function changeItem(call: Call, subscription: Item, line: Params): void {
  const item = call.account.find(line['id']);
  if (item === undefined) return void call.lacks('items');
  const old = item['price'];
  const price = ['price', 'plan', 'price_data'].some((name) => name in line) ? priceIn(call, line) : old;
  const quantity = wholeNumber(line, 'quantity', price === old ? item['quantity'] : 1);
  if (price === old && quantity === item['quantity']) return;
  const keepsPeriod = ['interval', 'interval_count'].every((name) => price.recurring?.[name] === old.recurring[name]);
  if (subscription['status'] !== 'trialing' && (!keepsPeriod || old.unit_amount === 0)) call.lacks('items');
  Object.assign(item, { price, quantity });
  setItems(subscription, subscription['items'].data);
  call.countAs({ name: 'plan_changes', values: valuesOf(call.account, subscription, price.unit_amount * quantity) });
}

function update(call: Call): Item {
  const { account, params } = call;
  const subscription = running(call);
  const before = structuredClone(subscription);
  for (const line of listOf(params['items'])) changeItem(call, subscription, objectOf(line));
  scheduleEnd(subscription, params);
  const isEnding = subscription['cancel_at'] !== null;
  if (isEnding !== (before['cancel_at'] !== null))
    call.countAs({ name: isEnding ? 'cancellations' : 'resumptions', values: valuesOf(account, subscription, 0) });
  if ('default_payment_method' in params)
    subscription['default_payment_method'] = textOf(params['default_payment_method']) ?? null;
  updated(subscription, params);
  const changes = Object.entries(before).filter(
    ([name, was]) => JSON.stringify(was) !== JSON.stringify(subscription[name]),
  );
  if (changes.length > 0) call.emit('customer.subscription.updated', subscription, Object.fromEntries(changes));
  return subscription;
}

export function cancel(call: Call): Item {
  const { account, id } = call;
  const subscription = account.get('subscription', id);
  if (subscription['status'] === 'canceled')
    throw new StripeError(404, `No such subscription: '${id}'`, { code: 'resource_missing', param: 'id' });
  // One that was never paid was no effect, so neither is its end.
  if (subscription['status'] === 'incomplete') {
    const invoice = Object.assign(account.get('invoice', subscription['latest_invoice']), { status: 'void' });
    account.get('payment_intent', invoice['payment_intent'])['status'] = 'canceled';
  } else call.countAs({ name: 'cancellations', values: valuesOf(account, subscription, 0) });
  Object.assign(subscription, { status: 'canceled', canceled_at: nowSeconds(), ended_at: nowSeconds() });
  call.emit('customer.subscription.deleted', subscription);
  return subscription;
}

export const subscriptions: Operations = {
  'POST /v1/subscriptions': create,
  'POST /v1/subscriptions/:id': update,
  'DELETE /v1/subscriptions/:id': cancel,
  'GET /v1/subscriptions'(call) {
    const { status, price } = call.params;
    const hasPrice = ({ items }: Item): boolean => !price || items.data.some((one: Item) => one['price'].id === price);
    // Canceled ones are listed only on request.
    return list(call, 'subscription', (one) => hasPrice(one) && (status !== undefined || one['status'] !== 'canceled'));
  },
  'POST /v1/invoices/:id/pay'(call) {
    const { customer, paid, subscription } = call.account.get('invoice', call.id);
    if (paid) throw new StripeError(400, 'this invoice is paid already');
    const method = textOf(call.params['payment_method']) ?? call.account.find(subscription)?.['default_payment_method'];
    return payInvoice(call, call.id, method ?? usualMethodOf(call, customer));
  },
};
