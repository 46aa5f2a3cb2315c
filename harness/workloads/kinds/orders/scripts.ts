/** The journeys of every shop: place an order, have one declined, cancel one. */
import { orderPromisesOf } from '../../../../core/contracts/orders.ts';
import type { Script, ScriptStep, Scripts } from '../scripts.ts';
import { type CancelOrderValue, type PlaceOrderValue, placedOrder } from './order-calls.ts';

const usualCents = 1250;

export const orderScripts: Scripts = {
  checkers: ['exactly-once', 'follow-ups', 'saga', 'answers', 'acknowledged-loss', 'causal'],
  of(target, functions) {
    const { declinesAboveCents, prices, idempotencyKeys } = orderPromisesOf(target);
    const accepted = Math.min(usualCents, declinesAboveCents ?? usualCents);
    const placing = (id: string, amountCents: number, skus = ['sku-1']): ScriptStep => {
      const items = skus.map((sku) => ({ sku, quantity: 1 }));
      const value: PlaceOrderValue = { orderKey: id, customer: 'customer-1', amountCents, items, wait: 'durable' };
      return { f: 'place-order', key: id, value, mayRepeat: idempotencyKeys !== false };
    };
    // With two items, a failure can come between them.
    const scripts: Record<string, Script> = {
      place: (id, perform) => perform(placing(id, accepted, ['sku-1', 'sku-2'])),
    };
    if (declinesAboveCents !== undefined && prices !== 'catalogue')
      scripts['declined'] = (id, perform) => perform(placing(id, declinesAboveCents + 1));
    if (functions.includes('cancel-order'))
      scripts['cancel'] = async (id, perform) => {
        const orderId = placedOrder(await perform({ ...placing(id, accepted), isSpared: true }))?.orderId;
        if (orderId === undefined) return;
        const value: CancelOrderValue = { orderId, cancelKey: `cancel-${id}` };
        await perform({ f: 'cancel-order', key: orderId, value, mayRepeat: true });
      };
    return scripts;
  },
  describe(result) {
    const { orderId, status } = result as { readonly orderId: string; readonly status: string };
    return { said: `status=${status}`, id: orderId };
  },
};
