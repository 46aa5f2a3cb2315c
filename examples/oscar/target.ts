// Two guests check out at the same time, and only one copy of their book is left.
import { compose, defineJourney, defineTarget, mailStandIn } from 'seamproof';

export default defineTarget({
  name: 'oscar',
  ...compose(new URL('compose.yaml', import.meta.url), { privateFiles: true }),
  clientRole: 'web',
  horizon: '3s',
  standIns: { 'smtp.example': mailStandIn() },
});

export const lastItem = defineJourney({
  name: 'last-item',
  async run(t) {
    /** Opens a page, and posts its form with the page's CSRF token. */
    const submit = async (page: string, fields: Record<string, string>, action = page) => {
      const html = await (await t.fetch(page)).text();
      const csrfmiddlewaretoken = html.match(/name="csrfmiddlewaretoken" value="(\w+)"/)?.[1] ?? '';
      await t.fetch(action, { method: 'POST', body: new URLSearchParams({ csrfmiddlewaretoken, ...fields }) });
    };
    const buy = async (who: string) => {
      await submit('/accounts/login/', { quantity: '1' }, '/basket/add/1/');
      await submit('/checkout/', { username: `${t.id(who)}@customer.example`, options: 'anonymous' });
      const address = { line1: '1 High Street', line4: 'London', postcode: 'N1 9GU' };
      await submit('/checkout/shipping-address/', { first_name: who, last_name: 'Smith', ...address });
      await submit('/checkout/preview/', { action: 'place_order' });
    };
    await t.race({ ann: () => buy('ann'), bob: () => buy('bob') });
  },
});
