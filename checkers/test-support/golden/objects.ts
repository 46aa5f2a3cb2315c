/** Objects that are judged only by the responses that clients got: sets, counters, queues, ids, accounts. */

import { defined } from '../../../core/util/defined.ts';
import { type CallRecord, evidenceOf, historyOf } from '../evidence.ts';
import { placing } from '../orders.ts';
import type { Golden } from './golden.ts';

type Outcome = 'ok' | 'fail' | 'info';
const run = (...calls: readonly CallRecord[]) => evidenceOf({ history: historyOf(calls) });
/** Each operation takes five ticks. */
const operation = (f: string, value: unknown, from: number, outcome: Outcome = 'ok'): CallRecord => ({
  f,
  value,
  from,
  to: from + 5,
  outcome,
});
const returning = (f: string, result: unknown, from: number): CallRecord => ({
  f,
  from,
  to: from + 5,
  outcome: 'ok',
  result,
});
const add = (value: unknown, from: number, outcome?: Outcome) => operation('add', value, from, outcome);
const read = (result: unknown, from: number) => returning('read', result, from);

export const setGolden: Golden = {
  clauses: {
    lost: {
      broken: run(add(1, 10), add(2, 12), read([2], 20)),
      legal: {
        'an addition with an unknown outcome that never took effect': run(
          add(1, 10, 'info'),
          add(2, 12),
          read([2], 20),
        ),
        'a read that began when the addition was acknowledged': run(add(1, 10), read([], 15), read([1], 30)),
        'an element that was late': run(add(1, 10), read([], 20), read([1], 30)),
      },
    },
    unexpected: {
      broken: run(add(1, 10), read([1, 9], 20)),
      legal: {
        'a read that ended when the addition began': run(add(1, 10), read([1, 2], 20), add(2, 25), read([1, 2], 40)),
        'an addition with an unknown outcome that took effect late': run(
          add(1, 10),
          add(9, 12, 'info'),
          read([1], 20),
          read([1, 9], 30),
        ),
      },
    },
    duplicated: {
      broken: run(add(1, 10), read([1, 1], 20)),
      legal: { 'values that differ only by type': run(add(1, 10), add('1', 12), read([1, '1'], 20)) },
    },
  },
  vacuous: {
    'No set was both added to and read afterwards': run(add(1, 10)),
    '1 acknowledged element was never looked for': run(add(1, 10), read([1], 20), add(2, 30)),
  },
};

export const counterGolden: Golden = {
  clauses: {
    'read-out-of-bounds': {
      broken: run(add(1, 10), read(0, 20)),
      legal: {
        'a read that began when the addition was acknowledged': run(add(1, 10), read(0, 15)),
        'an addition with an unknown outcome that took effect between two reads': run(
          add(3, 10, 'info'),
          read(0, 20),
          read(3, 30),
        ),
      },
    },
  },
  vacuous: { 'No counter was both added to and read': run(add(1, 10)) },
};

const put = (value: unknown, from: number, outcome?: Outcome) => operation('enqueue', value, from, outcome);
const take = (result: unknown, from: number) => returning('dequeue', result, from);
const empty = take(null, 1000);

export const queueGolden: Golden = {
  clauses: {
    lost: {
      broken: run(put('a', 10), put('b', 20), take('a', 30), empty),
      legal: {
        'a value whose enqueue has an unknown outcome': run(put('a', 10), put('b', 20, 'info'), take('a', 30), empty),
      },
    },
    duplicated: {
      broken: run(put('a', 10), take('a', 20), take('a', 30), empty),
      legal: {
        'a value that may have been enqueued twice': run(
          put('a', 10),
          put('a', 12, 'info'),
          take('a', 20),
          take('a', 30),
          empty,
        ),
      },
    },
    unexpected: {
      broken: run(put('a', 10), take('a', 20), put('z', 25, 'fail'), take('z', 31), empty),
      legal: {
        'an enqueue with an unknown outcome': run(
          put('a', 10),
          take('a', 20),
          put('z', 25, 'info'),
          take('z', 31),
          empty,
        ),
      },
    },
    'out-before-in': {
      broken: run(put('a', 26), take('a', 20), empty),
      legal: { 'a dequeue that ended when the enqueue began': run(put('a', 25), take('a', 20), empty) },
    },
  },
  vacuous: {
    'No enqueue was ever acknowledged': run(put('a', 10, 'info'), empty),
    '1 queue was not drained': run(put('a', 10), take('a', 20)),
  },
};

const id = (value: unknown, from: number, key?: string) => ({
  ...returning('generate', value, from),
  ...defined({ key }),
});
const order = placing('a', 100, 1, 10);

export const uniqueIdsGolden: Golden = {
  clauses: {
    'id-given-twice': {
      broken: run(id(7, 10), id(7, 20)),
      legal: {
        'an id from an operation with an unknown outcome': run(id(7, 10), { ...id(7, 20), outcome: 'info' }),
        'the same id from generators with different keys': run(id(7, 10, 'x'), id(7, 20, 'y')),
      },
    },
    'order-given-twice': {
      broken: run(id(1, 1), order, { ...placing('b', 100, 1, 30), result: order.result }),
      legal: { 'a placement that was repeated': run(id(1, 1), order, { ...order, from: 50, to: 60 }) },
    },
  },
  vacuous: { 'No id was generated': run(order) },
};

const moved = operation('transfer', { from: 'a', to: 'b', amount: 3 }, 10);
const accounts = (...reads: readonly unknown[]) =>
  run(
    read({ a: 10, b: 10 }, 1),
    moved,
    read({ a: 7, b: 13 }, 20),
    ...reads.map((balances, at) => read(balances, 30 + 10 * at)),
  );

export const bankGolden: Golden = {
  clauses: {
    'wrong-total': {
      // Most reads show too little, but the accounts began with 20.
      broken: { ...accounts({ a: 6, b: 13 }, { a: 6, b: 13 }, { a: 6, b: 13 }), initial: { a: 10, b: 10 } },
      legal: {
        'a read from before the transfer': accounts({ a: 10, b: 10 }),
        'accounts that the target has of its own': { ...accounts({ a: 7, b: 13 }), initial: { 0: 100, 1: 100 } },
      },
    },
    'negative-balance': {
      broken: accounts({ a: -1, b: 21 }),
      legal: { 'an account that is empty': accounts({ a: 0, b: 20 }) },
    },
    'balance-missing': {
      broken: accounts({ a: null, b: 20 }),
      legal: { 'a read that returned nothing': accounts(null) },
    },
    'accounts-differ': {
      broken: accounts({ a: 20 }),
      legal: { 'the accounts in another order': accounts({ b: 13, a: 7 }) },
    },
  },
  vacuous: {
    'too few to compare': run(read({ a: 10, b: 10 }, 1)),
    'none shows the 25 with which': { ...accounts({ a: 7, b: 13 }), initial: { a: 15, b: 10 } },
    'Money was paid in or out': run(moved, read({ a: 10 }, 20), operation('deposit', 5, 30), read({ a: 15 }, 40)),
  },
};
