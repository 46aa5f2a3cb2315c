/** The tests of `tests/stripe`, for a shop in either language. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { deep } from './cases.ts';
import { explored } from './explored.ts';

const target = path.join(import.meta.dirname, '../stripe/target.ts');
/** After a mere reset, the SDK for Node.js tries again by itself, and with the same key. */
const lostPayment = 'error-after api>api.stripe.com POST /v1/payment_intents';

export function testStripeShop(command: string): void {
  if (deep)
    it('charges twice if it retries with a fresh key', async () => {
      const targetOption = [`API=${command}`, 'MISTAKE=fresh-key'];
      const { verdict, summary, endings } = await explored({ target, targetOption, only: lostPayment, failFast: true });
      expect(verdict, [summary, ...endings.map((one) => `${one.trial}: ${one.summary}`)].join('\n')).toBe('invalid');
      expect(endings[0]).toMatchObject({
        kind: 'doubled',
        with: [expect.stringMatching(/^api\.stripe\.com\/charges amount=1900/)],
      });
    });

  it('pays, refunds and subscribes once with one key, in whichever order the webhooks come', async () => {
    const only = [lostPayment, 'race-webhooks'];
    const { verdict, summary, endings, journeys, trials } = await explored({
      target,
      targetOption: `API=${command}`,
      only,
    });
    expect(verdict, [summary, ...endings.map((one) => `${one.trial}: ${one.summary}`)].join('\n')).toBe('valid');
    expect(journeys[0]?.effects.map((line) => line.split(' ')[0]).sort()).toEqual([
      'api.stripe.com/charges',
      'api.stripe.com/refunds',
      'api.stripe.com/subscriptions',
      'redis/order:*',
    ]);
    expect(trials.filter(({ name, status }) => name.includes('race-webhooks') && status === 'made')).not.toEqual([]);
  });
}
