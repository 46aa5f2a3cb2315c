import { describe, expect, it } from 'vitest';
import { goldenLedger, payment } from '../../../checkers/test-support/orders.ts';
import { registry } from '../../registry.ts';
import { violationIn } from './earlier-state.ts';

const { checkers } = registry;

describe('the state of a target before the run', () => {
  it('has no violation when it is consistent, or empty', async () => {
    expect(await violationIn(goldenLedger, checkers)).toBeUndefined();
    expect(
      await violationIn({ ...goldenLedger, orders: [], payments: [], stock: [], events: [] }, checkers),
    ).toBeUndefined();
  });

  it('has a violation when a customer was charged twice', async () => {
    const payments = [payment('a', ['capture', 100, 115], ['capture', 100, 116]), ...goldenLedger.payments.slice(1)];
    expect(await violationIn({ ...goldenLedger, payments }, checkers)).toContain(
      'it has 2 captures and 0 refunds: 200 cents',
    );
  });
});
