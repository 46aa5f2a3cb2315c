import { expect, test } from 'vitest';
import { table, tableText } from './table.ts';

test('columns are as wide as their longest cell, and lines end without spaces', () => {
  expect(table([['a', 'long', 'x'], ['bbb', 'c', ''], ['d']], { indent: ' ' })).toEqual([
    ' a    long  x',
    ' bbb  c',
    ' d',
  ]);
});

test('columns can be aligned to the right', () => {
  expect(
    tableText(
      [
        ['a', '1'],
        ['bb', '100'],
      ],
      { alignsRight: (column) => column > 0 },
    ),
  ).toBe('a     1\nbb  100\n');
});

test('a table without rows is empty', () => {
  expect(tableText([])).toBe('');
});
