/** Products and prices. Those of Stripe's dashboard are made up, unless the target lists them. */
import { type Account, type Call, type Item, listed, nowSeconds, type Operations, updated } from './account.ts';
import { isTrue, listOf, objectOf, type Params, required, StripeError, textOf, wholeNumber } from './params.ts';
import { list } from './reads.ts';
import { isPriceId } from './variables.ts';

const madeUpCents = 1900;
const madeUp = new WeakSet<Item>();

const addProduct = (account: Account, params: Params, id = textOf(params['id'])): Item =>
  account.add('product', { ...(id && { id }), name: id ?? 'Product', updated: nowSeconds() }, params);

const productOf = (account: Account, id: string): Item => account.find(id) ?? addProduct(account, {}, id);

function recurrenceIn(params: Params): object {
  const interval = textOf(params['interval']);
  if (interval === undefined) return { type: 'one_time', recurring: null };
  const interval_count = wholeNumber(params, 'interval_count', 1);
  const trial_period_days = wholeNumber(params, 'trial_period_days', 0) || null;
  return {
    type: 'recurring',
    recurring: { interval, interval_count, trial_period_days, meter: null, usage_type: 'licensed' },
  };
}

/** Stripe takes prices that the stand-in can't work out, so those must not look like its refusal. */
function amountIn(params: Params): number {
  // These stay unread, and are named for that.
  if ('tiers' in params || 'custom_unit_amount' in params) return 0;
  const decimal = textOf(params['unit_amount_decimal']);
  if (decimal === undefined) return wholeNumber(params, 'unit_amount');
  if (!Number.isInteger(Number(decimal))) throw new Error('it has only whole cents in unit_amount_decimal');
  return Number(decimal);
}

export function addPrice(
  account: Account,
  params: Params,
  own: { id?: string; product?: string; active?: boolean } = {},
): Item {
  const amount = amountIn(params);
  const product = own.product ?? textOf(params['product']);
  const fields = {
    currency: required(params, 'currency').toLowerCase(),
    product: (product ? productOf(account, product) : addProduct(account, objectOf(params['product_data']))).id,
    unit_amount: amount,
    unit_amount_decimal: String(amount),
    ...recurrenceIn(objectOf(params['recurring'])),
  };
  return account.add('price', { ...fields, ...own }, params);
}

/** The older form of a recurring price, which the items of a subscription still have. */
export function planOf({ recurring, unit_amount: amount, ...price }: Item): object {
  return { ...price, ...recurring, object: 'plan', amount, amount_decimal: String(amount), transform_usage: null };
}

/** `name`: of its variable, or whatever else may show its interval. */
function makeUpPrice({ account, remark }: Call, name: string, id?: string): Item {
  remark(
    `makes up the prices of your dashboard, at ${madeUpCents} cents each; for others, give stripeStandIn its \`prices\``,
  );
  const interval = /year|annual/i.test(name) ? 'year' : 'month';
  const recurring = /lifetime|one_?time/i.test(name) ? {} : { interval };
  const params = { unit_amount: String(madeUpCents), currency: 'usd', recurring, product_data: { name } };
  const price = addPrice(account, params, id === undefined ? {} : { id });
  productOf(account, price['product'])['default_price'] = price.id;
  madeUp.add(price);
  return price;
}

export function addCatalogOfVariables(call: Call): void {
  for (const variable of call.variables) {
    const { name, value } = variable;
    if (call.account.find(value) !== undefined) continue;
    if (isPriceId(variable)) makeUpPrice(call, name, value);
    else if (/^prod_\w+$/.test(value) && /STRIPE|PRODUCT/i.test(name)) productOf(call.account, value);
  }
}

const findPrice = (call: Call, id: string): Item | undefined =>
  call.account.find(id) ?? (call.makesUpPrices && id.startsWith('price_') ? makeUpPrice(call, id, id) : undefined);

export function priceIn(call: Call, line: Params): Item {
  const id = textOf(line['price']) ?? textOf(line['plan']);
  if (id === undefined) return addPrice(call.account, objectOf(line['price_data']), { active: false });
  if (findPrice(call, id) !== undefined) return call.account.get('price', id);
  // The journey goes on, so that one run names all that is missing.
  call.mistake(`has no price ${id}; add prices: { '${id}': { amount: 1900, interval: 'month' } }`);
  return makeUpPrice(call, id, id);
}

/** The items of a subscription, or of a Checkout session. */
export function linesIn(call: Call, given: Params[string], recurs: boolean): readonly Item[] {
  const lines = listOf(given).map(objectOf);
  if (lines.length === 0) throw new StripeError(400, 'there must be an item', { code: 'parameter_missing' });
  return lines.map((line) => {
    const [price, quantity] = [priceIn(call, line), wholeNumber(line, 'quantity', 1)];
    // Only its use shows whether it recurs.
    if (madeUp.has(price) && recurs === (price['recurring'] === null) && (!recurs || lines.length === 1))
      Object.assign(price, recurrenceIn(recurs ? { interval: 'month' } : {}));
    const { currency, product, unit_amount: each } = price;
    const amounts = { currency, amount_subtotal: each * quantity, amount_total: each * quantity };
    const description = productOf(call.account, product)['name'];
    return call.account.add('item', { price, quantity, description, ...amounts }, line);
  });
}

export const totalOf = (lines: readonly Item[]): number => lines.reduce((sum, line) => sum + line['amount_total'], 0);

function changed({ account, params }: Call, item: Item): Item {
  const { active, default_price: price, default_price_data: data } = params;
  if (active !== undefined) item['active'] = isTrue(active);
  if (price ?? data) item['default_price'] = price ?? addPrice(account, objectOf(data), { product: item.id }).id;
  return updated(item, params);
}

export const catalog: Operations = {
  'POST /v1/products'(call) {
    required(call.params, 'name');
    return changed(call, addProduct(call.account, call.params));
  },
  'POST /v1/products/:id': (call) => changed(call, call.account.get('product', call.id)),
  'GET /v1/products/:id/features': () => listed([]),
  'POST /v1/prices': (call) => changed(call, addPrice(call.account, call.params)),
  'POST /v1/prices/:id': (call) => changed(call, call.account.get('price', call.id)),
  'GET /v1/prices/:id': (call) => call.account.get('price', findPrice(call, call.id)?.id ?? call.id),
  'GET /v1/plans/:id': (call) => planOf(call.account.get('price', findPrice(call, call.id)?.id ?? call.id)),
  'GET /v1/prices'(call) {
    const keys = listOf(call.params['lookup_keys']).flatMap((key) => textOf(key) ?? []);
    const known = call.account.all('price').map((price) => price['lookup_key']);
    for (const key of keys) if (call.makesUpPrices && !known.includes(key)) makeUpPrice(call, key)['lookup_key'] = key;
    return list(call, 'price', (price) => keys.length === 0 || keys.includes(price['lookup_key']));
  },
};
