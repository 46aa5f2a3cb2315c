/** The waits that a run of `harness test` shortens or shares, through the real scheduler on a simulated shop. */

import { deserialize, serialize } from 'node:v8';
import { describe, expect, it } from 'vitest';
import { allRows } from '../../system/index.ts';
import { entriesOf } from '../verdict/index.ts';
import { checksOf } from '../verdict/log.ts';
import type { Rehearsal } from './tasks/index.ts';
import { horizonMs, plainShop } from './test-support/blueprints.ts';
import { type Explored, exploreSimulated, madeIn, type Simulation } from './test-support/index.ts';
import { sharedLessons, simulatedLoad } from './test-support/load.ts';

const sorted = (names: readonly unknown[]) => names.map(String).sort();
const alone = () => simulatedLoad({ groupSize: 1, seed: 1 });

describe('the confirmation of a double', () => {
  const shop = { ...plainShop, effect: 'invoice', mistake: 'fresh key' } as const;
  const only = ['lost-response api>db INSERT invoices'];

  /** A second invoice is gone again after three quarters of a horizon. */
  const tidying: NonNullable<Simulation['system']> = (system) => {
    const seenAt = new Map<string, number>();
    const isKept = ([key, { order }]: [string, Record<string, unknown>], at: number, all: [string, object][]) => {
      seenAt.set(key, seenAt.get(key) ?? system.clock.now());
      const isFirst = all.findIndex(([, row]) => Reflect.get(row, 'order') === order) === at;
      return isFirst || system.clock.now() - (seenAt.get(key) ?? 0) < 0.75 * horizonMs * 1e6;
    };
    async function read() {
      const { tables, ...rest } = await system.state.read();
      const tidied = tables.map((one) =>
        one.name === 'invoices' ? { ...one, rows: new Map([...allRows(one)].filter(isKept)) } : one,
      );
      return { ...rest, tables: tidied };
    }
    return { ...system, state: { ...system.state, read } };
  };

  it("takes one horizon from the first customer's end", async () => {
    const { log, verdict } = await exploreSimulated(shop, { load: alone(), only });
    const [first, second] = entriesOf(log, 'attempted').flatMap(({ trial, atMs }) => (trial ? atMs : []));
    const [{ atMs = 0 } = {}] = checksOf(log, 'confirmation');
    expect([verdict, atMs - (first ?? atMs) >= horizonMs, atMs - (second ?? 0) < horizonMs]).toEqual([
      'invalid',
      true,
      true,
    ]);
  });

  it('fails if the double is taken back within that time', async () => {
    const { endings } = await exploreSimulated(shop, { load: alone(), only, system: tidying });
    expect(endings.map(({ kind, isConfirmed }) => [kind, isConfirmed])).toEqual([['doubled', false]]);
  });
});

it('repeats a crash of an old node, so that its control needs no such time', async () => {
  const intervalMs = 300_000;
  const only = ['lost-request client>api POST /orders', 'lost-request api>db INSERT orders'];
  const load = { ...alone(), intervalMs };
  const plan: typeof load.plan = (...given) => load.plan(...given).toSorted((a, b) => b.name.localeCompare(a.name));
  const { log, verdict } = await exploreSimulated(
    { ...plainShop, noise: ['crash'] },
    { load: { ...load, plan }, only },
  );
  const [horizon, control] = [checksOf(log, 'horizon')[0]?.atMs ?? 0, checksOf(log, 'crash control')[0]?.atMs];
  expect([verdict, entriesOf(log, 'crashed').map(({ lifeMs }) => lifeMs > intervalMs)]).toEqual([
    'valid',
    [true, false],
  ]);
  expect((control ?? Number.NaN) - horizon).toBeLessThan(intervalMs / 4);
});

