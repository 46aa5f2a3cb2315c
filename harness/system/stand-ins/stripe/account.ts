/** What one account of Stripe has, and what a request can do there. */
import type { ProviderContext } from '../definition.ts';
import { freshId } from '../respond.ts';
import { blanks, wordsIn } from './blanks.ts';
import { objectOf, type Params, StripeError, textOf } from './params.ts';

/** An object of the API. Its further fields are those of Stripe's reference. */
export type Item = { id: string; object: string } & Record<string, ReturnType<typeof JSON.parse>>;

export const eventTypes = [
  'charge.refunded',
  'charge.succeeded',
  'checkout.session.completed',
  'checkout.session.expired',
  'customer.subscription.created',
  'customer.subscription.deleted',
  'customer.subscription.updated',
  'invoice.paid',
  'invoice.payment_failed',
  'invoice.payment_succeeded',
  'payment_intent.amount_capturable_updated',
  'payment_intent.canceled',
  'payment_intent.payment_failed',
  'payment_intent.succeeded',
  'setup_intent.succeeded',
] as const;

/** Of several effects that a call gives to `countAs`, the last counts. */
export interface Call extends Omit<ProviderContext, 'params'> {
  readonly account: Account;
  readonly params: Params;
  /** The id in its path. */
  readonly id: string;
  /** The target lists no prices. */
  readonly makesUpPrices: boolean;
  /** How the URLs of one of Stripe's sites begin. */
  readonly siteOf: (site: string) => string;
  /** Names a parameter that was read, but whose value is not carried out. `what`: other words for that. */
  readonly lacks: (parameter: string, what?: string) => void;
  /** Names all parameters that have not been read. That happens by itself, unless the route throws. */
  readonly nameUnread: () => void;
  /** `previous`: the fields that have changed, as they were. */
  emit(type: (typeof eventTypes)[number], item: Item, previous?: object): void;
}

export type Operation = (call: Call) => object | Promise<object>;
export type Operations = Readonly<Record<string, Operation>>;

export type Kind = keyof typeof blanks;

export const nowSeconds = (): number => Math.floor(Date.now() / 1000);

export const listed = (data: readonly object[], hasMore = false): object => ({
  object: 'list',
  data,
  has_more: hasMore,
  url: '',
});

/** These only describe an object. Stripe keeps them, and shows them again. */
const descriptive = wordsIn(`
  address billing_details business_name cancel_url cancellation_reason client_reference_id customer_email description
  email images individual_name locale lookup_key marketing_features name nickname phone preferred_locales reason
  receipt_email return_url setup_future_usage shipping statement_descriptor statement_descriptor_suffix success_url
  tax_behavior transfer_group ui_mode unit_label url usage`);

function plain(value: Params[string]): unknown {
  if (typeof value !== 'object') return value || null;
  const entries = Object.entries(value).map(([key, inner]) => [key, plain(inner)]);
  return '0' in value ? entries.map(([, inner]) => inner) : Object.fromEntries(entries);
}

/** An empty value removes a key from the `earlier` metadata. */
export function describedIn(params: Params, earlier: object = {}): object {
  const metadata = Object.entries({ ...earlier, ...objectOf(params['metadata']) }).filter(([, value]) => value !== '');
  const given = descriptive.filter((name) => name in params).map((name) => [name, plain(params[name])]);
  return { ...Object.fromEntries(given), metadata: Object.fromEntries(metadata) };
}

export const updated = (item: Item, params: Params): Item => Object.assign(item, describedIn(params, item['metadata']));

export const withSecret = (item: Item): Item =>
  Object.assign(item, { client_secret: `${item.id}_secret_${freshId()}` });

export class Account {
  readonly #items = new Map<string, Item>();

  add(object: Kind, fields: object, params: Params = {}): Item {
    const blank = structuredClone(blanks[object]);
    const id = `${blank.id}_${freshId()}`;
    const item = updated({ ...blank, id, object, created: nowSeconds(), livemode: false, ...fields }, params);
    this.#items.set(item.id, item);
    return item;
  }

  find(id: unknown): Item | undefined {
    return typeof id === 'string' ? this.#items.get(id) : undefined;
  }

  get(object: Kind, id: string): Item {
    const item = this.find(id);
    if (item?.object !== object || item['deleted'] === true)
      throw new StripeError(404, `No such ${object}: '${id}'`, { code: 'resource_missing' });
    return item;
  }

  /** The newest first. */
  all(object: Kind): readonly Item[] {
    return [...this.#items.values()].filter((item) => item.object === object && item['deleted'] !== true).reverse();
  }
}

/** What tells whose payment it is, and stays the same from run to run. */
export function valuesOf(
  account: Account,
  { currency, description, metadata, customer }: Item,
  amount: number,
): object {
  return { amount, currency, description, metadata, customer: account.find(customer)?.['email'] };
}

/** The id of the customer that a request names. */
export function customerIn({ account, params }: Call): string | null {
  const id = textOf(params['customer']);
  return id === undefined ? null : account.get('customer', id).id;
}
