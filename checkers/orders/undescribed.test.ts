/** What a target doesn't describe isn't judged, and everything else still is. */
import { expect, it } from 'vitest';
import type { OrderPromises } from '../../core/evidence/orders.ts';
import type { CallRecord, GoldenEvidence } from '../test-support/evidence.ts';
import {
  cutShort,
  goldenCalls,
  order,
  orderRun,
  payment,
  placing,
  reading,
  withPayments,
} from '../test-support/orders.ts';
import { checkAcknowledgedLoss } from './acknowledged-loss.ts';
import { checkAnswers } from './answers/index.ts';
import { checkExactlyOnce, exactlyOnce } from './exactly-once/index.ts';
import { checkSaga } from './saga/index.ts';

function brokenRules(run: GoldenEvidence, orders: OrderPromises): readonly unknown[] {
  return [checkSaga, checkAnswers, checkExactlyOnce, checkAcknowledgedLoss]
    .flatMap((check) => check({ ...run, target: { orders } }).evidence)
    .flatMap(({ data }) => (data as { clause?: string } | undefined)?.clause ?? []);
}

/** The customer names 1 cent for order `a`, which is recorded with 100. */
const toldPrice = (amountCents: number | null): readonly CallRecord[] => [
  { ...placing('a', 1, 2, 100), result: { orderId: 'a', status: 'PENDING', amountCents } },
  ...goldenCalls.slice(1),
];
const catalogue = { prices: 'catalogue' } as const;

it.each([
  [100, 'answer-altered'],
  [null, 'order-altered'],
])('only a shop with a catalogue may set another price, and answer %s', (told, rule) => {
  expect(brokenRules(orderRun({}, toldPrice(told)), catalogue)).toEqual([]);
  expect(brokenRules(orderRun({}, toldPrice(told)), {})).toEqual([rule]);
});

it('a shop with a catalogue must record, show and charge the price that it has set', () => {
  expect(brokenRules(orderRun({}, toldPrice(99)), catalogue)).toContain('order-altered');
  const read = { ...reading('a', 'CONFIRMED', 600), result: { orderId: 'a', status: 'CONFIRMED', amountCents: 99 } };
  expect(brokenRules(orderRun({}, [...toldPrice(100), read]), catalogue)).toEqual(['answer-altered']);
  const payments = withPayments('a', payment('a', ['capture', 1, 115]));
  expect(brokenRules(orderRun({ payments }, toldPrice(100)), catalogue)).toContain('confirmed-money');
});

it('an empty list of payments is a violation only if payments were read', () => {
  const run = orderRun({ payments: [] });
  expect(brokenRules(run, {})).toEqual(expect.arrayContaining(['confirmed-money', 'effect-missing']));
  expect(brokenRules(run, { paymentRecords: false })).toEqual([]);
  expect(checkSaga({ ...run, target: { orders: { paymentRecords: false } } }).summary).toContain(
    'money was not judged',
  );
});

it.each([
  [{}, true],
  [{ paymentRecords: false }, false],
  [{ paymentRequests: false }, false],
])('a lost response must prove a payment exactly-once with %j: %s', (orders, applies) => {
  expect(exactlyOnce.applies?.({ ...orderRun(), nemeses: ['lost-response'], target: { orders } })).toBe(applies);
});

it('a stuck order without an age is reported with the time since its acknowledgement', () => {
  const orders = [{ ...order('a', 100, 2, [], 100), ageMs: 0 }];
  const { evidence } = checkSaga(cutShort(orderRun({ orders }, [placing('a', 100, 2, 0)]), 26_000));
  expect(evidence.map(({ summary }) => summary)).toContain(
    'Order a was still PENDING at the end of the run, 26.0 s after it was acknowledged.',
  );
});
