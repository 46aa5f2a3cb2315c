import assert from 'node:assert';
import { defineJourney } from 'seamproof';

export const coupon = defineJourney({
  name: 'coupon',
  async run(t) {
    const send = (query: string) => t.fetch('/graphql', { method: 'POST', json: { query } });
    const { errors } = (await (await send('mutation Redeem { redeem }')).json()) as { errors: { message: string }[] };
    assert.equal(errors[0]?.message, 'the coupon has expired');
    await send('mutation Pay { pay { __typename } }');
  },
});
