import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { findingsOf } from '../../../core/evidence/findings/index.ts';
import { type Purchase, Shop } from '../../../tests/test-support/crowded-shop.ts';
import { rulingsOf } from '../../baseline/logic/oracle/test-support/order.ts';

const turnedAway = { orders: 0, payments: 0, receipts: 0, stock: 0, parcels: 0, outcome: 'failed' } as const;

/** A `?` marks a finding with an excuse. */
async function found(purchases: Purchase[], shop = new Shop()) {
  for (const purchase of [{}, ...purchases.map((one) => ({ fault: 'loss', ...one })), {}]) shop.buy(purchase);
  const { judged, doubts } = await shop.judge();
  return [
    ...judged.endings
      .filter(({ ruling }) => !ruling)
      .map(({ kind, harmed, excuses }) => `${excuses?.[0]?.kind ?? kind} ${harmed?.table}${excuses ? '?' : ''}`),
    ...doubts,
  ];
}

describe('the effects of many customers', () => {
  it('are compared for each customer where references lead to one, and otherwise in sum', async () => {
    const shop = new Shop();
    expect(await found([turnedAway, { outcome: 'failed' }, { outcome: 'unknown' }], shop)).toEqual([]);
    expect(await shop.judge()).toMatchObject({
      compared: ['orders', 'payments', 'receipts'],
      summed: ['stock', 'parcels'],
    });
  });

  it.each(['order_id', 'purchase'])('follow a serial key in %s after the sequences have parted', async (column) => {
    const shop = new Shop(column);
    for (const table of ['orders', 'orders', 'payments']) shop.insert(table, {}, 0);
    shop.buy();
    const { key } = shop.buy({ payments: 2, fault: 'loss' });
    expect(await found([], shop)).toEqual(['doubled payments']);
    expect((await shop.judge()).findings[0]?.customer).toBe(key);
  });

  it.each<[Purchase[], string[]]>([
    [[{ receipts: 2 }], ['doubled receipts']],
    [[{ payments: 0 }], ['lost payments']],
    [[{ payments: 2, outcome: 'failed' }], ['doubled payments']],
    [[{ payments: 0, outcome: 'unknown' }], ['half done payments']],
    [
      [{ payments: 2 }, { payments: 0 }],
      ['doubled payments', 'lost payments'],
    ],
    [
      [{ payments: 2 }, { payments: 0, overlaps: true }],
      ['doubled payments?', 'lost payments?'],
    ],
    [[{ stock: 2 }], ['doubled stock']],
    [[{ stock: 0 }], ['lost stock']],
    [[{ parcels: 2 }], ['doubled parcels']],
    [[{ parcels: 0 }], ['lost parcels']],
    [[{ parcels: 2 }, turnedAway], ['doubled parcels?']],
    [[{ parcels: 3 }, turnedAway], ['doubled parcels']],
  ])('after %j are %j', async (purchases, expected) => {
    expect(await found(purchases)).toEqual(expected);
  });

  it('are not called lost while their table has a row without an owner', async () => {
    const shop = new Shop();
    shop.insert('payments', { order_id: 999, cents: 500, batch: 1 });
    expect(await found([{ payments: 0 }], shop)).toEqual(['lost payments?', 'doubled payments?']);
  });

  it('may be doubled if a row has no owner after a fault, so nobody is asked to ignore its table', async () => {
    const shop = new Shop();
    shop.insert('payments', { order_id: 999, cents: 500, batch: 1 });
    expect(await found([], shop)).toEqual([expect.stringMatching(/^payments has 1 change/)]);
    expect(await found([{}], shop)).toEqual(['doubled payments?']);
  });

  it.each(['ignore', 'at-least-once'])('follow `%s` of the accept file', async (part) => {
    const shop = new Shop('order_id', rulingsOf(`${part}: { receipts: harmless, parcels: harmless }`));
    expect(await found([{ receipts: 2, parcels: 2 }, { payments: 2 }], shop)).toEqual(['doubled payments']);
  });
});

it('gives one customer with one fault the ending that the explorer gives it', () => {
  const times = fc.integer({ min: 0, max: 3 });
  const ofOwnRows = fc.record({
    payments: times,
    receipts: times,
    cents: fc.constantFrom(500, 7),
    outcome: fc.constantFrom('served', 'failed'),
  });
  const ofSums = fc.constantFrom<Purchase>({ stock: 0 }, { stock: 2 }, { parcels: 0 }, { parcels: 2 }, turnedAway);
  const isSame = async (purchase: Purchase, before: number, after: number) => {
    const shop = new Shop();
    for (let at = 0; at < before; at += 1) shop.buy();
    const { finding } = shop.buyAlone({ ...purchase, fault: 'loss' });
    for (let at = 0; at < after; at += 1) shop.buy();
    const { endings } = (await shop.judge()).judged;
    expect(endings.map(({ id, kind }) => [id, kind])).toEqual(finding ? [[finding.id, finding.kind]] : []);
  };
  return fc.assert(fc.property(fc.oneof(ofOwnRows, ofSums), times, times, isSame), { seed: 1, numRuns: 150 });
});

describe('a double without any fault', () => {
  it.each([
    ['{}', 'unknown'],
    ['overrule: { also-without-faults: a race }', 'invalid'],
    ['reject: [{ with: [payments], because: twice }]', 'invalid'],
    ['accept: [{ with: [payments], because: fine }]', 'valid'],
  ])('is judged again by %s as %s', async (file, verdict) => {
    const shop = new Shop();
    for (const payments of [1, 2, 1]) shop.buy({ payments });
    expect(findingsOf((await shop.judge(rulingsOf(file))).judged)).toMatchObject([{ verdict }]);
  });

  it('excuses no harm to another table', async () => {
    const shop = new Shop();
    shop.buy({ receipts: 2 });
    expect(await found([{ receipts: 2, payments: 0 }], shop)).toEqual(['doubled receipts?', 'lost payments']);
  });
});

it('asks once about a column that varies without faults, which then excuses nothing', async () => {
  const shop = new Shop();
  for (const batch of [2, 3]) shop.buy({ batch });
  expect(await found([{ batch: 4, payments: 2 }], shop)).toEqual([
    'doubled payments',
    expect.stringMatching(/^payments.batch varies.*\(1, 2, 3\)/),
  ]);
});

it('finds in its own period a double that an unserved customer hides in the total', async () => {
  const shop = new Shop();
  shop.buy({ ...turnedAway, orders: 1, fault: 'loss' });
  await shop.judge();
  expect(await found([{ parcels: 2 }], shop)).toContain('doubled parcels');
});

it('finds no double in work that an earlier period has left', async () => {
  const shop = new Shop();
  const late = shop.buy({ ...turnedAway, orders: 1, fault: 'loss' });
  await shop.judge();
  Object.assign(late, { lastWriteAt: 1 });
  shop.insert('parcels', { size: 'standard-parcel' });
  expect(await found([], shop)).not.toContainEqual(expect.stringContaining('parcels'));
});
