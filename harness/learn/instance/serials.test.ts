import { expect, it } from 'vitest';
import type { Change } from '../../../checkers/effects/index.ts';
import { Serials } from './serials.ts';

const added = (table: string, key: string, cells: Record<string, string>): Change => ({
  table,
  kind: 'rows',
  is: 'added',
  key: JSON.stringify([key]),
  cells: new Map(Object.entries(cells)),
});

it('renumbers a serial that an earlier run had too, and its references, but no other number', () => {
  const run = [added('orders', '1', { id: '1', shop_id: '1' }), added('items', 'a', { order_id: '1', count: '1' })];
  const serials = new Serials();
  expect(run.map(serials.renumbering(run))).toEqual(run);
  expect(run.map(serials.renumbering(run)).flatMap(({ cells }) => [...cells.values()])).toEqual([
    '1001',
    '1',
    '1001',
    '1',
  ]);
});
