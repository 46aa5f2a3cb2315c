import { describe } from 'vitest';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { testStripeShop } from './test-support/stripe-shop.ts';

describe.runIf(hasOwnNetworksAnd('redis-server'))("two replicas with Stripe's SDK for Node.js", () =>
  testStripeShop('node api.mjs'),
);
