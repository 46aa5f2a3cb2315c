/** The verdict is the same however the log is split into lanes, shards or resumed runs. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { digestOf } from '../../../checkers/effects/model/digest.ts';
import { deep } from '../../../tests/test-support/cases.ts';
import type { Log } from '../verdict/log.ts';
import { heldIn } from '../verdict/resume.ts';
import {
  type Blueprint,
  correctShops,
  type Mistake,
  mistakes,
  plainShop,
  shopsWith,
} from './test-support/blueprints.ts';
import { type Explored, exploredIn, exploreSimulated, lostCharge } from './test-support/index.ts';

const shops = fc.oneof(correctShops, fc.constantFrom(...(Object.keys(mistakes) as Mistake[])).chain(shopsWith));
const numRuns = deep ? 60 : 2;

const asStored = (log: Log): Log => JSON.parse(JSON.stringify(log));

const joined = (parts: readonly Explored[]): Promise<Explored> =>
  exploredIn([
    ...parts.flatMap(({ log }) => asStored(log)),
    { is: 'joined', atMs: 0, choice: { only: [], skip: [] }, gaps: [] },
  ]);

describe('the verdict is that of the whole run', () => {
  it('in shards', async () => {
    const isSame = fc.property(shops, fc.integer({ min: 2, max: 3 }), async (shop, of) => {
      const parts: Explored[] = [];
      for (let index = 1; index <= of; index += 1) parts.push(await exploreSimulated(shop, { shard: { index, of } }));
      expect((await joined(parts)).verdict).toBe((await exploreSimulated(shop)).verdict);
      expect((await joined(parts.slice(1))).verdict).not.toBe('valid');
    });
    await fc.assert(isSame, { numRuns, examples: [[plainShop, 2]] });
  });

  async function expectSameInLanes(shop: Blueprint, isOfFirst: (trial: string) => boolean, only: string[] = []) {
    const claimed = new Set<string>();
    const mayBeFirst = (what: string): boolean => what.startsWith('confirm ') || isOfFirst(what);
    const first = await exploreSimulated(shop, {
      only,
      claim: (what) => mayBeFirst(what) && claimed.add(what).has(what),
    });
    const second = await exploreSimulated(shop, { only, claim: (what) => !claimed.has(what) });
    const { verdict } = await exploreSimulated(shop, { only });
    expect((await joined([first, second])).verdict).toBe(verdict);
    expect((await joined([second, first])).verdict).toBe(verdict);
  }

  it('in lanes, whichever claims a trial', async () => {
    const isSame = fc.property(shops, fc.nat(), (shop, salt) =>
      expectSameInLanes(shop, (trial) => digestOf(trial + salt) < '8'),
    );
    await fc.assert(isSame, { numRuns });
  });

  it('in two lanes with one ending, which only one of them confirms', () =>
    expectSameInLanes({ ...plainShop, mistake: 'fresh key' }, (trial) => trial === lostCharge, [
      lostCharge,
      'error-after',
    ]));

  async function expectSameAfter(shop: Blueprint, lengthOf: (log: Log) => number, only: string[] = []) {
    const whole = await exploreSimulated(shop, { only });
    const done = heldIn(asStored(whole.log.slice(0, lengthOf(whole.log))));
    const resumed = await exploreSimulated(shop, { only, done });
    expect(resumed.verdict, resumed.summary).toBe(whole.verdict);
  }

  it('after it was killed and resumed', async () => {
    const isSame = fc.property(shops, fc.integer({ min: 1, max: 100 }), (shop, percent) =>
      expectSameAfter(shop, ({ length }) => Math.ceil((length * percent) / 100)),
    );
    await fc.assert(isSame, { numRuns });
  });

  it('after it has ended and is resumed', () =>
    expectSameAfter({ ...plainShop, mistake: 'no recovery' }, ({ length }) => length, ['kill-caller']));

  it('after it was killed before it repeated a trial whose timers were cut', () =>
    expectSameAfter(
      { ...plainShop, startMs: 2000, mistake: 'late retry' },
      (log) => log.findIndex(({ is }) => is === 'end of trials'),
      [lostCharge, 'kill-callee', 'kill-caller api>db'],
    ));
});

it('a trial that a doubt is about has not held', async () => {
  const { log } = await exploreSimulated(plainShop, { only: ['lost-re'] });
  const namesAfter = (causes: readonly string[] | 'any trial') =>
    heldIn([...log, { is: 'doubt', atMs: 0, text: '', causes }]).map(({ name }) => name);
  expect(namesAfter([])).toContain(lostCharge);
  expect(namesAfter([lostCharge])).not.toContain(lostCharge);
  expect(namesAfter('any trial')).toEqual([]);
});
