import { expect, it } from 'vitest';
import { changesBetween } from '../../../../../learn/index.ts';
import { findOwners } from './owners.ts';
import { learnReferences } from './references.ts';
import { type WordedRow, worded } from './words.ts';

/** One row for each table, with its key first. */
type Rows = Record<string, Record<string, string | number>>;

const keyOf = (customer: number): string => `qshop0000000${customer}`;

function rowsOf(rows: Rows): readonly WordedRow[] {
  const tables = Object.entries(rows).map(([name, row]) => ({
    name,
    kind: 'rows' as const,
    rows: new Map([[`["${Object.values(row)[0]}"]`, row]]),
  }));
  return worded(changesBetween({ unread: [], tables: [] }, { unread: [], tables }), 'qshop000', new Map());
}

it.each<[string, (first: number, second: number) => Rows]>([
  [
    'a reference beside an `id`',
    (user, order) => ({
      users: { id: user, name: keyOf(user) },
      orders: { id: order, user_id: user },
      payments: { id: user, order_id: order },
    }),
  ],
  [
    'a reference beside a key that is named after its table',
    (user, order) => ({
      users: { user_id: user, name: keyOf(user) },
      orders: { order_id: order, user_id: user },
      payments: { payment_id: user, order_id: order },
    }),
  ],
  [
    'a table whose name ends like that of another',
    (user, member) => ({
      users: { id: user, name: keyOf(user) },
      team_users: { id: member, name: keyOf(user) },
      profiles: { id: user, user_id: user },
    }),
  ],
])('rows keep their owners when customers overtake each other, with %s', (_what, visit) => {
  const references = learnReferences([[1, 2, 3].map((serial) => rowsOf(visit(serial, serial)))]);
  const rows = [visit(4, 5), visit(5, 4), visit(6, 6)].flatMap(rowsOf);
  const { owners } = findOwners(rows, references);
  expect(rows.map(({ change }) => owners.get(change))).toEqual([4, 4, 4, 5, 5, 5, 6, 6, 6].map(keyOf));
});
