import { describe, expect, it } from 'vitest';
import { fencingPart, referenceRefusal } from './fencing.ts';
import { ordersPart } from './orders.ts';
import { partOf } from './part.ts';

const order = { orderId: 'a', status: 'CONFIRMED', amountCents: 100 };

describe('the part of a domain', () => {
  it('is there without final reads, and then holds what a target says by default', () => {
    expect(partOf({}, ordersPart).ledger).toBeUndefined();
    expect(partOf({}, fencingPart)).toEqual({ target: { fenceRefusal: referenceRefusal } });
  });

  it('takes what a target has no value for as nothing', () => {
    expect(partOf({ ledger: { orders: [order] } }, ordersPart).ledger).toEqual({
      orders: [{ ...order, items: [], transitions: [], ageMs: 0, idempotencyKey: '' }],
      payments: [],
      events: [],
    });
    expect(partOf({ ledger: {} }, fencingPart).ledger).toEqual({ cells: [] });
  });

  it('names the mistake of a target, and where it is', () => {
    const ledger = { orders: [order, { ...order, status: 'Paid' }] };
    expect(() => partOf({ ledger }, ordersPart)).toThrow(/orders part of the final state .* ledger\.orders\.1\.status/);
    expect(partOf({ ledger }, fencingPart).ledger?.cells).toEqual([]);
  });
});
