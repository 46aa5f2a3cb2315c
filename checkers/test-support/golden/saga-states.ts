/**
 * States of the golden orders, and the states that customers read: `a` ended as CONFIRMED, `b` as CANCELLED, `c` as
 * REJECTED.
 */
import type { LedgerOrder } from '../../../core/evidence/orders.ts';
import type { CallRecord } from '../evidence.ts';
import { goldenCalls, goldenLedger, order, orderRun, placing, reading, stamp, withOrder } from '../orders.ts';
import type { GoldenClause } from './golden.ts';

/** The rejected order, with other states. */
const c = (path: LedgerOrder['transitions'][number]['status'][]) => withOrder(order('c', 400, 50, path, 300));
const stamped = (...counts: readonly number[]) => {
  const [a] = goldenLedger.orders;
  const transitions = a?.transitions.map(({ status }, at) => ({ status, hlc: stamp(counts[at] ?? 0) })) ?? [];
  return orderRun({ orders: a === undefined ? [] : withOrder({ ...a, transitions }) });
};
const withCalls = (...calls: readonly CallRecord[]) => orderRun({}, [...goldenCalls, ...calls]);
const refused = { outcome: 'fail', result: null, code: 'overloaded' } as const;
const event = (orderId: string) => [...goldenLedger.events, { orderId, type: 'order-rejected', hlc: stamp(500) }];

export const sagaStates = {
  'state-path': {
    broken: orderRun({ orders: c(['PENDING', 'RESERVED', 'REJECTED']) }),
    legal: { 'an order rejected at once, with nothing reserved': orderRun({ orders: c(['PENDING', 'REJECTED']) }) },
  },
  'state-stamps': {
    broken: stamped(100, 110, 110),
    legal: { 'stamps next to each other': stamped(112, 113, 114) },
  },
  stuck: {
    broken: orderRun({ orders: c(['PENDING', 'REJECTING']) }),
    legal: {
      'an unfinished order that was never acknowledged': orderRun(
        { orders: c(['PENDING', 'REJECTING']) },
        goldenCalls.filter((_, at) => at !== 2),
      ),
    },
  },
  'read-went-backwards': {
    broken: withCalls(reading('a', 'RESERVED', 411)),
    legal: { 'a read that began when the previous one ended': withCalls(reading('a', 'RESERVED', 410)) },
  },
  'seen-but-never-recorded': {
    broken: withCalls(reading('c', 'RESERVED', 600)),
    legal: {
      'a target that keeps no record of states': orderRun({
        orders: goldenLedger.orders.map((each) => ({ ...each, transitions: [] })),
      }),
    },
  },
  'failed-yet-happened': {
    broken: orderRun(
      {},
      goldenCalls.map((call, at) => (at === 2 ? { ...call, ...refused } : call)),
    ),
    legal: {
      'a second placement with the idempotency key of an existing order': withCalls({
        ...placing('c', 400, 50, 700),
        ...refused,
      }),
    },
  },
  'event-without-order': {
    broken: orderRun({ events: event('ghost') }),
    legal: { 'an event of an order that was rejected': orderRun({ events: event('c') }) },
  },
} satisfies Readonly<Record<string, GoldenClause>>;
