import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { rulingsOf } from '../../../../../checkers/effects/oracle/test-support/order.ts';
import { type Purchase, Shop } from '../../../../../tests/test-support/crowded-shop.ts';

const turnedAway = { orders: 0, payments: 0, receipts: 0, stock: 0, parcels: 0, outcome: 'failed' } as const;

function lookAfter(purchases: readonly Purchase[], shop = new Shop(), hasHadFault = false) {
  for (const purchase of [{}, ...purchases, {}]) shop.buy(purchase);
  const { customers, ofAll, inexact, observed } = shop.look({ hasHadFault });
  const findings = [...customers, ...ofAll].flatMap(({ finding }) => finding ?? []);
  // A `?` marks a finding with an excuse.
  const found = findings.flatMap(({ kind, harmed, excuses, ruling }) =>
    ruling ? [] : `${excuses?.[0]?.kind ?? kind} ${harmed?.table}${excuses ? '?' : ''}`,
  );
  return { findings, found, inexact, customers, observed };
}

it.each<[Purchase[], string[], string[]]>([
  [[turnedAway, { outcome: 'failed' }], [], []],
  [
    [{ payments: 2 }, { payments: 0 }],
    ['doubled payments', 'lost payments'],
    ['stock.left', 'parcels'],
  ],
  [[{ stock: 2 }], ['doubled stock'], ['stock.left']],
  [[{ parcels: 0 }], ['lost parcels'], ['parcels']],
  // Its own rows show that it has added nothing, so it can't hide the double.
  [[{ stock: 2 }, turnedAway], ['review stock'], ['stock.left']],
])('after %j, a crowd has %j, and %j is not exact', (purchases, expected, inexact) => {
  const look = lookAfter(purchases);
  expect([look.findings.map(({ kind, harmed }) => `${kind} ${harmed?.table}`), look.inexact]).toEqual([
    expected,
    inexact,
  ]);
});

it.each(['order_id', 'purchase'])('follows a serial key in %s after the sequences have parted', (column) => {
  const shop = new Shop(column);
  for (const table of ['orders', 'orders', 'payments']) shop.insert(table, {}, 0);
  const { customers } = lookAfter([{ payments: 2 }], shop);
  expect(customers.map(({ finding }) => finding?.kind)).toEqual([undefined, 'doubled', undefined]);
});

it('takes the sum of a log for exact if it has all its rows, although a customer may lack them', () => {
  const inexactAfter = (purchase: Purchase) =>
    lookAfter([purchase], new Shop('order_id', undefined, 'audit_log', 0)).inexact;
  expect([inexactAfter({}), inexactAfter({ parcels: 0 })]).toEqual([[], ['audit_log']]);
});

it('calls nothing lost for certain while its table has a row without an owner', () => {
  const shop = new Shop();
  shop.insert('payments', { order_id: 999, cents: 500 });
  expect(lookAfter([{ payments: 0 }], shop, true).found).toEqual(['lost payments?', 'doubled payments?']);
});

it('asks about a row without an owner only before any fault, since it may be a double afterwards', () => {
  const shop = new Shop();
  shop.insert('payments', { order_id: 999, cents: 500 });
  const [before, after] = [lookAfter([], shop), lookAfter([], shop, true)];
  expect([before.found, before.observed.questions.map(({ name }) => name)]).toEqual([[], ['payments']]);
  expect([after.found, after.observed.questions]).toEqual([['doubled payments?'], []]);
});

it.each(['ignore', 'at-least-once'])('follows `%s` of the accept file', (part) => {
  const shop = new Shop('order_id', rulingsOf(`${part}: { receipts: harmless, parcels: harmless }`));
  expect(lookAfter([{ receipts: 2, parcels: 2 }, { payments: 2 }], shop).found).toEqual(['doubled payments']);
});

it('gives a customer among others the ending that it has alone', async () => {
  const times = fc.integer({ min: 0, max: 3 });
  const ofOwnRows = fc.record({ payments: times, receipts: times, cents: fc.constantFrom(500, 7) });
  const ofSums = fc.constantFrom<Purchase>({ stock: 0 }, { stock: 2 }, { parcels: 0 }, { parcels: 2 }, turnedAway);
  const isSame = (purchase: Purchase) => {
    const { finding } = new Shop().buyAlone(purchase);
    expect(lookAfter([purchase]).findings.map(({ id }) => id)).toEqual(finding ? [finding.id] : []);
  };
  await fc.assert(fc.property(fc.oneof(ofOwnRows, ofSums), isSame), { seed: 1, numRuns: 100 });
});
