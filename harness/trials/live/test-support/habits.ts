/** What real tests and services do that can blind the explorer. Each adds statements to the transaction of an order. */
import { digestOf } from '../../../../checkers/effects/model/digest.ts';
import type { Statement } from './backends.ts';

/** As a generator of test data would choose it. */
export const amountOf = (order: string): number => 100 + Number.parseInt(digestOf(order).slice(0, 4), 16);

const set = (name: string, key: () => string, row: object): Statement => [
  name,
  (rows) => rows.set(key(), { ...row }).size > 0,
];

const add = (name: string, key: string, column: string, step: number): Statement => [
  name,
  (rows) => rows.set(key, { ...rows.get(key), [column]: Number(rows.get(key)?.[column] ?? 0) + step }).size > 0,
];

export const habits = {
  'random amount': (order) => [add('UPDATE purses', 'shop', 'cents', -amountOf(order) - 30)],
  'random deposit': (order) => [add('UPSERT deposits', order, 'cents', amountOf(order))],
  'key/value table': (order) => [
    set('INSERT meta', () => `${order} nonce`, { order, name: 'nonce', value: digestOf(order) }),
    set('REPLACE meta', () => `${order} points`, { order, name: 'points', value: 0 }),
    add('UPDATE meta', `${order} points`, 'value', 15),
  ],
  // The explorer can only ask about these two. The first is in no request, and a last step removes the second.
  'random prize': (order) => [add('UPDATE prizes', 'shop', 'cents', amountOf(`prize of ${order}`))],
  'clean-up': (order, fresh) => [set('INSERT notes', () => String(fresh()), { order })],
} as const satisfies Record<string, (order: string, fresh: () => number) => readonly Statement[]>;

export type Habit = keyof typeof habits;
export const seenHabits: readonly Habit[] = ['random amount', 'random deposit', 'key/value table'];

export const cleanUp: Statement = ['DELETE notes', (rows) => [...rows.keys()].every((key) => rows.delete(key))];
