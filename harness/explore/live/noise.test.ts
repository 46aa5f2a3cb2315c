/** Differences that a customer without faults shows too. */
import { expect, it } from 'vitest';
import { readRulings } from '../../baseline/logic/oracle/judge.ts';
import { plainShop } from './test-support/blueprints.ts';
import { exploreSimulated } from './test-support/index.ts';
import type { RaceName } from './test-support/racing.ts';

const explore = (name: RaceName, isRepaired: boolean, only: string) =>
  exploreSimulated({ ...plainShop, race: { name, isRepaired } }, { only: [only], rulings: readRulings('') });

it('asks once about what later customers leave without faults too, and reports no ending for it', async () => {
  const { verdict, endings, questions } = await explore('archive of a full table', true, 'lost-');
  expect([verdict, endings, questions?.map(({ name }) => name)]).toEqual(['unknown', [], ['archive']]);
});

it('does not compare a number that a mere delay makes grow', async () => {
  const { verdict, summary, notCompared } = await explore('measured call', true, 'lost-response api>pay.example');
  expect(verdict, summary).toBe('valid');
  expect(notCompared?.map(({ name }) => name)).toContain('shipments.took');
});

it('goes on comparing a number that only a failure makes grow', async () => {
  const { verdict, endings } = await explore('measured call', false, 'lost-response api>pay.example');
  expect(verdict).not.toBe('valid');
  expect(endings[0]?.with.join()).toContain('took=2');
});

it.each([
  ['read', true, []],
  ['do not read', false, ['prices']],
])('what only the first customer fills, and later ones %s', async (_, isRead, asked) => {
  const { questions, notCompared } = await explore('price on first use', isRead, 'lost-response api>db INSERT orders');
  expect(notCompared?.map(({ name }) => name)).toEqual(isRead ? ['the first rows of prices'] : []);
  expect(questions?.map(({ name }) => name)).toEqual(asked);
});
