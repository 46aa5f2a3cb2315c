import { expect, it } from 'vitest';
import { effectsOf } from '../../baseline/logic/oracle/test-support/order.ts';
import { tokensIn } from './tokens.ts';

const usual = effectsOf({ order: 'orders balance=1 epoch=1 status=1' });
const changes = effectsOf({ order: 'orders balance=2 epoch=2 status=2' });

it.each([
  ['update orders set paid = true where id = $1 and "epoch" = $2', ['orders.epoch']],
  ['update orders set paid = true where id = $1', []],
  ['update orders set epoch = epoch + 1 where epoch = $1', []],
  ['update orders set paid = true where status = $1 and balance = $2', []],
  ['update leases set paid = true where epoch = $1', []],
])('the tokens that "%s" has asked for in vain are %j', (statement, tokens) => {
  expect(tokensIn({ statements: [statement], changes }, usual)).toEqual(tokens);
});
