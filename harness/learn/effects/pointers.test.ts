import { expect, it } from 'vitest';
import type { Change } from '../../../checkers/effects/model/change.ts';
import { Pointers } from './pointers.ts';

const row = (table: string, n: number, key = table): Change => ({
  table,
  key,
  kind: 'rows',
  is: 'added',
  cells: new Map([['n', String(n)]]),
});
const entries = (numbers: number[]) => numbers.map((n) => row('entries', n, `entry ${n}`));

/** In each run, an account takes the number of each of its entries in turn. */
function learned(runs: number[][], pauses: Change[][] = []) {
  const pointers = new Pointers();
  pointers.learn(
    runs.map((numbers) => [...entries(numbers), row('accounts', numbers.at(-1) ?? 0)]),
    runs.map((numbers) => [...entries(numbers), ...numbers.map((n) => row('accounts', n))]),
    pauses,
  );
  return pointers;
}
const runsOf = (text: string) => text.split(', ').map((run) => run.split(' ').map(Number));

it.each([
  ['positions', '1 2, 3 4, 7 8', true],
  ['balances that happen to grow', '10 25, 31 70, 75 99', false],
  ['counts of each customer', '1 2, 1 2, 1 2', false],
  ['amounts that happen to grow', '10, 31, 75', false],
])('%s (%s) are references: %s', (_, runs, is) => expect(learned(runsOf(runs)).has(row('accounts', 0), 'n')).toBe(is));

it.each([
  [[9], true],
  [[10], false],
  [[9, 10], false],
])('beside the entries 9 and 10, accounts at %j are outdated: %s', (numbers, is) => {
  const accounts = numbers.map((n) => row('accounts', n));
  const isOutdated = learned(runsOf('1 2, 3 4')).outdatedIn([...entries([9, 10]), ...accounts]);
  expect(accounts.some((one) => isOutdated(one, 'n'))).toBe(is);
});

it('does not expect the newest row of a reference that skips one without faults', () => {
  const account = row('accounts', 1);
  expect(learned(runsOf('1 2, 3 4'), [[...entries([1, 2]), account]]).followsNewest(account, 'n')).toBe(false);
});
