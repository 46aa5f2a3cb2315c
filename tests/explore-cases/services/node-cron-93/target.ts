import { defineJourney, mailStandIn } from 'seamproof';
import { shop } from '../lib/target.ts';

export default shop('4s', { 'smtp.example': mailStandIn() });

export const book = defineJourney({
  name: 'book',
  async run(t) {
    await t.fetch('/appointments', {
      method: 'POST',
      json: { id: t.id('appointment'), address: `${t.id('customer')}@mail.example` },
      retry: true,
    });
  },
});
