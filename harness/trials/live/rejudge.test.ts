import { expect, it } from 'vitest';
import { rulingsOf } from '../../../checkers/effects/oracle/test-support/order.ts';
import { rejudge } from '../verdict/index.ts';
import { heldIn } from '../verdict/resume.ts';
import { plainShop } from './test-support/blueprints.ts';
import { exploredIn, exploreSimulated } from './test-support/index.ts';

it('obeys a new `reject` for a trial that only its second try has put right', async () => {
  const shop = { ...plainShop, mistake: 'no recovery' } as const;
  const only = ['order: lost-request api>db SELECT prices'];
  const { verdict, log } = await exploreSimulated({ ...shop, lookups: ['prices'] }, { only, rulings: rulingsOf('{}') });
  expect([verdict, heldIn(log).length]).toEqual(['valid', 1]);

  const rulings = rulingsOf(`reject:
  - journey: order
    told: no answer
    with: [orders state=pending]
    without: [orders state=done, pay.example/charges]
    because: an order must not stay pending`);
  const judged = rejudge(log, rulings, 'accepted.yaml');
  expect(await exploredIn(judged)).toMatchObject({ verdict: 'unknown', endings: [{ ruling: { is: 'rejected' } }] });
  expect(heldIn(judged)).toEqual([]);
  // The same ending in a crowd is known by that id.
  const [ending] = (await exploredIn(judged)).endings;
  expect(log).toContainEqual(expect.objectContaining({ is: 'observed', completed: ending?.id }));
});

it('stores the role of each table, and those of a new accept file once it is judged again', async () => {
  const shop = { ...plainShop, race: { name: 'two partial refunds', isRepaired: true } } as const;
  const { journeys, log } = await exploreSimulated(shop, { only: ['lost-response'], rulings: rulingsOf('{}') });
  expect(journeys[0]?.tables).toContainEqual({
    name: 'refunds',
    role: 'refund',
    leaves: ['refunds cents=450 order=$id', 'refunds cents=450 order=$id'],
    columns: [{ name: 'cents', role: 'amount' }],
  });
  const rulings = rulingsOf('roles: { refunds: record, refunds.cents: stock, charges: bookkeeping }');
  const { tables = [] } = (await exploredIn(rejudge(log, rulings, 'accepted.yaml'))).journeys[0] ?? {};
  expect(
    tables.map(({ name, role, columns }) => [name, role, ...columns.map((one) => one.role)].join(' ')).sort(),
  ).toEqual(['orders purchase', 'refunds record stock']);
});
