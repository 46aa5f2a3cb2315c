import { expect, it } from 'vitest';
import { goldenCalls, goldenLedger, orderRun } from '../../test-support/orders.ts';
import { checkAnswers } from './index.ts';

it('a shop that shows neither items nor stock may have rejected an order for lack of stock, and has not altered an unanswered one', () => {
  const { stock: _, ...ledger } = goldenLedger;
  const calls = goldenCalls.map((call, at) =>
    at === 1 ? { ...call, outcome: 'info' as const, result: undefined } : call,
  );
  const result = checkAnswers({
    ...orderRun({}, calls),
    ledger: { ...ledger, orders: ledger.orders.map((order) => ({ ...order, items: [] })) },
    target: { orders: { declinesAboveCents: 1000 } },
  });
  expect(result).toMatchObject({ verdict: 'valid', examined: { rejectionsExplained: 1, comparedOrders: 3 } });
});
