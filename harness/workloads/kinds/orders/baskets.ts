/** What customers order, and for how much. */
import type { OrderPromises } from '../../../../core/evidence/orders.ts';
import type { Random } from '../../generator/index.ts';
import type { PlaceOrderValue } from './order-calls.ts';

export type Basket = Pick<PlaceOrderValue, 'customer' | 'amountCents' | 'items'>;

const skuCount = 50;
const customerCount = 100;
const linesMax = 3;
const quantityMax = 5;
/**
 * Share of the orders that contain something scarce, and the most units that they ask for. Half a minute sells a few
 * hundred units.
 */
const scarceShare = 0.08;
const scarceQuantityMax = 20;
/** Most of them ask for the same SKU, so that it sells out early. The others show how the last units are sold. */
const hottestShare = 0.7;
/** Amounts that most shops accept. */
const usualAmountMax = 2 ** 19;

export function drawBasket(random: Random, promises: OrderPromises): Basket {
  const customer = `customer-${random.int(1, customerCount)}`;
  const amountCents = drawAmount(random, promises);
  const lines = random.int(1, linesMax);
  const skus = new Set<string>();
  while (skus.size < lines) skus.add(`sku-${random.int(1, skuCount)}`);
  const items = [...skus].map((sku) => ({ sku, quantity: random.int(1, quantityMax) }));
  const { scarceSkus = [] } = promises;
  const [hottest] = scarceSkus;
  if (hottest === undefined || !random.chance(scarceShare)) return { customer, amountCents, items };
  const sku = random.chance(hottestShare) ? hottest : random.pick(scarceSkus);
  // In any place, so that a shop that is out of stock may have reserved other lines before.
  const scarce = { sku, quantity: random.int(1, scarceQuantityMax) };
  return { customer, amountCents, items: random.shuffle([...items.slice(1), scarce]) };
}

/**
 * Small and large amounts are equally likely, and most are odd: so amounts hardly ever repeat, and a wrong balance
 * shows which order caused it. Some are at the limit, and some would be small or negative if they were cut
 * to 32 bits.
 */
function drawAmount(random: Random, { declinesAboveCents }: OrderPromises): number {
  const usual = Math.max(1, Math.floor(usualAmountMax ** random.float()));
  const kind = random.float();
  if (kind < 0.03) return 1;
  if (declinesAboveCents === undefined || kind >= 0.1) return usual;
  if (kind < 0.05) return declinesAboveCents;
  if (kind < 0.08) return declinesAboveCents + (kind < 0.07 ? 1 : usual);
  return 2 ** (kind < 0.09 ? 31 : 32) + usual;
}

/**
 * The same order with one detail changed, each in turn. Nested details too, because a shop may compare only what it
 * sees first.
 */
export function withOneChange<Value extends Basket>(value: Value, turn: number, random: Random): Value {
  const { customer, amountCents, items } = value;
  const changed = random.int(0, items.length - 1);
  const changes: readonly Partial<Basket>[] = [
    { amountCents: amountCents === 1 ? 2 : amountCents - 1 },
    { customer: `${customer}-too` },
    { items: items.map((item, at) => (at === changed ? { ...item, quantity: item.quantity + 1 } : item)) },
  ];
  return { ...value, ...changes[turn % changes.length] };
}
