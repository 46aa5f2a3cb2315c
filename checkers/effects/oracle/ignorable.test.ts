import { expect, it } from 'vitest';
import { assess, done, type State, success } from './test-support/order.ts';

it.each<[string, State, string[]]>([
  ['a doubled row', { again: done.line }, []],
  ['money that only a failure moves', { more: 'payouts cents=5' }, []],
  ['a balance that only a failure moves', { more: 'accounts changed balance=-5' }, []],
  ['a state that only a failure changes', { more: 'seats changed status=blocked' }, []],
  ['a column that cancels an order', { order: 'orders cancelled=true code=10 state=paid' }, []],
  ['a note beside the usual state', { order: 'orders code=10 message=slow state=paid' }, ['orders.message']],
  ['a log that only a failure writes', { more: 'incidents text=reset' }, ['incidents']],
])('proposes to ignore only bookkeeping: %s', (_, more, names) =>
  expect(assess(success, { ...done, ...more }).finding?.ignorable).toEqual(names),
);
