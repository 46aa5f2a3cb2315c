import { describe, expect, it } from 'vitest';
import { clausesOf } from '../../test-support/evidence.ts';
import { confirmed, cutShort, goldenLedger, order, orderRun, payment, stock } from '../../test-support/orders.ts';
import { checkSaga } from './index.ts';

describe('saga, a pipeline that had no time to finish its work', () => {
  const unfinished = orderRun({
    orders: [...goldenLedger.orders, order('d', 800, 1, ['PENDING', 'RESERVED'], 400)],
    payments: [...goldenLedger.payments, payment('d', ['capture', 800, 415])],
    stock: [
      {
        ...stock,
        available: 7,
        reserved: 1,
        reservations: [...stock.reservations, { orderId: 'd', quantity: 1, state: 'reserved' }],
      },
    ],
  });

  it('is unknown, and reports the unfinished work', () => {
    const result = checkSaga(cutShort(unfinished, 5000));
    expect(result.verdict).toBe('unknown');
    expect(result.summary).toMatch(/given 5\.0 s of the 20 s .* 1 order is unfinished and 1 SKU has reservations/);
    expect(result.evidence[0]?.summary).toContain('Order d was still RESERVED');
    expect(checkSaga({ ...unfinished, windows: [] }).verdict).toBe('unknown');
  });

  it('is unknown where confirmed orders have not been committed yet', () => {
    const reservations = stock.reservations.map((each) =>
      each.orderId === 'a' ? { ...each, state: 'reserved' as const } : each,
    );
    const lagging = orderRun({ stock: [{ ...stock, sold: 0, reserved: 2, reservations }] });
    expect(checkSaga(cutShort(lagging, 5000)).verdict).toBe('unknown');
    expect(clausesOf(checkSaga(cutShort(lagging, 20_000)))).toEqual([
      'confirmed-stock',
      'sold-as-confirmed',
      'stock-still-reserved',
    ]);
  });

  it('is unknown while oversold eventual stock is not taken back yet, and violated once there was time for it', () => {
    const oversold = {
      orders: [...goldenLedger.orders, order('d', 800, 9, confirmed, 400)],
      payments: [...goldenLedger.payments, payment('d', ['capture', 800, 415])],
      stock: [
        {
          ...stock,
          available: -1,
          sold: 11,
          oversoldUnits: 1,
          reservations: [...stock.reservations, { orderId: 'd', quantity: 9, state: 'committed' as const }],
        },
      ],
      unrest: 'mug is oversold by 1, and orders are being cancelled for it',
    };
    expect(checkSaga(cutShort(orderRun(oversold), 5000))).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('mug is oversold by 1'),
    });
    expect(clausesOf(checkSaga(cutShort(orderRun(oversold), 20_000)))).toEqual(['oversold', 'stock-negative']);
    const linearizable = { ...oversold, stock: oversold.stock.map(({ oversoldUnits: _, ...each }) => each) };
    expect(clausesOf(checkSaga(cutShort(orderRun(linearizable), 5000)))).toEqual(['oversold', 'stock-negative']);
  });

  it('is unknown where the ledger itself says that confirmed units are not sold yet', () => {
    const notSoldYet = {
      stock: [{ ...stock, available: 10, sold: 0, reservations: [] }],
      unrest: '2 confirmed units not sold yet',
    };
    expect(checkSaga(cutShort(orderRun(notSoldYet), 5000)).verdict).toBe('unknown');
    expect(clausesOf(checkSaga(cutShort(orderRun(notSoldYet), 20_000)))).toEqual([
      'confirmed-stock',
      'sold-as-confirmed',
    ]);
  });

  it('is violated by an error that more time cannot repair', () => {
    const { ledger } = unfinished;
    const payments = [
      ...(ledger?.payments ?? []).filter(({ orderId }) => orderId !== 'b'),
      payment('b', ['capture', 200, 215]),
    ];
    const wrongForever = ledger === undefined ? unfinished : { ...unfinished, ledger: { ...ledger, payments } };
    expect(clausesOf(checkSaga(cutShort(wrongForever, 5000)))).toEqual(['cancelled-money']);
  });

  it('is violated when the pipeline had enough time', () => {
    expect(clausesOf(checkSaga(cutShort(unfinished, 20_000)))).toEqual(['money-balance', 'stock-still-reserved']);
  });

  it('is unknown while the pipeline makes progress, however slowly, and violated once progress has stopped', () => {
    const { ledger } = unfinished;
    const afterProgress = (unchangedForMs: number) =>
      cutShort(ledger === undefined ? unfinished : { ...unfinished, ledger: { ...ledger, unchangedForMs } }, 180_000);
    expect(checkSaga(afterProgress(19_999))).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('slow, and not known to be stuck'),
    });
    expect(clausesOf(checkSaga(afterProgress(20_000)))).toEqual(['money-balance', 'stock-still-reserved']);
  });

  it('is unknown until a new leader has had enough time, and violated afterwards', () => {
    const ledBy = (...tokens: readonly (readonly [atMs: number, token: number, scope?: string])[]) => ({
      ...cutShort(unfinished, 60_000),
      signals: tokens.map(([atMs, value, scope = 'orders']) => ({
        time: atMs * 1e6,
        node: 'order-1',
        name: 'leader_token',
        labels: { scope },
        value,
      })),
    });
    expect(checkSaga(ledBy([0, 3], [40_001, 4]))).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('A leader took over 20.0 s before the end'),
    });
    expect(checkSaga(ledBy([0, 3], [59_000, 1, 'consumer'])).verdict).toBe('unknown');
    for (const tokens of [ledBy([0, 3], [40_000, 4]), ledBy([0, 3], [10_000, 4], [59_000, 4], [59_500, 2])])
      expect(clausesOf(checkSaga(tokens))).toEqual(['money-balance', 'stock-still-reserved']);
  });

  it('needs no time when no work is left', () => {
    expect(checkSaga(cutShort(orderRun(), 100)).verdict).toBe('valid');
  });
});
