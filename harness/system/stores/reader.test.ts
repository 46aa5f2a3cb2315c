import { expect, it } from 'vitest';
import type { StoreKind, StorePlace } from './kind.ts';
import { openReader } from './reader.ts';

it.each([
  [1, []],
  [2, [{ name: 'db', reason: 'no such table' }]],
])('after %i failures of its first read, a store has this unread: %j', async (failures, unread) => {
  let reads = 0;
  const read = async () =>
    ++reads <= failures ? Promise.reject(new Error('no such table')) : { tables: [], unread: [] };
  const kind = { openReader: async () => ({ read }) } as unknown as StoreKind;
  expect((await (await openReader(kind, { store: 'db' } as StorePlace)).read()).unread).toEqual(unread);
});
