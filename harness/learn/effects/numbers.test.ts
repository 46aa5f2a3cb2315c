import { expect, it } from 'vitest';
import { differenceOf } from './numbers.ts';

it.each([
  [90, 80, '-10'],
  [0.1, 0.3, '+0.2'],
  ['900.00', '890.50', '-9.5'],
  ['-0.5', 100, '+100.5'],
  ['9007199254740992', '9007199254740993', '+1'],
  ['0.00000001', '0.00000003', '+0.00000002'],
  [1.000_000_01, 1.000_000_03, '+0.00000002'],
  ['007', '008', undefined],
  [null, 1, undefined],
  ['paid', '1', undefined],
])('from %j to %j is %j', (was, is, expected) => {
  expect(differenceOf(was, is)).toBe(expected);
});
