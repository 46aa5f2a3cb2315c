import { describe, expect, it } from 'vitest';
import { mayBeRight } from '../../../core/evidence/exploration.ts';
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

/** Without faults, one row has the states of `passing`, and ends as `paid`. */
function withRows(key: string, found: readonly string[], { passing = ['pending'], accepted = '', ...more } = {}) {
  const rowsOf = (states: readonly string[]) =>
    effectsOf(Object.fromEntries(states.map((status, at) => [at, `orders ${key} status=${status}`])));
  const looks = [[], ...passing.map((status) => [status]), ['paid']].map((states) => ({
    effects: rowsOf(states),
    isOfOneTransaction: false,
  }));
  const baseline = { steps: success, states: [[], rowsOf(['paid'])], path: pathOf([looks, looks]) };
  const oracle = new Oracle(new Map([['order', baseline]]), rulingsOf(accepted));
  const { finding } = oracle.assess({ journey: 'order', steps: success, effects: rowsOf(found), ...more });
  return finding?.ruling?.is ?? [finding?.kind, ...(finding?.excuses?.map(({ id }) => id) ?? [])].join();
}

it.each<[string, object, string]>([
  ['id=$id', {}, 'doubled'],
  ['_id=* id=$id received_at=*', {}, 'doubled'],
  ['id=$id', { passing: ['paid', 'pending'] }, 'doubled'],
  ['order_id=$id', {}, 'unfinished,abandoned-try'],
  ['id=$id-*', {}, 'unfinished,abandoned-try'],
  ['id=$id ref=*', {}, 'unfinished,abandoned-try'],
  ['id=$id', { polled: ['orders'] }, 'unfinished,abandoned-try'],
  ['id=$id', { unaged: ['orders'] }, 'unfinished,not-aged'],
  ['id=$id', { accepted: 'at-least-once: { orders: fine }' }, 'accepted'],
])('a pending row beside the paid one, with %s and %j, is %s', (key, more, expected) =>
  expect(withRows(key, ['paid', 'pending'], more)).toBe(expected),
);

it('heads a double by its shipment, and not by the row of its outbox', () => {
  const usual = { event: 'outbox topic=shipped', parcel: 'shipments to=ann' };
  const oracle = new Oracle(
    new Map([['j', { steps: success, states: [[], effectsOf(usual)], path: [] }]]),
    rulingsOf(''),
  );
  const effects = [...effectsOf(usual), ...effectsOf(usual)];
  expect(oracle.assess({ journey: 'j', steps: success, effects }).finding?.harmed?.table).toBe('shipments');
});

it.each([
  [['pending', 'pending', 'paid'], 'doubled'],
  [['paid', 'cancelled'], 'review'],
  [['pending'], 'lost'],
])('rows with the same id and the states %j are %s', (found, expected) =>
  expect(withRows('id=$id', found)).toBe(expected),
);

it('leaves out what the run has shown to be bookkeeping, unless the accept file names it', () => {
  const left = (accepted: string) =>
    new Oracle(new Map(), rulingsOf(accepted))
      .withoutSuspects(chargesWith(['a']), ['charges.key'])
      .map(({ cells }) => [...cells.keys()]);
  expect([left(''), left('roles:\n  charges.key: state\n')]).toEqual([[['amount']], [['amount', 'key']]]);
});

it('tells a charge from a refund in one table, and offers to accept neither a second nor a missing one', () => {
  const [charge, refund] = ['charge', 'refund'].map((kind) => `payments amount=19 key=${kind}-* kind=${kind}`);
  const usual = { order: 'orders customer=$id status=cancelled', charge, refund };
  const looks = [{}, usual].map((state) => ({ effects: effectsOf(state), isOfOneTransaction: false }));
  const baseline = { steps: success, states: [[], effectsOf(usual)], path: pathOf([looks, looks]) };
  const oracle = new Oracle(new Map([['order', baseline]]), rulingsOf(''));
  const found = [{ more: charge }, { more: refund }, { refund: undefined }].map(
    (odd) => oracle.assess({ journey: 'order', steps: success, effects: effectsOf({ ...usual, ...odd }) }).finding,
  );
  expect(found.map((one) => [one?.harmed?.table, one?.harmed?.isRefund, one && mayBeRight(one)])).toEqual([
    ['payments', undefined, false],
    ['payments', true, false],
    ['payments', expect.toBeOneOf([true, undefined]), false],
  ]);
});

describe('a customer who numbers two orders', () => {
  const orders = { first: 'orders id=$id-1 status=done', second: 'orders id=$id-2 status=failed' };
  const paid = { one: 'payments amount=10 order=$id-1', two: 'payments amount=20 order=$id-2' };

  function findingAfter(rows: Record<string, string>, further: readonly string[], accepted = '', more = {}) {
    const usual = { ...orders, ...rows };
    const looks = [{}, usual].map((state) => ({ effects: effectsOf(state), isOfOneTransaction: false }));
    const baseline = { steps: success, states: [[], effectsOf(usual)], path: pathOf([looks, looks]) };
    const oracle = new Oracle(new Map([['order', baseline]]), rulingsOf(accepted));
    const effects = effectsOf({ ...usual, ...Object.fromEntries(further.entries()) });
    return oracle.assess({ journey: 'order', steps: success, effects, ...more }).finding;
  }

  it('keeps the row of one order when a copy of the other, which comes without faults too, is taken off', () => {
    const [first, second] = ['shipments order=$id-1', 'shipments order=$id-2'];
    expect(findingAfter({ one: first, two: second }, [first], '', { repeats: [first] })).toBeUndefined();
  });

  it.each([
    ['entries amount=1 kind=refund order=$id-2', ['entries amount=1 kind=refund order=$id-1'], false],
    ['entries amount=1 kind=refund order=$id-2', ['entries amount=1 kind=refund order=$id-3'], true],
    ['charges amount=19 key=$id-1', ['charges amount=19 key=$id-2'], true],
    ['refunds amount=10 order=$id-2', ['refunds amount=10 order=$id-1'], false],
    ['refunds amount=10 order=$id-2', ['refunds amount=10 order=$id-1', 'refunds amount=10 order=$id-1'], true],
  ])('has %s, and %j beside it is a double: %s', (row, further, isDouble) => {
    const finding = findingAfter({ ...(row.startsWith('refunds') && paid), row }, further);
    expect(finding?.kind === 'doubled').toBe(isDouble);
  });

  it('does not get the other order shipped under at-least-once', () => {
    const accepted = 'at-least-once: { shipments: fine }';
    const finding = findingAfter({ row: 'shipments order=$id-1' }, ['shipments order=$id-2'], accepted);
    expect([finding?.kind, finding?.ruling?.is]).toEqual(['review', undefined]);
  });
});
