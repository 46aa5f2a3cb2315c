import { describe, expect, it } from 'vitest';
import type { OrderStatus } from '../../../core/evidence/orders.ts';
import { clausesOf } from '../../test-support/evidence.ts';
import { goldenCalls, goldenLedger, order, orderRun, withOrder } from '../../test-support/orders.ts';
import { checkSaga } from './index.ts';

describe('saga, states', () => {
  const pathOf = (path: readonly OrderStatus[], orderId = 'c') =>
    clausesOf(checkSaga(orderRun({ orders: withOrder(order(orderId, 400, 50, path, 300)) })));

  it('is violated by a step that the saga does not allow', () => {
    expect(pathOf(['PENDING', 'RESERVED', 'REJECTED'])).toEqual(['state-path']);
    expect(pathOf(['PENDING', 'RESERVED', 'CANCELLED'])).toEqual(['state-path']);
    expect(pathOf(['PENDING', 'PENDING', 'REJECTING', 'REJECTED'])).toEqual(['state-path']);
  });

  it('is violated when an order leaves a terminal state', () => {
    expect(pathOf(['PENDING', 'CANCELLING', 'CANCELLED', 'REJECTING', 'REJECTED'])).toEqual(['state-path']);
  });

  it('is violated when an order does not begin as PENDING', () => {
    expect(
      clausesOf(
        checkSaga(
          orderRun({ orders: withOrder(order('c', 400, 50, ['REJECTING', 'REJECTED'], 300)) }, goldenCalls.slice(0, 2)),
        ),
      ),
    ).toEqual(['state-path']);
  });

  it('is violated when the status is not the last state recorded', () => {
    const [, , c] = goldenLedger.orders;
    expect(
      c === undefined ? [] : clausesOf(checkSaga(orderRun({ orders: withOrder({ ...c, status: 'CANCELLED' }) }))),
    ).toEqual(['state-path']);
  });
});
