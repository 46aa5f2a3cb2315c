import { expect, it } from 'vitest';
import type { Change } from '../../../../../checkers/effects/index.ts';
import { numberedIn, sameNumbersIn } from './numbers.ts';

const rows = (...values: string[]): Change[] =>
  values.map((value, key) => ({
    table: 'bills',
    kind: 'rows',
    is: 'added',
    key: `${key}`,
    cells: new Map([['mark', value]]),
  }));

it.each([
  ['counts up', [rows('A-9', 'A-10'), rows('A-12', 'A-11')], true],
  ['begins anew for each order', [rows('1', '2'), rows('1', '2')], false],
  ['has gaps', [rows('3', '7'), rows('8', '9')], true],
  ['is a time', [rows('12:00:01', '12:00:02'), rows('12:00:04', '12:00:05')], false],
  ['has no digits', [rows('red', 'blue'), rows('green', 'pink')], true],
])('a column that %s', (_, runs, isNumbered) => expect(numberedIn(runs).has('bills.mark')).toBe(isNumbered));

it('two equal numbers count, unless there is a further row, such as a refund of one order', () => {
  const numbered = numberedIn([rows('1', '2')]);
  expect([rows('5', '5'), rows('5', '6'), rows('5', '6', '6')].map((all) => sameNumbersIn(all, numbered))).toEqual([
    ['bills.mark'],
    [],
    [],
  ]);
});
