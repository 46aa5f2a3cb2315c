import { expect, it } from 'vitest';
import { questionsOnUnreadWrites } from './untested.ts';

const read = { from: 'api', to: 'db', view: {} };
const dark = { from: 'api', to: 'ledger' };

function asked(seams: object[], tables: string[], ignored: string[] = []) {
  const journeys = [{ seams, states: [tables.map((table) => ({ table }))] }];
  const instance = { system: { state: { sqlite: { names: () => ['shop', 'cache'] } } } };
  const rulings = { isIgnored: (name: string) => ignored.includes(name) };
  return questionsOnUnreadWrites(journeys as never, { instance, rulings } as never).map(({ name }) => name);
}

it('asks once about each link and each SQLite file whose writes get no faults', () => {
  expect(asked([read], ['orders'])).toEqual([]);
  expect(asked([read, dark, dark], ['shop/orders', 'shop/payments'])).toEqual([
    'requests:api>ledger',
    'statements:shop',
  ]);
});

it('does not ask what the accept file has settled', () => {
  expect(asked([dark], ['shop/orders'], ['requests:api>ledger', 'statements:shop'])).toEqual([]);
  expect(asked([dark], [], ['ledger'])).toEqual([]);
});
