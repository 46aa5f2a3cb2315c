/** Customers, and the cards that they save. None of this moves money. */
import { type Call, customerIn, type Item, listed, type Operations, updated, withSecret } from './account.ts';
import { declineOf, methodOf } from './cards.ts';
import { isTrue, objectOf, type Params, required, StripeError, textOf } from './params.ts';
import { cancel } from './subscriptions.ts';

export const attach = ({ account }: Call, card: string, customer: string | null): Item =>
  Object.assign(methodOf(account, card), { customer });

function withCards(call: Call, customer: Item): Item {
  const { payment_method: added, source, invoice_settings: settings } = call.params;
  const usual = objectOf(settings)['default_payment_method'] ?? source;
  // One that only a browser has made is not known here.
  if (typeof added === 'string' && (added.startsWith('pm_card_') || call.account.find(added)))
    attach(call, added, customer.id);
  if (usual !== undefined) customer['invoice_settings'].default_payment_method = textOf(usual) ?? null;
  return customer;
}

export function createSetup({ account }: Call, fields: object, params?: Params): Item {
  return withSecret(account.add('setup_intent', { status: 'requires_payment_method', ...fields }, params));
}

/** Throws if the card is declined. */
export function confirmSetup(call: Call, intent: Item, given?: string): Item {
  if (intent['status'] === 'succeeded')
    throw new StripeError(400, 'this SetupIntent has succeeded already', { code: 'setup_intent_unexpected_state' });
  const card = given ?? required(intent, 'payment_method');
  const decline = declineOf(call.account, card);
  if (decline !== undefined) throw new StripeError(402, decline.message, { type: 'card_error', ...decline });
  Object.assign(intent, { status: 'succeeded', payment_method: attach(call, card, intent['customer']).id });
  call.emit('setup_intent.succeeded', intent);
  return intent;
}

export const customers: Operations = {
  'POST /v1/customers': (call) => withCards(call, call.account.add('customer', {}, call.params)),
  'POST /v1/customers/:id': (call) => withCards(call, updated(call.account.get('customer', call.id), call.params)),
  // Only this route still knows a deleted one.
  'GET /v1/customers/:id': ({ account, id }) =>
    account.find(id)?.['deleted'] === true ? { id, object: 'customer', deleted: true } : account.get('customer', id),
  'DELETE /v1/customers/:id'(call) {
    for (const { id, customer, status } of call.account.all('subscription'))
      if (customer === call.id && status !== 'canceled') cancel({ ...call, id });
    return Object.assign(call.account.get('customer', call.id), { deleted: true });
  },
  'GET /v1/customers/:id/tax_ids': () => listed([]),
  'POST /v1/payment_methods'({ account, params }) {
    const card = objectOf(params['card']);
    return updated(methodOf(account, textOf(card['token']) ?? required(card, 'number')), params);
  },
  'GET /v1/payment_methods/:id': ({ account, id }) =>
    id.startsWith('pm_card_') ? { ...methodOf(account, id), id } : account.get('payment_method', id),
  'POST /v1/payment_methods/:id/attach': (call) =>
    attach(call, call.id, call.account.get('customer', required(call.params, 'customer')).id),
  'POST /v1/payment_methods/:id/detach': (call) => attach(call, call.id, null),
  'POST /v1/setup_intents'(call) {
    const card = textOf(call.params['payment_method']);
    const withCard = card && { payment_method: card, status: 'requires_confirmation' };
    const intent = createSetup(call, { customer: customerIn(call), ...withCard }, call.params);
    return isTrue(call.params['confirm']) ? confirmSetup(call, intent) : intent;
  },
  'POST /v1/setup_intents/:id/confirm': (call) =>
    confirmSetup(
      call,
      updated(call.account.get('setup_intent', call.id), call.params),
      textOf(call.params['payment_method']),
    ),
};
