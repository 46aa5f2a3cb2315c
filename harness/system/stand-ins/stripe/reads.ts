/** What all objects of the API have in common: they are retrieved, listed, searched and expanded. */
import {
  type Account,
  type Call,
  type Item,
  type Kind,
  listed,
  nowSeconds,
  type Operation,
  type Operations,
} from './account.ts';
import { methodOf } from './cards.ts';
import { listOf, type Params, required, textOf, wholeNumber } from './params.ts';

const paths: Readonly<Record<string, Kind>> = {
  accounts: 'account',
  'billing_portal/configurations': 'billing_portal.configuration',
  charges: 'charge',
  'checkout/sessions': 'checkout.session',
  customers: 'customer',
  invoices: 'invoice',
  payment_intents: 'payment_intent',
  payment_methods: 'payment_method',
  prices: 'price',
  products: 'product',
  refunds: 'refund',
  setup_intents: 'setup_intent',
  subscription_items: 'subscription_item',
  subscriptions: 'subscription',
};

/** The operators of a search, and those of a range in a list. */
function compares(actual: unknown, operator: string, wanted: string): boolean {
  const [is, given] = [String(actual).toLowerCase(), wanted.toLowerCase()];
  if (operator === '~') return is.includes(given);
  if (is === given) return /[:=e]/.test(operator);
  return Number(is) > Number(given) ? /^[>g]/.test(operator) : /^[<l]/.test(operator);
}

function fits(actual: unknown, wanted: Params[string]): boolean {
  if (typeof wanted !== 'object') return wanted === 'all' || compares(actual, ':', wanted ?? '');
  return Object.entries(wanted).every(([key, inner]) =>
    /^[gl]te?$/.test(key) ? compares(actual, key, textOf(inner) ?? '') : fits(Object(actual)[key], inner),
  );
}

function pageOf(all: readonly Item[], params: Params, cursor: string): [data: readonly Item[], hasMore: boolean] {
  const [after, limit] = [params[cursor], wholeNumber(params, 'limit', 10)];
  const rest = all.slice(1 + all.findIndex(({ id }) => id === after));
  return [rest.slice(0, limit), rest.length > limit];
}

/** A parameter with the name of a field is a filter. */
export function list({ account, params }: Call, kind: Kind, isWanted = (_: Item): boolean => true): object {
  const all = account.all(kind);
  const filters = Object.keys(params)
    .filter((name) => all.every((item) => name in item))
    // The copy reads all of a filter, also if no item gets that far.
    .map((name): [string, Params[string]] => [name, JSON.parse(JSON.stringify(params[name]))]);
  const found = all.filter((item) => isWanted(item) && filters.every(([name, wanted]) => fits(item[name], wanted)));
  return listed(...pageOf(found, params, 'starting_after'));
}

const clause = /(-?)([\w.]+)(?:\[["'](.*?)["']\])?\s*([:~=]|[<>]=?)\s*(?:(["'])((?:\\.|[^\\])*?)\5|(\S+))/g;

const searchLagSeconds = 60;
/** A search for one of these may be all that prevents a second payment. */
const ofPayments: readonly Kind[] = ['charge', 'invoice', 'payment_intent', 'subscription'];

/** Unlike Stripe's, it finds an object as soon as that is made. */
function search({ account, params, lacks }: Call, kind: Kind): object {
  const query = required(params, 'query');
  const between = query.replace(clause, ' ');
  if (/\S/.test(between.replace(/AND|OR/gi, ''))) throw new Error(`it can't read the query ${query}`);
  const found = account.all(kind).filter((item) => {
    const results = [...query.matchAll(clause)].map(([, not, field = '', key, operator = '', , quoted, bare = '']) => {
      const actual = [...field.split('.'), key ?? []].flat().reduce((at, name) => at?.[name], item);
      return compares(actual ?? null, operator, quoted?.replace(/\\(.)/g, '$1') ?? bare) === (not === '');
    });
    return /OR/i.test(between) ? results.includes(true) : !results.includes(false);
  });
  if (ofPayments.includes(kind) && found.some(({ created }) => nowSeconds() - created < searchLagSeconds))
    lacks('search', `has found a new ${kind} that Stripe's search may miss for a minute`);
  const [data, hasMore] = pageOf(found, params, 'page');
  return { ...listed(data, hasMore), object: 'search_result', next_page: hasMore ? data.at(-1)?.id : null };
}

export const reads: Operations = {
  ...Object.fromEntries(
    Object.entries(paths).flatMap(([path, kind]): [string, Operation][] => [
      [`GET /v1/${path}`, (call) => list(call, kind)],
      [`GET /v1/${path}/search`, (call) => search(call, kind)],
      [`GET /v1/${path}/:id`, ({ account, id }) => account.get(kind, id)],
    ]),
  ),
  'GET /v1/account': ({ account }) => account.all('account')[0] ?? account.add('account', {}),
  'GET /v1/customers/:id/payment_methods': (call) =>
    list(call, 'payment_method', ({ customer }) => customer === call.id),
  'GET /v1/invoices/:id/lines': (call) => list(call, 'line_item', ({ invoice }) => invoice === call.id),
  'GET /v1/invoices/upcoming'() {
    throw new Error('no time passes there; add this route to `routes`');
  },
};

/** The lists that an object has only on request. */
function included(account: Account, { id, object }: Item, key: string): object | undefined {
  const all = (kind: Kind, field: string): readonly Item[] => account.all(kind).filter((one) => one[field] === id);
  if (object === 'checkout.session' && key === 'line_items') return listed(all('item', 'session').toReversed());
  if (object === 'charge' && key === 'refunds') return listed(all('refund', 'charge'));
  if (object !== 'customer') return undefined;
  if (key === 'subscriptions')
    return listed(all('subscription', 'customer').filter(({ status }) => status !== 'canceled'));
  return key === 'sources' || key === 'tax_ids' ? listed([]) : undefined;
}

/** A copy, with objects in place of the ids that `expand` names, as in `latest_invoice.payment_intent`. */
export function expanded(account: Account, result: object, { expand }: Params): unknown {
  const into = (value: unknown, path: readonly string[]): unknown => {
    if (Array.isArray(value)) return value.map((one) => into(one, path));
    const [key, ...rest] = path;
    const isTestCard = typeof value === 'string' && value.startsWith('pm_card_');
    const whole = isTestCard ? methodOf(account, value) : (account.find(value) ?? value);
    if (key === undefined || typeof whole !== 'object' || whole === null) return whole;
    const inner = Object.hasOwn(whole, key) ? Reflect.get(whole, key) : included(account, whole as Item, key);
    return { ...whole, [key]: into(inner, rest) };
  };
  return listOf(expand).reduce<unknown>((now, path) => into(now, textOf(path)?.split('.') ?? []), result);
}
