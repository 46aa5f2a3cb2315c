/** An exploration that takes over what another has learned. */
import { deserialize, serialize } from 'node:v8';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { deep } from '../../../tests/test-support/cases.ts';
import type { RunningSystem } from '../../learn/instance/running-system.ts';
import { readRulings } from '../../rulings/index.ts';
import { entriesOf } from '../verdict/log.ts';
import {
  type Blueprint,
  correctShops,
  horizonMs,
  type Mistake,
  mistakes,
  plainShop,
  shopsWith,
} from './test-support/blueprints.ts';
import { type Explored, exploreSimulated, lostCharge, teamRulings } from './test-support/index.ts';

async function exploreTwice(earlier: Blueprint, shop: Blueprint, only: string[] = [], rulings = teamRulings) {
  let kept: Buffer | undefined;
  let visits = 0;
  let visitsToLearn = 0;
  const system = (simulated: RunningSystem): RunningSystem => ({
    ...simulated,
    visit(...given) {
      visits += 1;
      return simulated.visit(...given);
    },
  });
  const lessons = {
    find: async () => kept && { lessons: deserialize(kept), from: 'the earlier run' },
    keep: (learned: unknown) => {
      kept = serialize(learned);
      visitsToLearn = visits;
    },
  };
  const first = await exploreSimulated(earlier, { only, lessons, rulings });
  const notes: string[] = [];
  const second = await exploreSimulated(shop, { only, lessons, rulings, system, onNote: (text) => notes.push(text) });
  return [first, { ...second, visitsToLearn, notes }] as const;
}

const hasRecalled = ({ notices }: Explored) => notices.some((text) => text.includes('was taken over'));
const learningMsOf = ({ log }: Explored) => entriesOf(log, 'learned')[0]?.atMs ?? 0;
const resultOf = ({ verdict, endings, masks, notCompared }: Explored) => [
  verdict,
  endings.map(({ id }) => id).sort(),
  masks,
  notCompared,
];

it('finds the same, and spares the horizon', async () => {
  const shop = { ...plainShop, mistake: 'fresh key', noise: ['rare heartbeat', 'statistics', 'cursor'] } as const;
  const [first, second] = await exploreTwice(shop, shop, [lostCharge]);
  expect([hasRecalled(second), second.verdict, resultOf(second)]).toEqual([true, 'invalid', resultOf(first)]);
  expect(learningMsOf(second)).toBeLessThan(learningMsOf(first) - horizonMs);
});

// A run may meet the write by chance, so there are several periods.
it.each([2300, 2900, 3700])('waits for the write of a count that is flushed every %i ms', async (flushMs) => {
  const shop = { ...plainShop, noise: ['flushed count'], flushMs } as const;
  // If the count is ignored from the start, its write is not learned as a seam, and no run would miss it.
  const [first, second] = await exploreTwice(shop, shop, [lostCharge], readRulings(''));
  expect(first.trials.map(({ name }) => name)).toContain('order: lost-response api>db UPDATE usage');
  // The warm-up and one run. A run that ended before the write would differ, and be repeated.
  expect(second.visitsToLearn).toBe(2);
  expect([hasRecalled(second), resultOf(second)]).toEqual([true, resultOf(first)]);
});

it('gives any shop the same verdict', async () => {
  const shops = fc.oneof(correctShops, fc.constantFrom(...(Object.keys(mistakes) as Mistake[])).chain(shopsWith));
  const recalled: boolean[] = [];
  const isSame = fc.property(shops, async (shop) => {
    const [first, second] = await exploreTwice(shop, shop);
    expect(second.verdict, second.summary).toBe(first.verdict);
    recalled.push(hasRecalled(second));
  });
  await fc.assert(isSame, { numRuns: deep ? 150 : 3 });
  // Some shops rightly learn again, such as one that ends by itself. If all did, nothing would have been tested.
  expect(recalled).toContain(true);
});

it('finds a mistake that no run without faults shows', async () => {
  const [first, second] = await exploreTwice(plainShop, { ...plainShop, mistake: 'swallowed error' }, ['pay.example']);
  expect([first.verdict, hasRecalled(second), second.verdict]).toEqual(['valid', true, 'invalid']);
});

it.each<[string, Partial<Blueprint>, Partial<Blueprint>]>([
  ['now sends api>db SELECT prices', {}, { lookups: ['prices'] }],
  ['no longer sends api>db SELECT prices', { lookups: ['prices'] }, {}],
  ['has other effects in orders', { driftsAt: 1000 }, { driftsAt: 1 }],
])('learns all again if the journey %s', async (reason, before, after) => {
  const shop = { ...plainShop, ...after };
  const [, second] = await exploreTwice({ ...plainShop, ...before }, shop, [lostCharge]);
  const fresh = await exploreSimulated(shop, { only: [lostCharge] });
  expect(second.notices).toContainEqual(expect.stringContaining(reason));
  expect(second.notes).toContainEqual(expect.stringMatching(`^learning all again, .*${reason}`));
  expect([hasRecalled(second), resultOf(second)]).toEqual([false, resultOf(fresh)]);
});

it('names --recheck as what leaves trials out of a recheck', async () => {
  const earlier = await exploreSimulated(plainShop, { only: [lostCharge] });
  const again = await exploreSimulated(plainShop, { only: [lostCharge], rechecking: { earlier, ids: [] } });
  const reasonsIn = ({ trials }: Explored) =>
    new Set(trials.flatMap(({ why }) => (why?.includes(' by --') ? why : [])));
  expect([reasonsIn(earlier), reasonsIn(again)]).toEqual([
    new Set(['left out by --only']),
    new Set(['left out by --recheck']),
  ]);
});

it('forgets what was masked or not compared when it learns all again', async () => {
  const [only, rulings] = [[lostCharge], readRulings('')];
  const [first, second] = await exploreTwice(
    { ...plainShop, noise: ['cursor', 'heartbeat'] },
    plainShop,
    only,
    rulings,
  );
  const fresh = await exploreSimulated(plainShop, { only, rulings });
  expect(first.masks).not.toEqual(fresh.masks);
  expect(first.notCompared).not.toEqual(fresh.notCompared);
  expect([hasRecalled(second), resultOf(second)]).toEqual([false, resultOf(fresh)]);
});
