import { expect, it } from 'vitest';
import { Oracle } from './assess.ts';
import { pathOf } from './path.ts';
import { effectsOf, rulingsOf, success } from './test-support/order.ts';

const chargesWith = (keys: readonly string[]) =>
  effectsOf(Object.fromEntries(keys.map((key, at) => [at, `charges amount=19 key=${key}`])));

function judged(usual: readonly string[], found: readonly string[], before: readonly string[] = [], accepted = '') {
  const looks = [[], before, usual].map((keys) => ({ effects: chargesWith(keys), isOfOneTransaction: false }));
  const baseline = { steps: success, states: [[], chargesWith(usual)], path: pathOf([looks, looks]) };
  const oracle = new Oracle(new Map([['order', baseline]]), rulingsOf(accepted));
  return oracle.assess({ journey: 'order', steps: success, effects: chargesWith(found) }).finding;
}

it.each([
  [['$id:1'], ['$id:1', '$id:2']],
  [['$id:1'], ['$id:2', '$id:3']],
  [['$id'], ['$id', '$id-1']],
  [['try-1-$id'], ['try-1-$id', 'try-2-$id']],
  [
    ['$id:1', '$id:2'],
    ['$id:1', '$id:1'],
  ],
])('a row with the keys %j is doubled by %j', (usual, found) => expect(judged(usual, found)?.kind).toBe('doubled'));

it.each([
  [['$id:1'], ['$id:2']],
  [['$id:charge'], ['$id:charge', '$id:refund']],
  [['$id'], ['$id', '$id2']],
  [['$id:1:оплата'], ['$id:1:оплата', '$id:2:возврат']],
  [['+100×$amount'], ['+100×$amount', '-100×$amount']],
  [['line-1'], ['line-1', 'line-2']],
  [
    ['$id:1', '$id:2'],
    ['$id:1', '$id:3'],
  ],
])('a row with the keys %j is only to review with %j', (usual, found) =>
  expect(judged(usual, found)?.kind).toBe('review'),
);

it('takes no row for a double that a fault-free run has for a moment', () =>
  expect(judged(['$id:2'], ['$id:1', '$id:2'], ['$id:1'])?.kind).not.toBe('doubled'));

it('lets at-least-once accept a double under another key', () =>
  expect(judged(['$id:1'], ['$id:1', '$id:2'], [], 'at-least-once: { charges: fine }')?.ruling?.is).toBe('accepted'));

it.each([
  ['key=$id_retry amount=19', 'doubled'],
  ['key=$id_refund amount=19', 'review'],
  ['key=$id_retry amount=-19', 'review'],
])('a balance that has moved twice, beside a further entry with %s, is %s', (further, kind) => {
  const usual = { entry: 'entries key=$id amount=19', balance: 'accounts changed balance=-19' };
  const looks = [{}, usual].map((state) => ({ effects: effectsOf(state), isOfOneTransaction: false }));
  const baseline = { steps: success, states: [[], effectsOf(usual)], path: pathOf([looks, looks]) };
  const effects = effectsOf({ ...usual, balance: 'accounts changed balance=-38', further: `entries ${further}` });
  const oracle = new Oracle(new Map([['order', baseline]]), rulingsOf(''));
  expect(oracle.assess({ journey: 'order', steps: success, effects }).finding?.kind).toBe(kind);
});

/** Without faults, one row goes from `pending` to `paid`. */
function withRows(key: string, found: readonly string[], more = {}) {
  const rowsOf = (states: readonly string[]) =>
    effectsOf(Object.fromEntries(states.map((status, at) => [at, `orders ${key}=$id status=${status}`])));
  const looks = [[], ['pending'], ['paid']].map((states) => ({ effects: rowsOf(states), isOfOneTransaction: false }));
  const baseline = { steps: success, states: [[], rowsOf(['paid'])], path: pathOf([looks, looks]) };
  const oracle = new Oracle(new Map([['order', baseline]]), rulingsOf(''));
  const { finding } = oracle.assess({ journey: 'order', steps: success, effects: rowsOf(found), ...more });
  return [finding?.kind, ...(finding?.excuses?.map(({ id }) => id) ?? [])];
}

it.each([
  ['id', ['paid', 'pending'], {}, ['doubled']],
  ['id', ['pending', 'pending', 'paid'], {}, ['doubled']],
  ['order_id', ['paid', 'pending'], {}, ['unfinished', 'abandoned-try']],
  ['id', ['paid', 'pending'], { polled: ['orders'] }, ['unfinished', 'abandoned-try']],
  ['id', ['paid', 'cancelled'], {}, ['review']],
  ['id', ['pending'], {}, ['lost']],
])('rows with the same %s, as %j and with %j, are %j', (key, found, more, expected) =>
  expect(withRows(key, found, more)).toEqual(expected),
);
