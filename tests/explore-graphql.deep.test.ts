/** Explorations of a service that speaks GraphQL on both sides, with curl as its customer. */
import path from 'node:path';
import { expect, it } from 'vitest';
import { explored } from './test-support/explored.ts';

const folder = path.join(import.meta.dirname, 'graphql-shop');
const shop = { target: path.join(folder, 'target.ts'), command: ['sh', path.join(folder, 'buy.sh')] };

it('is valid if failures are reported as errors with the status 200, and names the operations', async () => {
  const { verdict, summary, journeys } = await explored(shop);
  expect(verdict, summary).toBe('valid');
  const names = ['query cart', 'mutation Pay', 'query rates', 'mutation charge'];
  expect(journeys[0]?.seams.map(({ request }) => request)).toEqual(names);
});

it('takes a query that is sent twice for no doubled effect', async () => {
  const { verdict, summary } = await explored({ ...shop, only: 'buy: lost-response api>pay.example query rates' });
  expect(verdict, summary).toBe('valid');
});

it('finds a hidden error in a trial that is asked for by its name in HTTP', async () => {
  const only = 'buy: error api>pay.example POST /graphql #2';
  expect(await explored({ ...shop, only, targetOption: 'WEAKNESS=hides-errors' })).toMatchObject({
    verdict: 'invalid',
    endings: [{ kind: 'lost', trial: 'buy: error api>pay.example mutation charge' }],
  });
});

it.each([
  ['a journey', { target: shop.target, use: path.join(folder, 'coupon.ts') }],
  ['a command', { ...shop, command: [...shop.command, 'with-coupon'] }],
])('is valid if %s gets errors without faults too', async (_, options) => {
  const { verdict, summary, notices } = await explored(options);
  expect([verdict, notices], summary).toEqual([
    'valid',
    expect.arrayContaining([expect.stringMatching(/mutation Redeem of \w+ gets only errors/)]),
  ]);
});
