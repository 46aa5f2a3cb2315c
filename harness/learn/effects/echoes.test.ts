import { expect, it } from 'vitest';
import type { Change } from '../../../checkers/effects/model/change.ts';
import { Masks } from './masks.ts';

type Sent = Record<string, number | string>;
const row = (value: number | string, sent: Sent, is: Change['is'] = 'changed', journey = 'pay'): Change => ({
  table: 'accounts',
  kind: 'rows',
  key: 'shop',
  is,
  cells: new Map([['balance', String(value)]]),
  by: { journey, sent: new Map(Object.entries(sent).map(([name, one]) => [name, String(one)])) },
});

/** Each path is the forms of one run. */
function learned(paths: Change[][], masks = new Masks(() => false)): Masks {
  const ends = paths.map((path) => path.slice(-1));
  masks.learn(ends.slice(0, 3));
  masks.learnValues(ends, paths.slice(3), []);
  return masks;
}
const shown = (masks: Masks, change: Change) => masks.effectsOf([change])[0]?.cells.get('balance');

const draws = [
  { a: 711, b: 13 },
  { a: 52, b: 97 },
  { a: 3080, b: 41 },
  { a: 419, b: 8 },
  { a: 1266, b: 70 },
];
const later = { a: 907, b: 23 };

it.each<[string, (sent: typeof later) => number, number, string]>([
  ['-$a', ({ a }) => -a, -1814, '-2×$a'],
  ['+0.01×$a', ({ a }) => a / 100, 18.14, '+0.02×$a'],
  ['-$a+5000', ({ a }) => 5000 - a, 3186, '-2×$a+5000'],
  ['+$a-$b', ({ a, b }) => a - b, 861, '+$a-2×$b'],
  ['+$a×$b', ({ a, b }) => a * b, 41_722, '+2×$a×$b'],
  ['*', ({ a }) => Math.round(a * 0.029), 52, '*'],
])('knows a number as %s', (usual, of, twice, doubled) => {
  const masks = learned(draws.map((sent) => [row(of(sent), sent)]));
  expect([of(later), twice].map((value) => shown(masks, row(value, later)))).toEqual([usual, doubled]);
});

it('tells two rows apart whose quantities are equal by chance', () => {
  const rowsOf = (sent: typeof later) => [row(-sent.a, sent), { ...row(-sent.b, sent), key: 'other' }];
  const masks = new Masks(() => false);
  masks.learnValues(draws.map(rowsOf), draws.slice(3).map(rowsOf), []);
  expect(rowsOf({ a: 3, b: 3 }).map((one) => shown(masks, one))).toEqual(['-$a', '-$b']);
});

it('takes no serial number for an amount', () => {
  const masks = learned([1, 2, 3, 4, 5].map((order) => [row(order + 7, { order }, 'added')]));
  expect(shown(masks, row(13, { order: 6 }, 'added'))).toBe('*');
});

it('takes no value that the customer has only passed back', () => {
  const masks = learned(draws.map(({ a }) => [row(a, {}, 'added'), row(a, { a }, 'added')]));
  expect(shown(masks, row(907, later, 'added'))).toBe('*');
});

it('tells a new random name from the one that it replaces', () => {
  const renamed = (name: string) => [
    row(name, { name }, 'added'),
    row(`${name}son`, { name, to: `${name}son` }, 'added'),
  ];
  const masks = learned(['Ann', 'Bob', 'Ann', 'Eve', 'Joe'].map(renamed));
  expect(renamed('Sue').map((form) => shown(masks, form))).toEqual(['*', '$to']);
});

it('lets no journey blind another', () => {
  const masks = learned(draws.map(({ a }) => [row(a, {})]));
  learned(
    draws.map(() => [row(-12, {}, 'changed', 'steady')]),
    masks,
  );
  expect(['pay', 'steady'].map((journey) => shown(masks, row(-24, {}, 'changed', journey)))).toEqual(['*', '-24']);
});
