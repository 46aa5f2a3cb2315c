// Two guests who have the last mug in their carts pay at the same time.
import { defineJourney } from 'seamproof';
import base, { guest } from './target.ts';

export default base;

export const lastItem = defineJourney({
  name: 'last-item',
  async run(t) {
    await t.sql('database', 'update stock_level set "stockOnHand" = "stockAllocated" + 1');
    const readyToPay = async (who: string) => {
      // A token for each guest, because the journey's cookies would put both in one session.
      let token = '';
      const customer = guest(`${t.id(who)}@shop.example`, async (json) => {
        const headers: Record<string, string> = token ? { authorization: `Bearer ${token}` } : {};
        const response = await t.fetch('/shop-api', { method: 'POST', credentials: 'omit', headers, json });
        token = response.headers.get('vendure-auth-token') ?? token;
      });
      await customer.prepare();
      return () => customer.pay();
    };
    await t.race({ ann: await readyToPay('ann'), bob: await readyToPay('bob') });
  },
});
