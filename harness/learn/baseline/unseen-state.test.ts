import { expect, it } from 'vitest';
import type { Learned } from './index.ts';
import { noticeOnUnseenState } from './unseen-state.ts';

const order = { table: 'orders', kind: 'rows', is: 'added', cells: new Map() };
const seams = [
  { from: 'client', to: 'api', name: 'POST /basket' },
  { from: 'client', to: 'api', name: 'POST /orders' },
  { from: 'api', to: 'db', name: 'INSERT orders' },
];
const steps = ['POST /basket', 'POST /orders'].map((name) => ({ name, outcome: 'ok' }));
const noticeOn = (learned: object) =>
  noticeOnUnseenState({ name: 'buy', steps, seams, states: [[], [], [order]], ...learned } as unknown as Learned, {});

it('names a write that a service keeps to itself', () => {
  expect(noticeOn({})).toMatch(/^in buy, nothing reads what api keeps of POST \/basket; /);
});

it('is silent if a file shows it, or a check may', () => {
  const file = { ...order, table: 'api/baskets/*', kind: 'file' };
  expect([noticeOn({ states: [[], [file], [file, order]] }), noticeOn({ hasCheck: true })]).toEqual([
    undefined,
    undefined,
  ]);
});
