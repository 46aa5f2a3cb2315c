import { describe, expect, it } from 'vitest';
import type { ClientOperation } from '../../workloads/client/index.ts';
import type { ShopRecords } from './records.ts';
import { type ShopDescription, shop } from './shop.ts';

const rows =
  (...all: readonly object[]) =>
  () =>
    Promise.resolve(all);
const paid = { id: '1', state: 'paid', cents: '250', key: 'k' };
const description = {
  place: (order: object) => ({ order }),
  read: (id: string) => ({ id }),
  order: (body: { no: number; step: string; sum: number }) => ({ id: body.no, state: body.step, cents: body.sum }),
  states: { new: 'PENDING', paid: 'CONFIRMED' } as const,
  payments: ['POST /charges', 'PUT /orders/*/refund'],
  records: { orders: rows(paid), payments: rows({ order_id: 1, kind: 'capture', cents: 250, key: null }) },
};
const { signal } = new AbortController();
const ledgerOf = (records: Partial<ShopRecords>) =>
  shop<object>({ ...description, records: { ...description.records, ...records } }).finalReads(
    new Map(),
    [],
    {},
    signal,
  );

describe('a shop', () => {
  const { requests, classify } = shop<object>(description);

  it('is asked in its own words, and its responses are put into those of the checkers', () => {
    const value = { orderKey: 'k', customer: 'c', amountCents: 250, items: [], wait: 'durable' };
    const request = requests['place-order']?.({ value } as ClientOperation) as {
      order: object;
      accept(body: object): unknown;
    };
    expect(request.order).toEqual({ key: 'k', customer: 'c', cents: 250, items: [] });
    expect(request.accept({ no: 1, step: 'new', sum: 250 })).toEqual({
      orderId: '1',
      status: 'PENDING',
      amountCents: 250,
    });
    expect(() => request.accept({ no: 1, step: 'constructor', sum: 250 })).toThrow(
      'has the state constructor; add it to `states`',
    );
    expect(Object.keys(requests)).toEqual(['place-order', 'read-order']);
  });

  it.each([
    ['POST', '/charges/?expand=1', 'effect'],
    ['PUT', '/orders/17/refund', 'effect'],
    ['GET', '/charges', undefined],
    ['POST', '/charges/17', undefined],
  ])('moves money with %s %s: %s', (method, path, kind) => {
    expect(classify(method, path, {}).kind).toBe(kind);
  });

  it('is refused if its description has a mistake', () => {
    expect(() => shop<object>({ ...description, payments: ['/charges'] })).toThrow(
      /^shop: payments\.0: expected a method and a path/,
    );
    expect(() => shop<object>({ ...description, states: { paid: 'PAID' as never } })).toThrow(
      /^shop: states\.paid: .*CONFIRMED/,
    );
  });
});

describe('a shop is held only to what it is told', () => {
  it.each<[Partial<ShopDescription<object>>, object]>([
    [{}, { prices: 'customer', idempotencyKeys: true, paymentRecords: true, paymentRequests: true }],
    [{ place: ({ key }) => ({ key }) }, { prices: 'catalogue', idempotencyKeys: true }],
    [{ place: ({ cents }) => ({ euros: Math.ceil(cents / 100) }) }, { prices: 'customer', idempotencyKeys: false }],
    [
      { prices: 'catalogue', idempotencyKeys: false },
      { prices: 'catalogue', idempotencyKeys: false },
    ],
    [{ place: () => JSON.parse('') }, { prices: 'customer', idempotencyKeys: true }],
    [{ records: { orders: rows() } }, { paymentRecords: false }],
  ])('%#', (change, promises) => {
    expect(shop<object>({ ...description, ...change }).orders).toMatchObject(promises);
  });
});

describe('a response without a body', () => {
  const resultOf = (f: string, order: ShopDescription<object>['order']): unknown => {
    const request = shop<object>({ ...description, order }).requests[f]?.({ key: '7', value: {} } as ClientOperation);
    return (request as { accept(...response: unknown[]): unknown }).accept(undefined, 201, { location: '7' });
  };

  it('is read from its request, status and headers', () => {
    expect(
      resultOf('read-order', (_, exchange) => ({ id: JSON.stringify(exchange), state: 'new', cents: 1 })),
    ).toMatchObject({ orderId: '{"request":{"id":"7"},"status":201,"headers":{"location":"7"}}' });
    expect(() => resultOf('place-order', description.order)).toThrow('the response has no JSON, so use');
  });

  it('may leave the price open for a placement, but not for a read', () => {
    const order = () => ({ id: 7, state: 'new', cents: null });
    expect(resultOf('place-order', order)).toEqual({ orderId: '7', status: 'PENDING', amountCents: null });
    expect(() => resultOf('read-order', order)).toThrow('expected a whole number of cents');
  });
});

describe('the final state of a shop', () => {
  it('is made of its rows, whether they have numbers or strings', async () => {
    const ledger = await ledgerOf({ followUps: { invoice: rows({ order_id: 1 }) } });
    expect(ledger).toMatchObject({
      orders: [{ orderId: '1', status: 'CONFIRMED', amountCents: 250, idempotencyKey: 'k' }],
      payments: [{ orderId: '1', records: [{ kind: 'capture', amountCents: 250, idempotencyKey: '' }] }],
      followUps: [{ name: 'invoice', after: 'CONFIRMED', orderIds: ['1'] }],
    });
    expect(ledger.unrest).toBeUndefined();
  });

  it('says what is unfinished', async () => {
    const ledger = await ledgerOf({
      orders: rows(paid, { ...paid, id: 2, state: 'new' }),
      followUps: { invoice: rows(), mail: { after: 'PENDING', rows: rows() } },
      waiting: rows({}, {}, {}),
    });
    expect(ledger.unrest).toBe(
      '1 order has not ended, 1 order has no invoice, 2 orders have no mail, 3 records are waiting',
    );
  });

  it('is read again if an order changed meanwhile, so that its payment is not missed', async () => {
    let isPaid = false;
    const ledger = await ledgerOf({
      orders: () => rows({ ...paid, state: isPaid ? 'paid' : 'new' })(),
      payments: () => {
        const found = isPaid ? description.records.payments() : rows()();
        isPaid = true;
        return found;
      },
    });
    expect([ledger.orders[0]?.status, ledger.payments.length]).toEqual(['CONFIRMED', 1]);
  });

  it('is refused with the name of a query that fails, or that has the ids of something else', async () => {
    await expect(ledgerOf({ waiting: () => Promise.reject(new Error('no such table')) })).rejects.toThrow(
      '`records.waiting` of the shop: no such',
    );
    const others = [7, 8, 9].map((id) => ({ order_id: id }));
    await expect(ledgerOf({ followUps: { mail: rows(...others) } })).rejects.toThrow(
      '`records.followUps.mail` of the shop: none of 3 rows',
    );
    await expect(ledgerOf({ followUps: { mail: rows(...others, { order_id: 1 }) } })).resolves.toBeDefined();
  });

  it('is refused if its orders have no column for their key', async () => {
    await expect(ledgerOf({ orders: rows({ id: 1, state: 'paid', cents: 250, request_key: 'k' }) })).rejects.toThrow(
      'key: expected the key',
    );
  });

  it('is refused with the row that has a mistake', async () => {
    await expect(ledgerOf({ payments: rows({ order_id: 1, kind: 'capture', cents: '2.50' }) })).rejects.toThrow(
      /`records\.payments` of the shop: cents: .*"2\.50"/,
    );
  });
});
