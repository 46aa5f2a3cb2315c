// A box office places an order and marks it as paid; a webhook tells a stand-in of both.
import { compose, defineJourney, defineTarget, standIn } from 'seamproof';

export default defineTarget({
  name: 'pretix',
  ...compose(new URL('compose.yaml', import.meta.url), { privateFiles: true }),
  clientRole: 'web',
  standIns: { 'crm.example': standIn({ routes: { 'POST /hook': () => Response.json({}) } }) },
});

const orders = '/api/v1/organizers/club/events/gig/orders/';
export const order = defineJourney({
  name: 'order',
  async run(t) {
    const headers = (key: string) => ({ authorization: 'Token test-only', 'x-idempotency-key': t.id(key) });
    const json = {
      email: `${t.id('customer')}@mail.example`,
      locale: 'en',
      payment_provider: 'manual',
      positions: [{ item: 1 }],
    };
    const { code } = (await (
      await t.fetch(orders, { method: 'POST', headers: headers('place'), json, retry: true })
    ).json()) as { code: string };
    await t.fetch(`${orders}${code}/mark_paid/`, {
      method: 'POST',
      headers: headers('pay'),
      json: { send_email: false },
      retry: true,
    });
  },
});
