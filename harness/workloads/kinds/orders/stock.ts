/**
 * Many customers order three SKUs with too little stock, one to three units each, and wait for the result. Soon
 * everything is sold, and most orders are rejected. Other customers read the stock meanwhile. Overselling shows here
 * first.
 */

import { notJudgedOfOrders } from '../../../../core/contracts/orders.ts';
import {
  createRandom,
  generate,
  mix,
  type OperationTemplate,
  type Random,
  type Seed,
  unfold,
} from '../../generator/index.ts';
import { withLoad } from '../workload.ts';
import { type PlaceOrderValue, placeOrder, readStock } from './order-calls.ts';

export const hotSkus: readonly string[] = ['hot-1', 'hot-2', 'hot-3'];
const placeWeight = 7;
const readWeight = 3;
const customerCount = 100;
const largestQuantity = 3;
const largestAmountCents = 50_000;

interface Placements {
  readonly keyPrefix: string;
  readonly random: Random;
  readonly placed: number;
}

function drawPlacement({ keyPrefix, random: before, placed }: Placements): {
  readonly template: OperationTemplate;
  readonly next: Placements;
} {
  const random = before.clone();
  const value: PlaceOrderValue = {
    orderKey: `${keyPrefix}-${placed + 1}`,
    customer: `customer-${random.int(1, customerCount)}`,
    amountCents: random.int(1, largestAmountCents),
    items: [{ sku: random.pick(hotSkus), quantity: random.int(1, largestQuantity) }],
    wait: 'terminal',
  };
  return {
    template: { f: 'place-order', key: value.orderKey, value },
    next: { keyPrefix, random, placed: placed + 1 },
  };
}

export const stock = withLoad({
  name: 'stock',
  description: 'A rush on three SKUs with too little stock, watched by readers.',
  // Two orders must meet at the last unit.
  defaults: { ratePerSecond: 20, concurrency: 60, opDeadlineMs: 10_000, arrivals: 'bursts' },
  checkers: ['saga', 'answers', 'exactly-once', 'acknowledged-loss', 'availability', 'latency', 'stats'],
  needsBooks: true,
  notJudged: notJudgedOfOrders,
  functions: { 'place-order': placeOrder, 'read-stock': readStock },
  operations: (seed: Seed, keySuffix = '') =>
    mix(createRandom(seed, 'workload/stock/kinds'), [
      {
        weight: placeWeight,
        generator: unfold<Placements>({
          state: {
            keyPrefix: `stock-${seed}${keySuffix}`,
            random: createRandom(seed, 'workload/stock/placements'),
            placed: 0,
          },
          draw: drawPlacement,
        }),
      },
      {
        weight: readWeight,
        generator: generate(createRandom(seed, 'workload/stock/reads'), (random) => ({
          f: 'read-stock',
          key: random.pick(hotSkus),
        })),
      },
    ]),
});
