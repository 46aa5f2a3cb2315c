// A guest buys a digital product, with Medusa's own manual payment.
import { readFileSync } from 'node:fs';
import { compose, defineJourney, defineTarget } from 'seamproof';

export default defineTarget({
  name: 'medusa',
  ...compose(new URL('compose.yaml', import.meta.url), { privateFiles: true }),
  clientRole: 'server',
});

export const checkout = defineJourney({
  name: 'checkout',
  async run(t) {
    const seeded = JSON.parse(readFileSync(new URL('installed/seeded.json', import.meta.url), 'utf8'));
    const post = async (path: string, json: object, retry = false) =>
      (
        await t.fetch(`/store${path}`, {
          method: 'POST',
          headers: { 'x-publishable-api-key': seeded.key },
          json,
          retry,
        })
      ).json() as Promise<Record<'cart' | 'payment_collection', { id: string }>>;
    const { cart } = await post('/carts', {
      region_id: seeded.region,
      email: `${t.id('customer')}@mail.example`,
      items: [{ variant_id: seeded.variant, quantity: 1 }],
    });
    const { payment_collection } = await post('/payment-collections', { cart_id: cart.id });
    await post(`/payment-collections/${payment_collection.id}/payment-sessions`, { provider_id: 'pp_system_default' });
    await post(`/carts/${cart.id}/complete`, {}, true);
  },
});
