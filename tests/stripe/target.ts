import { compose, defineJourney, defineTarget, stripeStandIn } from 'seamproof';

export default defineTarget({
  name: 'stripe',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '1s',
  standIns: {
    'api.stripe.com': stripeStandIn({
      webhooks: {
        role: 'api',
        path: '/stripe',
        secret: 'whsec_of_the_test',
        events: ['payment_intent.succeeded', 'charge.refunded', 'customer.subscription.created', 'invoice.paid'],
      },
      prices: { price_monthly: { amount: 900, interval: 'month' } },
    }),
  },
});

export const buy = defineJourney({
  name: 'buy',
  async run(t) {
    for (const step of ['pay', 'refund', 'subscribe']) {
      await t.fetch(`/${step}?order=${t.id('order')}`, { method: 'POST', retry: true });
      // The webhooks of a step come before the next.
      await t.sleep(300);
    }
  },
});
