/** A stand-in for Stripe's API, for its official SDKs. See docs/guides/stand-ins.md#stripe. */
import { z } from 'zod';
import { requireShape } from '../../../user-code/index.ts';
import { type Dialect, type ProviderContext, type StandIn, type StandInHandler, standIn } from '../definition.ts';
import type { Provider } from '../providers/provider.ts';
import { freshId } from '../respond.ts';
import { routerOf, withOwnRoutes } from '../routes.ts';
import { Account, type Call, eventTypes, type Operation } from './account.ts';
import { addCatalogOfVariables, addPrice, catalog } from './catalog.ts';
import { checkout } from './checkout.ts';
import { customers } from './customers.ts';
import { emitterOf } from './events.ts';
import { pages } from './pages.ts';
import { paramsIn, StripeError } from './params.ts';
import { payments } from './payments.ts';
import { expanded, reads } from './reads.ts';
import { subscriptions } from './subscriptions.ts';
import { watched } from './unread.ts';

/** What you would set up in Stripe's dashboard. */
export interface StripeOptions {
  /**
   * Where events go. Absent: none are sent. `secret` is by default that in the role's variables. `events`: only these.
   */
  readonly webhooks?: {
    readonly role: string;
    readonly path: string;
    readonly secret?: string;
    readonly events?: readonly string[];
  };
  /**
   * By their ids. `amount` is in cents, and `currency` is `usd` by default. With `interval`, it recurs. Absent: prices
   * are made up.
   */
  readonly prices?: Readonly<
    Record<
      string,
      { readonly amount: number; readonly currency?: string; readonly interval?: 'day' | 'week' | 'month' | 'year' }
    >
  >;
  /** Parameters that it doesn't implement and may pass over, such as `application_fee_amount`. */
  readonly ignore?: readonly string[];
  /** Routes that the stand-in lacks, or that are to answer otherwise. */
  readonly routes?: StandIn['routes'];
}

const schema = z.strictObject({
  webhooks: z
    .strictObject({
      role: z.string().min(1),
      path: z.string().startsWith('/', "expected a path such as '/webhooks/stripe'"),
      secret: z.string().min(1).optional(),
      events: z.array(z.enum(eventTypes)).optional(),
    })
    .optional(),
  prices: z
    .record(
      z.string(),
      z.strictObject({
        amount: z.int().min(0),
        currency: z.string().length(3).optional(),
        interval: z.enum(['day', 'week', 'month', 'year']).optional(),
      }),
    )
    .optional(),
  ignore: z.array(z.string()).optional(),
  routes: z.record(z.string(), z.unknown()).optional(),
});
const example = "stripeStandIn({ webhooks: { role: 'api', path: '/webhooks/stripe', secret: 'whsec_test' } })";

const dialect: Dialect = {
  provider: 'stripe',
  errorOf: (_status, message) => ({ error: { type: 'invalid_request_error', message } }),
  guess: () => ({ id: freshId(), object: 'list', data: [], has_more: false, metadata: {} }),
  takesMoney: true,
  hasOneScope: true,
  // A request that fails its validation has not begun, and may be fixed under the same key.
  keeps: (status) => status !== 400 && status !== 404,
  reusedKey: {
    status: 400,
    body: { error: { type: 'idempotency_error', message: 'this key was used for another request' } },
  },
  replayHeader: 'idempotent-replayed',
};

const operations = { ...reads, ...catalog, ...customers, ...payments, ...subscriptions, ...checkout, ...pages };

/**
 * A stand-in for `api.stripe.com` that keeps state: customers, payment intents, Checkout sessions, refunds and
 * subscriptions. Only what moves money is an effect. See docs/guides/stand-ins.md.
 */
export function stripeStandIn(options: StripeOptions = {}): StandIn {
  requireShape('stripeStandIn', schema, options, example);
  const { webhooks, prices, ignore = [] } = options;
  /** A fresh system gets a fresh account, or its seeds would be there twice. */
  const accounts = new WeakMap<object, Account>();
  const open = (call: Call): void => {
    accounts.set(call.deployment, call.account);
    for (const [id, { amount, currency = 'usd', interval }] of Object.entries(prices ?? {}))
      addPrice(call.account, { unit_amount: String(amount), currency, recurring: { interval } }, { id });
    if (prices === undefined) addCatalogOfVariables(call);
  };
  /** Some SDKs refuse an event of another version than their own, and a person's call names none. */
  let version: string | null = null;
  const usersRouter = routerOf(options.routes ?? {});
  const handlerOf =
    (route: string, operation: Operation): StandInHandler =>
    async (request, given) => {
      const context = given as ProviderContext;
      const { host, pathname, search } = new URL(request.url);
      const outranked = usersRouter(request.method, pathname)?.route;
      if (outranked !== undefined)
        context.remark(
          `answers ${route} itself, not with your ${outranked}; to replace it, add '${route}' to \`routes\``,
        );
      const { params, unread } = watched(paramsIn(`${search.slice(1)}&${await request.text()}`));
      const { deployment } = context;
      const account = accounts.get(deployment) ?? new Account();
      const origin = deployment.origins.get(host);
      version = request.headers.get('stripe-version') ?? version;
      const call: Call = {
        ...context,
        account,
        params,
        id: context.params['id'] ?? '',
        makesUpPrices: prices === undefined,
        // Browser tests wait for a URL that has the name of the site in it.
        siteOf: (site) => (origin === undefined ? `http://${host}` : `${origin}/${site}`),
        emit: emitterOf(webhooks, version, context),
        lacks(name, what = `doesn't carry out ${name} of ${route}`) {
          if (!ignore.includes(name))
            context.mistake(
              `${what}, which may change what is paid; if your journeys don't depend on it, give stripeStandIn ignore: ['${name}']`,
            );
        },
        nameUnread() {
          for (const name of unread(ignore)) call.lacks(name);
        },
      };
      if (!accounts.has(deployment)) open(call);
      context.countAs(null);
      try {
        const result = await operation(call);
        const response = result instanceof Response ? result : Response.json(expanded(account, result, params));
        if (!(route in pages)) call.nameUnread();
        return response;
      } catch (error) {
        if (!(error instanceof StripeError)) throw error;
        return Response.json({ error: error.details }, { status: error.status });
      }
    };
  const own = Object.entries(operations).map(([route, one]) => [route, handlerOf(route, one)]);
  const routes = withOwnRoutes(Object.fromEntries(own), options.routes);
  return standIn({
    idempotency: 'Idempotency-Key',
    routes,
    dialect: { ...dialect, webhooksTo: options.webhooks?.role },
  });
}

export const stripe: Provider = {
  hosts: ['api.stripe.com'],
  packages: ['stripe', 'dj-stripe', 'stripe/stripe-go', 'stripe/stripe-php', 'laravel/cashier', 'stripe-java'],
  // Not the secret of webhooks, and not the key for browsers.
  keyVariables: /^(?!.*(?:HOOK|SIGNING|ENDPOINT|_WH_|PUBLI))(?:.*_)?STRIPE_\w*(?:KEY|SECRET)(?:_LIVE|_TEST)?$/i,
  placeholderKey: `sk_test_${'0'.repeat(24)}`,
  standIn: stripeStandIn,
};
