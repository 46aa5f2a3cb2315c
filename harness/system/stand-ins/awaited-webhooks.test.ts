import { expect, test } from 'vitest';
import { awaitedWebhooks } from './awaited-webhooks.ts';
import { stripeStandIn } from './stripe/index.ts';

const standIns = {
  'api.stripe.com': stripeStandIn(),
  'pay.example': { routes: {} },
  'webhook.example': { routes: {} },
};

test.each<[Record<string, string>, string[]]>([
  [{ Stripe__WebhookSecret: 'x' }, ['api.stripe.com']],
  [{ EVENTS: 'whsec_x' }, ['api.stripe.com']],
  [{ PAY_WEBHOOK_SIGNING_KEY: 'x' }, ['pay.example']],
  [{ STRIPE_SECRET_KEY: 'x', STRIPE_WEBHOOK_SECRET: '', OUR_WEBHOOK_SECRET: 'x' }, []],
])('a service with %j awaits webhooks of %j', (environment, expected) => {
  const awaited = awaitedWebhooks(standIns, new Map([['api', { environment, command: [] }]]));
  expect(awaited.map(({ standIn }) => standIn)).toEqual(expected);
});
