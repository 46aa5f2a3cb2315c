import { expect, it } from 'vitest';
import { clausesOf, noLimits } from '../test-support/evidence.ts';
import { cutShort, orderRun } from '../test-support/orders.ts';
import { followUps } from './follow-ups.ts';

it.each([
  ['RESERVED', 'a'],
  ['CANCELLING', 'b'],
  ['REJECTING', 'c'],
] as const)('a follow-up after %s is still due when order %s has ended', async (after, orderId) => {
  const judge = (orderIds: readonly string[]) =>
    followUps.check(cutShort(orderRun({ followUps: [{ name: 'mail', after, orderIds }] }), 25_000), noLimits);
  expect(clausesOf(await judge([]))).toEqual(['follow-up-missing']);
  expect((await judge([orderId])).verdict).toBe('valid');
});
