import { expect, it } from 'vitest';
import { counted } from './counted.ts';

it.each([
  [0, 'All 0 entries are lost'],
  [1, 'The 1 entry is lost'],
  [2, 'All 2 entries are lost'],
])('agrees with %i', (count, text) => {
  expect(counted`[The|All] ${count} entr[y|ies] [is|are] lost`).toBe(text);
});

it('lets each word follow the last number before it', () => {
  expect(counted`${1} read[s] of ${'a'} show[s|] ${2} element[s]`).toBe('1 read of a shows 2 elements');
});

it('leaves the values as they are', () => {
  expect(counted`${'[a|b] $1'} in ${1} list[s]`).toBe('[a|b] $1 in 1 list');
});
