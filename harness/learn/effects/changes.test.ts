import { expect, it } from 'vitest';
import { ChangesSince, changesBetween } from './changes.ts';

const snapshotOf = (...states: readonly string[]) => ({
  unread: [],
  atMs: Date.UTC(2031, 4, 1),
  tables: [{ name: 'orders', kind: 'rows', rows: new Map(states.map((state, at) => [`${at}`, { state }])) } as const],
});

it('gives the same change again for a new row, until that row changes', () => {
  const before = snapshotOf();
  const since = new ChangesSince(before);
  const first = since.until(snapshotOf('paid', 'pending'))();
  const after = snapshotOf('paid', 'paid', 'pending');
  const second = since.until(after)();
  expect(second).toEqual(changesBetween(before, after));
  expect(second.map((change, at) => change === first[at])).toEqual([true, false, false]);
});
