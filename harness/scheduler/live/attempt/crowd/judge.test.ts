import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Purchase, Shop } from '../../../../../tests/test-support/crowded-shop.ts';

const turnedAway = { orders: 0, payments: 0, receipts: 0, stock: 0, parcels: 0, outcome: 'failed' } as const;

function lookAfter(purchases: readonly Purchase[]) {
  const shop = new Shop();
  for (const purchase of [{}, ...purchases, {}]) shop.buy(purchase);
  const { customers, ofAll, inexact } = shop.look();
  return { findings: [...customers, ...ofAll].flatMap(({ finding }) => finding ?? []), inexact };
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
