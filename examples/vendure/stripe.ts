// A guest buys two mugs, and pays through Vendure's own plugin for Stripe.
import { compose, defineJourney, defineTarget, standIn, stripeStandIn } from 'seamproof';
import { guest } from './target.ts';

export default defineTarget({
  name: 'vendure-stripe',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'server',
  horizon: '5s',
  standIns: {
    'api.stripe.com': stripeStandIn({
      webhooks: {
        role: 'server',
        path: '/payments/stripe',
        secret: 'whsec_test_only',
        events: ['payment_intent.succeeded', 'payment_intent.payment_failed'],
      },
    }),
    'mail.example': standIn({ routes: { 'POST /send': (_r, { id }) => Response.json({ id }) } }),
  },
});

export const buy = defineJourney({
  name: 'buy',
  async run(t) {
    const post = (json: object) => t.fetch('/shop-api', { method: 'POST', json });
    await guest(`${t.id('customer')}@shop.example`, post).prepare();
    await post({ query: 'mutation AddAnother { addItemToOrder(productVariantId: 1, quantity: 1) { __typename } }' });
    const { data } = await (await post({ query: 'mutation Intent { secret: createStripePaymentIntent }' })).json();
    await t.fetch(`http://api.stripe.com/pay/${data.secret}`, { method: 'POST' });
  },
});
