/** The stand-in for Stripe, with its SDK, and a shop that checks the signatures of its events. */
import { text } from 'node:stream/consumers';
import Stripe from 'stripe';
import { vi } from 'vitest';
import { type StripeOptions, stripeStandIn } from '../stripe/index.ts';
import { type Opened, openStandIn, served } from './open.ts';

export const secret = 'whsec_of_the_shop';

interface OpenedStripe extends Opened {
  readonly stripe: Stripe;
  readonly pay: (id: string | null | undefined, query?: string) => Promise<Response>;
  readonly effects: () => readonly string[];
  /** Their types, once all have arrived. */
  readonly events: () => Promise<readonly string[]>;
}

export async function openStripe(
  options: StripeOptions = {},
  environment: Record<string, string> = {},
): Promise<OpenedStripe> {
  const events: string[] = [];
  const shop = await served((request, response) => {
    void text(request).then((body) => {
      events.push(Stripe.webhooks.constructEvent(body, String(request.headers['stripe-signature']), secret).type);
      response.end();
    });
  });
  const variables = Object.entries({ STRIPE_WEBHOOK_SECRET: secret, ...environment }).map(([name, value]) => ({
    role: 'api',
    name,
    value,
  }));
  const definition = stripeStandIn({ webhooks: { role: 'api', path: '/stripe' }, ...options });
  const opened = await openStandIn('stripe.example', definition, { variables, urlsOf: async () => [shop] });
  const { host, port, url, calls } = opened;
  return {
    ...opened,
    stripe: new Stripe('sk_test_1', { host, port, protocol: 'http', maxNetworkRetries: 0, telemetry: false }),
    pay: (id, query = '') => fetch(`${url}/pay/${id}${query}`, { method: 'POST' }),
    effects: () =>
      calls.flatMap(({ isEffect, countsAs }) =>
        isEffect ? `${countsAs?.name} ${Reflect.get(countsAs?.values ?? {}, 'amount')}` : [],
      ),
    events: () => vi.waitUntil(() => opened.pendingWork() === undefined, { timeout: 20_000 }).then(() => events),
  };
}
