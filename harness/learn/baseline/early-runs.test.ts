/** All times are those of a default run. */
import { expect, it } from 'vitest';
import { defaults } from '../../config/index.ts';
import { type Blueprint, plainShop } from '../../trials/live/test-support/blueprints.ts';
import { exploreSimulated } from '../../trials/live/test-support/index.ts';
import type { SimulatedSystem } from '../../trials/live/test-support/system.ts';

const { horizonMs } = defaults;

/** `failing`: the number of a visit that fails by accident. */
async function learned(shop: Partial<Blueprint>, failing = 0) {
  const visitsMs: number[] = [];
  const system = (simulated: SimulatedSystem): SimulatedSystem => ({
    ...simulated,
    async visit(...given) {
      const number = visitsMs.push(simulated.clock.now() / 1e6);
      return { ...(await simulated.visit(...given)), ...(number === failing && { mistake: 'an accident' }) };
    },
  });
  const { journeys, log } = await exploreSimulated({ ...plainShop, horizonMs, ...shop }, { system, only: ['none'] });
  const [first = 0] = visitsMs;
  return {
    runsInWatch: visitsMs.filter((ms) => ms - first < horizonMs).length - 1,
    runsAfterWatch: visitsMs.filter((ms) => ms - first >= horizonMs).length,
    ms: (log.find(({ is }) => is === 'learned')?.atMs ?? 0) - first,
    effects: journeys[0]?.effects.join(),
    requests: journeys[0]?.seams.map(({ request }) => request),
  };
}

it.each([{}, { pingsEveryMs: 5000 }])('makes the baseline runs within the horizon of its watch: %j', async (shop) => {
  const { runsInWatch, runsAfterWatch, ms } = await learned(shop);
  expect([runsInWatch, runsAfterWatch, Math.floor(ms / 1000)]).toEqual([5, 0, horizonMs / 1000]);
});

it.each([2500, 3500, 5000, 12_000, 24_000])("has a customer's work that comes after %i ms", async (suggestsAfterMs) => {
  const { effects, runsAfterWatch } = await learned({ noise: ['cart'], suggestsAfterMs });
  expect([effects?.match(/suggestions/g)?.length, runsAfterWatch]).toEqual([1, 5]);
});

it.each([1700, 2000, 2500])(
  'has work of %i ms that came only while it gave up its early runs',
  async (suggestsAfterMs) => {
    const { effects } = await learned({ noise: ['cart'], suggestsAfterMs, suggestsByName: true });
    expect(effects?.match(/suggestions/g)?.length).toBe(1);
  },
);

it('has work that came only while it recovered from a failed early run', async () => {
  const { effects } = await learned({ noise: ['cart'], suggestsAfterMs: 1550 }, 4);
  expect(effects?.match(/suggestions/g)?.length).toBe(1);
});

it.each([4500, 6000, 7500, 15_000])('takes a job of %i ms for no request of the customer', async (everyMs) => {
  const { requests } = await learned({ cleanUp: { role: 'api', everyMs, onError: 'goes on' } });
  expect(requests).toEqual((await learned({})).requests);
});
