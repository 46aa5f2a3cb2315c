/** Differences that a customer without faults shows too. */

import { expect, it } from 'vitest';
import { questionsOf } from '../../../core/evidence/exploration.ts';
import { readRulings } from '../../rulings/index.ts';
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

it.each<[RaceName, boolean, string[], string[]]>([
  ['product on first use', true, [], ['the first rows of prices', 'the first rows of products']],
  ['product on first use', false, ['products'], ['the first rows of prices']],
  ['seeded user', true, ['users.tier'], []],
  ['late position', true, [], []],
  ['late count', true, ['readers.n'], []],
  ['short backlog', true, [], []],
  ['long backlog', true, ['migrations'], ['migrations']],
  ['error log', true, [], ['logs']],
  ['log without a stack', true, ['logs'], []],
  ['log of a customer', true, ['logs'], []],
  ['failed job', true, ['retries'], []],
])('of the %s (%s), it asks about %j and lists %j', async (name, isRepaired, asked, listed) => {
  const found = await explore(name, isRepaired, 'lost-request api>db INSERT orders');
  expect(questionsOf(found).map((one) => one.name)).toEqual(asked);
  expect(found.notCompared?.map((one) => one.name).sort()).toEqual(listed);
  expect(found.verdict, found.summary).toBe(asked.length === 0 ? 'valid' : 'unknown');
});

it.each<[string, RaceName, boolean, string, string[] | undefined]>([
  ['cursor', 'cursor', true, 'unknown', ['only-a-cursor']],
  ['total', 'cursor', false, 'invalid', undefined],
  ['promise', 'live revision', true, 'invalid', undefined],
])('tells that a number which is left behind is a %s', async (_, name, isSet, right, excuses) => {
  const { verdict, endings } = await explore(name, isSet, 'lost-request api>db UPDATE streams');
  expect([verdict, endings.map((one) => one.excuses?.map(({ id }) => id))]).toEqual([right, [excuses]]);
});

it.each([
  [true, 'valid', []],
  [false, 'unknown', ['rooms id=$id newest=outdated']],
])('sees whether a row names the newest message (%s), and asks nothing', async (isRepaired, right, lines) => {
  const { verdict, endings, questions } = await explore(
    'newest message',
    isRepaired,
    'lost-request api>db UPDATE rooms',
  );
  expect([verdict, endings.flatMap((one) => one.with), questions]).toEqual([right, lines, []]);
});

it.each([
  ['row of each start', 'valid'],
  ['row of each recovery', 'unknown'],
] as const)("a %s in the customers' table is %s", async (name, right) => {
  const { verdict, summary } = await explore(name, true, 'kill-callee client>api');
  expect(verdict, summary).toBe(right);
});
