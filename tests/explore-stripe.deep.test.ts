import { describe } from 'vitest';
import { hasPythonModule } from './test-support/needs.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { testStripeShop } from './test-support/stripe-shop.ts';

const canRun = hasOwnNetworksAnd('redis-server') && ['stripe', 'redis'].every((name) => hasPythonModule(name));

describe.runIf(canRun)("two replicas with Stripe's SDK for Python", () => testStripeShop('python3 api.py'));