describe('a further lane', () => {
  const groupsIn = ({ log }: Explored) =>
    entriesOf(log, 'planned').flatMap(({ trials }) => trials.map(({ group }) => group?.key));

  async function afterFirstLane(rest: Partial<Rehearsal>) {
    const load = simulatedLoad({ groupSize: 6, seed: 1 });
    const posted: { rehearsal?: Buffer } = {};
    const lessons = sharedLessons();
    const before: typeof load.before = (crowd, rehearsal) => {
      posted.rehearsal = serialize({ ...rehearsal, ...rest });
      return load.before(crowd, rehearsal);
    };
    const first = await exploreSimulated(plainShop, { lessons, load: { ...load, before } });
    const second = await exploreSimulated(plainShop, {
      ...{ lessons, lane: { index: 2, of: 2 } },
      load: { ...load, rehearsalOfFirstLane: async () => posted.rehearsal && deserialize(posted.rehearsal) },
    });
    const hasRehearsed = entriesOf(second.log, 'crowded').some(({ purpose }) => purpose === 'rehearsal');
    return { first, second, hasRehearsed };
  }

  it('takes over a clean rehearsal, and plans the same groups', async () => {
    const { first, second, hasRehearsed } = await afterFirstLane({});
    expect([hasRehearsed, second.verdict]).toEqual([false, 'valid']);
    expect(sorted(madeIn(second))).toEqual(sorted(madeIn(first)));
    expect(sorted(groupsIn(second))).toEqual(sorted(groupsIn(first)));
    expect(groupsIn(second)).toContain('loss');
  });

  it.each([
    ['at once', plainShop],
    ['on a timer', { ...plainShop, handOver: 'timer' }],
  ] as const)('sends its first customer while the first lane learns, if the work is done %s', async (_, shop) => {
    const lessons = sharedLessons();
    const [load, only] = [alone(), ['lost-request api>db INSERT orders']];
    await exploreSimulated(shop, { lessons, load, only });
    const events: string[] = [];
    const system: Simulation['system'] = (simulated) => ({
      ...simulated,
      visit: (...given) => simulated.visit(...given).finally(() => events.push('customer')),
    });
    const find = () => lessons.find().finally(() => events.push('lessons'));
    const awaited = { find, isAwaited: () => true, keep: () => void events.push('learned') };
    const { verdict } = await exploreSimulated(shop, {
      lessons: awaited,
      lane: { index: 2, of: 2 },
      load,
      only,
      system,
    });
    expect([verdict, ...events.slice(0, 4)]).toEqual(['valid', 'customer', 'lessons', 'customer', 'learned']);
  });

  it('rehearses by itself after any other', async () => {
    expect((await afterFirstLane({ isClean: false })).hasRehearsed).toBe(true);
  });
});

describe('a lane that has made no trial yet', () => {
  const load = () => simulatedLoad({ groupSize: 6, seed: 1, stormAt: 'pay.example' });

  it('begins its storm at once', async () => {
    const lessons = sharedLessons();
    await exploreSimulated(plainShop, { lessons, load: load(), only: ['retry-storm'] });
    const { log } = await exploreSimulated(plainShop, {
      ...{ lessons, lane: { index: 3, of: 3 }, only: ['retry-storm'] },
      load: { ...load(), screensStorms: async () => true, before: async () => undefined },
    });
    const [planned, [storm]] = [entriesOf(log, 'planned')[0], entriesOf(log, 'observed')];
    expect(planned?.atMs).toBeLessThan(horizonMs);
    expect(storm?.beganMs).toBeLessThan(horizonMs);
  });

  it('makes the kills of a short plan before its storm', async () => {
    const only = ['retry-storm', 'kill-callee client>api POST /orders', 'lost-request api>db INSERT orders'];
    const { log } = await exploreSimulated(plainShop, {
      ...{ lane: { index: 3, of: 3 }, only },
      load: { ...load(), screensStorms: async () => true, before: async () => undefined },
    });
    expect(entriesOf(log, 'tried').map(({ trial }) => trial)).toEqual([1, 0, 2].map((at) => `order: ${only[at]}`));
  });

  it.each([
    [[1], 'loss'],
    [[1, 3, 4, 5, 6, 7], 'kill'],
  ])('begins as the eighth, after storms in the lanes %j, with a %s', async (stormLanes, sort) => {
    const { log } = await exploreSimulated(plainShop, {
      lane: { index: 8, of: 8 },
      load: { ...simulatedLoad({ groupSize: 1, seed: 1 }), stormLanes },
    });
    const first = entriesOf(log, 'tried')[0]?.trial;
    expect(entriesOf(log, 'planned')[0]?.trials.find(({ trial }) => trial.name === first)?.sort).toBe(sort);
  });
});
