import { expect, it, vi } from 'vitest';
import type { StoreKind, StorePlace } from './kind.ts';
import { openReader } from './reader.ts';
import { type StoreReader, together, unreadable } from './state.ts';

const plain: StoreReader = { read: async () => ({ tables: [], unread: [] }), age: async () => 0 };

it('saves all stores or none, and names the one that refuses', async () => {
  const saved = { restore: vi.fn(async () => undefined), discard: vi.fn(async () => undefined) };
  const willing = { ...plain, save: async () => saved };
  await (await together([plain, willing]).save?.())?.restore(() => false);
  expect([saved.restore.mock.calls.length, saved.discard.mock.calls.length]).toEqual([1, 0]);
  const kind = { openReader: () => ({ ...plain, save: () => Promise.reject(new Error('it is a standby')) }) };
  const refusing = await openReader(kind as unknown as StoreKind, { store: 'db' } as StorePlace);
  await expect(together([refusing, willing]).save?.()).rejects.toThrow("db can't be saved: it is a standby");
  expect(saved.discard).toHaveBeenCalledOnce();
  await expect(together([unreadable('cache', 'no login')]).save?.()).rejects.toThrow("cache can't be read (no login)");
});

it.each([
  [[undefined, false, true], true],
  [[undefined, false], false],
  [[undefined], undefined],
])('stores that answer %j have a waiter: %s', async (answers, expected) => {
  const readers = answers.map((answer) => ({ ...plain, hasWaiter: async () => answer }));
  expect(await together([plain, ...readers]).hasWaiter?.()).toBe(expected);
});
