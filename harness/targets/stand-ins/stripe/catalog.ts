/** Customers, their payment methods, products and prices. None of these moves money. */
import type { Account, Call, Item, Operations } from './account.ts';
import { cardOf } from './cards.ts';
import { listOf, objectOf, type Params, required, StripeError, textOf, wholeNumber } from './params.ts';

export function addPrice(account: Account, params: Params, id?: string): Item {
  const interval = textOf(objectOf(params['recurring'])['interval']);
  const fields = {
    ...(id !== undefined && { id }),
    active: true,
    currency: required(params, 'currency').toLowerCase(),
    lookup_key: textOf(params['lookup_key']) ?? null,
    product: textOf(params['product']) ?? account.add('product', { ...objectOf(params['product_data']) }).id,
    recurring:
      interval === undefined
        ? null
        : { interval, interval_count: wholeNumber(objectOf(params['recurring']), 'interval_count', 1) },
    type: interval === undefined ? 'one_time' : 'recurring',
    unit_amount: wholeNumber(params, 'unit_amount'),
  };
  return account.add('price', fields, params);
}

/** The items of a subscription, or of a Checkout session. */
export function linesIn({ account }: Call, given: Params[string]): readonly Item[] {
  const lines = listOf(given).map(objectOf);
  if (lines.length === 0) throw new StripeError(400, 'there must be an item', { code: 'parameter_missing' });
  return lines.map((line, at) => {
    const id = textOf(line['price']);
    // It was made in the dashboard, so the test must tell.
    if (id !== undefined && account.find(id) === undefined)
      throw new Error(`it has no price ${id}; add prices: { '${id}': { amount: 1900, interval: 'month' } }`);
    const price = id === undefined ? addPrice(account, objectOf(line['price_data'])) : account.get('price', id);
    const quantity = wholeNumber(line, 'quantity', 1);
    return { id: `li_${at}`, object: 'item', price, quantity, amount_total: price['unit_amount'] * quantity };
  });
}

export const totalOf = (lines: readonly Item[]): number => lines.reduce((sum, line) => sum + line['amount_total'], 0);

const addMethod = (account: Account, card: string, params?: Params): Item =>
  account.add('payment_method', { type: 'card', card: cardOf(card), customer: null, test_card: card }, params);

export function addCustomer(account: Account, params: Params): Item {
  const { expand: _, metadata: __, payment_method: ___, source, invoice_settings: settings, ...rest } = params;
  const method = textOf(objectOf(settings)['default_payment_method']) ?? textOf(source) ?? null;
  return account.add(
    'customer',
    { email: null, name: null, ...rest, invoice_settings: { default_payment_method: method } },
    params,
  );
}

export const catalog: Operations = {
  'POST /v1/customers': ({ account, params }) => addCustomer(account, params),
  'DELETE /v1/customers/:id': ({ account, id }) => Object.assign(account.get('customer', id), { deleted: true }),
  'POST /v1/products': ({ account, params }) =>
    account.add('product', { active: true, name: required(params, 'name') }, params),
  'POST /v1/prices': ({ account, params }) => addPrice(account, params),
  'POST /v1/payment_methods'({ account, params }) {
    const card = objectOf(params['card']);
    return addMethod(account, textOf(card['token']) ?? required(card, 'number'), params);
  },
  'POST /v1/payment_methods/:id/attach'({ account, params, id }) {
    const customer = account.get('customer', required(params, 'customer')).id;
    return Object.assign(id.startsWith('pm_card_') ? addMethod(account, id) : account.get('payment_method', id), {
      customer,
    });
  },
};
