import { describe, expect, it } from 'vitest';
import { rulingsOf } from '../../baseline/logic/oracle/test-support/order.ts';
import { type Purchase, Shop } from './test-support/shop.ts';

const turnedAway = { orders: 0, payments: 0, receipts: 0, stock: 0, parcels: 0, outcome: 'failed' } as const;

/** A `?` marks a finding with an excuse. */
function found(purchases: Purchase[], shop = new Shop()) {
  for (const purchase of [{}, ...purchases, {}]) shop.buy(purchase);
  const { findings, doubts } = shop.judge();
  return [...findings.map(({ kind, table, excuse }) => `${kind} ${table}${excuse ? '?' : ''}`), ...doubts];
}

describe('the effects of many customers', () => {
  it('are compared for each customer where references lead to one, and otherwise in sum', () => {
    const shop = new Shop();
    expect(found([turnedAway, { outcome: 'failed' }, { outcome: 'unknown' }], shop)).toEqual([]);
    expect(shop.judge()).toMatchObject({ compared: ['orders', 'payments', 'receipts'], summed: ['stock', 'parcels'] });
  });

  it.each(['order_id', 'purchase'])('follow a serial key in %s after the sequences have parted', (column) => {
    const shop = new Shop(column);
    for (const table of ['orders', 'orders', 'payments']) shop.insert(table, {}, 0);
    shop.buy();
    const { key } = shop.buy({ payments: 2 });
    expect(found([], shop)).toEqual(['doubled payments']);
    expect(shop.judge().findings[0]?.customer).toBe(key);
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
  ])('after %j are %j', (purchases, expected) => {
    expect(found(purchases)).toEqual(expected);
  });

  it('are not called lost while their table has a row without an owner', () => {
    const shop = new Shop();
    shop.insert('payments', { order_id: 999, cents: 500 });
    expect(found([{ payments: 0 }], shop)).toEqual(['lost payments?', expect.stringMatching(/^payments has 1 change/)]);
  });

  it.each(['ignore', 'at-least-once'])('follow `%s` of the accept file', (part) => {
    const shop = new Shop('order_id', rulingsOf(`${part}: { receipts: harmless, parcels: harmless }`));
    expect(found([{ receipts: 2, parcels: 2 }, { payments: 2 }], shop)).toEqual(['doubled payments']);
  });
});
