/** An exploration that takes over what another has learned. */
import { deserialize, serialize } from 'node:v8';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { deep } from '../../../tests/test-support/cases.ts';
import { entriesOf } from '../logic/verdict/log.ts';
import {
  type Blueprint,
  correctShops,
  horizonMs,
  type Mistake,
  mistakes,
  plainShop,
  shopsWith,
} from './test-support/blueprints.ts';
import { type Explored, exploreSimulated, lostCharge } from './test-support/index.ts';

async function exploreTwice(earlier: Blueprint, shop: Blueprint, only: string[] = []) {
  let kept: Buffer | undefined;
  const lessons = {
    find: async () => kept && { lessons: deserialize(kept), from: 'the earlier run' },
    keep: (learned: unknown) => {
      kept = serialize(learned);
    },
  };
  const first = await exploreSimulated(earlier, { only, lessons });
  return [first, await exploreSimulated(shop, { only, lessons })] as const;
}

const hasRecalled = ({ notices }: Explored) => notices.some((text) => text.includes('was taken over'));
const learningMsOf = ({ log }: Explored) => entriesOf(log, 'learned')[0]?.atMs ?? 0;
const resultOf = ({ verdict, endings, masks }: Explored) => [verdict, endings.map(({ id }) => id).sort(), masks];

it('finds the same, and spares the horizon', async () => {
  const shop = { ...plainShop, mistake: 'fresh key', noise: ['rare heartbeat', 'statistics', 'cursor'] } as const;
  const [first, second] = await exploreTwice(shop, shop, [lostCharge]);
  expect([hasRecalled(second), second.verdict, resultOf(second)]).toEqual([true, 'invalid', resultOf(first)]);
  expect(learningMsOf(second)).toBeLessThan(learningMsOf(first) - horizonMs);
});

it('takes it over beside a count that is flushed on a timer', async () => {
  const shop = { ...plainShop, noise: ['flushed count'] } as const;
  const [first, second] = await exploreTwice(shop, shop, [lostCharge]);
  expect([hasRecalled(second), resultOf(second)]).toEqual([true, resultOf(first)]);
});

it('gives any shop the same verdict', async () => {
  const shops = fc.oneof(correctShops, fc.constantFrom(...(Object.keys(mistakes) as Mistake[])).chain(shopsWith));
  const isSame = fc.asyncProperty(shops, async (shop) => {
    const [first, second] = await exploreTwice(shop, shop);
    expect(second.verdict, second.summary).toBe(first.verdict);
  });
  await fc.assert(isSame, { numRuns: deep ? 150 : 3 });
});

it('finds a mistake that no run without faults shows', async () => {
  const [first, second] = await exploreTwice(plainShop, { ...plainShop, mistake: 'swallowed error' }, ['pay.example']);
  expect([first.verdict, hasRecalled(second), second.verdict]).toEqual(['valid', true, 'invalid']);
});

it.each<[string, Partial<Blueprint>, Partial<Blueprint>]>([
  ['a request is new', {}, { lookups: ['prices'] }],
  ['a request is gone', { lookups: ['prices'] }, {}],
  ['an effect is another', { driftsAt: 1000 }, { driftsAt: 1 }],
  ['what was masked is gone', { noise: ['cursor', 'statistics'] }, {}],
])('learns all again if %s', async (_, before, after) => {
  const shop = { ...plainShop, ...after };
  const [, second] = await exploreTwice({ ...plainShop, ...before }, shop, [lostCharge]);
  const fresh = await exploreSimulated(shop, { only: [lostCharge] });
  expect([hasRecalled(second), resultOf(second), second.notCompared]).toEqual([
    false,
    resultOf(fresh),
    fresh.notCompared,
  ]);
});
