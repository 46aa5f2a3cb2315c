import { expect, it } from 'vitest';
import { fateInWords } from '../../core/evidence/takeover.ts';
import { fateOf } from './stale-write.ts';
import type { Sent } from './watch.ts';

it.each([
  ['matched no row', { status: 200, respondedAt: 3 }],
  ['unknown', { status: 200 }],
  ['unknown', { status: 499, respondedAt: 3 }],
])('the write of a sender that has timed out: %s, if the proxy has seen %j', (fate, response) => {
  const head = { name: 'UPDATE sagas', purpose: 'work', protocol: 'postgres', receivedAt: 1 };
  const record = { ...head, forwardedAt: 2, outcome: 'caller-closed', effect: 'none', ...response };
  const held = { from: 'worker-1', head, record, customers: [], like: [{ does: 'write' }] } as unknown as Sent;
  expect(fateOf(held, [held])?.fate).toBe(fate);
});

it.each([
  ['POST /charges', 'was accepted'],
  ['DELETE sessions', 'was applied'],
])('a stale %s that has succeeded %s', (name, words) => {
  expect(fateInWords({ fate: 'applied', request: { name } })).toBe(words);
});
