import { expect, it } from 'vitest';
import { assess, charged, done, placed, refusal, type State, success } from './test-support/order.ts';

it('says that a customer was charged, but declined, in an ending that is only to review', () =>
  expect(assess(refusal, charged).finding).toMatchObject({
    kind: 'review',
    harm: 'money',
    declinedCharge: 'pay.example/charges took effect, but the customer was told POST /orders → 402',
  }));

it('says so of an order that is stored as declined, although the rule has an excuse', () => {
  const state = { ...done, order: 'orders code=10 state=declined', user: 'users balance=85 paid_until=+37d' };
  expect(assess(success, state).finding?.declinedCharge).toMatch(/stored as orders .*state=declined/);
});

it.each<[string, State]>([
  ['nothing was charged', placed],
  ['the charge is refunded', { ...charged, refund: 'pay.example/refunds cents=5' }],
])('does not say so if %s', (_, state) => expect(assess(refusal, state).finding).not.toHaveProperty('declinedCharge'));
