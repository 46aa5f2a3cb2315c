import { expect, it } from 'vitest';
import { parseLine } from '../model/index.ts';
import { briefly } from './brief.ts';

it('shows the balances of two customers who have swapped them', () => {
  const usual = ['users balance=43 email=$ann points=0 visits=0', 'users balance=57 email=$bob points=0 visits=0'];
  const swapped = ['users balance=43 email=$bob points=0 visits=0', 'users balance=57 email=$ann points=0 visits=0'];
  expect(briefly(swapped.map(parseLine), usual.map(parseLine))).toEqual([
    'users balance=43 email=$bob',
    'users balance=57 email=$ann',
  ]);
});
