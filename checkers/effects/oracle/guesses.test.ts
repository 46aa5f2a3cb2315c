/** The rules, excuses and word lists that no recording needs. Without each, a verdict here would be wrong. */

import { expect, it } from 'vitest';
import type { Effect } from '../model/index.ts';
import { Oracle } from './assess.ts';
import type { Observation } from './finding.ts';
import { takesMoney } from './money.ts';
import { pathOf } from './path.ts';
import { assess, done, effectsOf, rulingsOf, silence, success, told } from './test-support/order.ts';

/** A step makes `first` and then `second`, and has failed in between. */
function stoppedBetween(first: string, second: string, again?: 'completes' | 'is refused') {
  const left = effectsOf({ first });
  const whole = effectsOf({ first, second }).map((one) =>
    one.table === 's3/files' ? { ...one, kind: 'object' as const } : one,
  );
  const looks = [left, whole].map((effects) => ({ effects, isOfOneTransaction: false }));
  const oracle = new Oracle(
    new Map([['j', { steps: success, states: [[], whole], path: pathOf([looks, looks]) }]]),
    rulingsOf(''),
  );
  const [answer] = again === 'completes' ? success : told('refused', 409);
  const effects: readonly Effect[] = again === 'completes' ? whole : left;
  const secondTry = again && answer && { secondTry: { at: 0, told: answer, effects } };
  return oracle.assess({ journey: 'j', steps: silence, effects: left, ...secondTry }).finding;
}

it('does not pass a system that never becomes quiet', () => {
  const busy = { kind: 'node-down', text: 'api is not ready' } as Observation['busy'];
  expect(assess(success, done, { busy }).finding?.kind).toBe('review');
});

it('takes a log of uploads for no dangling reference', () => {
  const object = 's3/files key=a/b.zip';
  expect(stoppedBetween('releases file=a/b.zip', object)?.kind).toBe('torn');
  expect(stoppedBetween('upload_log file=a/b.zip', object)?.kind).not.toBe('torn');
});

it('takes a spent token for no lock-out, since the customer can get another', () => {
  expect(stoppedBetween('teams', 'members', 'is refused')?.kind).toBe('locked out');
  expect(stoppedBetween('used_tokens', 'members', 'is refused')?.excuses).toMatchObject([{ id: 'passing-lock' }]);
});

it('lets a second try settle half-done work, but not a debit', () => {
  expect(stoppedBetween('drafts cents=5', 'orders', 'completes')).toBeUndefined();
  expect(stoppedBetween('account_entries cents=5', 'orders', 'completes')?.kind).toBe('half done');
});

it('takes a hold at a provider for no payment', () => {
  const calls = effectsOf({ hold: 'psp.example/holds amount=5', sale: 'psp.example/sales amount=5' });
  expect(calls.map(takesMoney)).toEqual([false, true]);
});

it('sees that a voucher may repay an order that has failed', () => {
  const failed = { ...done, order: 'orders code=10 state=failed' };
  expect(assess(success, { ...failed, more: 'notes' }).finding?.kind).toBe('paid for nothing');
  expect(assess(success, { ...failed, more: 'vouchers' }).finding?.kind).toBe('review');
});
