/** Systems that repair by their own clock, which is slower than the horizon. All times are those of a default run. */
import { describe, expect, it } from 'vitest';
import { verdictOfEnding } from '../../../core/evidence/exploration.ts';
import { defaults } from '../../config/index.ts';
import { entriesOf, explorationOf } from '../verdict/index.ts';
import { type Blueprint, plainShop } from './test-support/blueprints.ts';
import { type Explored, exploreSimulated, lostCharge, type Simulation } from './test-support/index.ts';
import { simulatedLoad } from './test-support/load.ts';
import { doubling, once, plans, retrying, run, sweeping } from './test-support/timed-shops.ts';

const { horizonMs, timersMs } = defaults;
const unsentCharge = 'order: lost-request api>pay.example POST /charges';
const losing: Blueprint = { ...sweeping, mistake: 'no recovery' };

const alone = (): Simulation => ({ load: simulatedLoad({ groupSize: 1, seed: 1 }), only: [unsentCharge] });

const invalidIn = ({ endings }: Explored) =>
  endings.flatMap((ending) => (verdictOfEnding(ending) === 'invalid' ? ending.kind : []));
const msOf = ({ log }: Explored): number => log.at(-1)?.atMs ?? 0;

describe.each(['explore', 'test'] as const)('in the plan of %s', (plan) => {
  it.each([
    ['a sweeper that runs once a minute', sweeping],
    ['a retry after 45 s', retrying],
  ])('%s is valid, and the report says how late it was', async (_, shop) => {
    const { verdict, summary, notices } = await run(shop, { ...plans[plan](), failFast: true });
    expect(verdict, summary).toBe('valid');
    expect(notices).toContainEqual(expect.stringMatching(/the system repaired .* after \d+ s/));
  });

  it('a circuit breaker of a minute is valid, and the report says how long it was open', async () => {
    const { verdict, summary, notices } = await run({ ...plainShop, horizonMs, breakerMs: 60_000 }, plans[plan]());
    expect(verdict, summary).toBe('valid');
    expect(notices).toContainEqual(expect.stringMatching(/not served for [56]\d\.\d s, until the system recovered/));
  });
});

describe('a loss', () => {
  it('is shown at once, and confirmed only after two minutes', async () => {
    const { log, verdict } = await run(losing, { ...alone(), failFast: true });
    const [began, shown] = [entriesOf(log, 'observed')[0]?.beganMs ?? 0, entriesOf(log, 'sighted')[0]?.atMs ?? 0];
    const confirmed = entriesOf(log, 'checked').find(({ check }) => check.is === 'confirmation')?.atMs ?? 0;
    expect([verdict, shown - began < 10_000, confirmed - began > 120_000]).toEqual(['invalid', true, true]);
  });

  it('is not invalid if the run is stopped before then', async () => {
    const { log } = await run(losing, alone());
    const waited = log.findIndex((one) => one.is === 'checked' && one.check.is === 'repair');
    expect(explorationOf(log.slice(0, waited)).endings.map(verdictOfEnding)).toEqual(['unknown']);
  });

  it('holds up no other trial, and shares one wait with all other suspects', async () => {
    const { log, endings } = await run(losing, { load: simulatedLoad({ groupSize: 1, seed: 1 }) });
    const waits = entriesOf(log, 'waited');
    expect([waits.length, waits[0]?.trials.length, endings.filter((one) => one.isConfirmed).length > 1]).toEqual([
      1,
      endings.length,
      true,
    ]);
    expect(waits[0]?.atMs).toBeGreaterThan(timersMs + (entriesOf(log, 'tried').at(-1)?.atMs ?? 0));
  });

  it.each([
    ['only rows that are ten minutes old', { abandonedAfterMs: 600_000 }],
    ['only rows of the last ten minutes', { looksBackMs: 600_000 }],
    ['none until a lease is over, and has just missed its end', { sweepMs: 90_000, leaseMs: 120_000 }],
  ])('is repaired by a slow sweeper that takes %s', async (_, own) => {
    const { verdict, summary } = await run({ ...sweeping, sweepMs: 110_000, ...own }, alone());
    expect(verdict, summary).toBe('valid');
  });

  it('that a slow sweeper turns into a double is invalid as a double', async () => {
    const shop = { ...sweeping, sweepMs: 110_000, mistake: 'fresh key' } as const;
    expect(invalidIn(await run(shop, { ...alone(), only: [lostCharge] }))).toEqual(['doubled']);
  });

  it.each([1, 6])(
    'that comes once among %i customers is not taken for repaired by a quick retry of others',
    async (groupSize) => {
      let retries = 0;
      const shop = { ...retrying, retryMs: 10_000, forgetsRetry: () => retries++ === 0 };
      const only = groupSize === 1 ? [unsentCharge] : ['lost-request'];
      const { verdict, summary } = await run(shop, { load: simulatedLoad({ groupSize, seed: 1 }), only });
      expect(verdict, summary).toBe('unknown');
    },
  );

  it.each([
    [1, ['lost-request']],
    [6, ['lost-request']],
    [6, []],
  ])(
    'that comes once among %i customers is not taken for repaired by a slow retry of others, in %j',
    async (groupSize, only) => {
      const load = simulatedLoad({ groupSize, seed: 1 });
      const { verdict, summary } = await run({ ...retrying, forgetsRetry: once() }, { load, only });
      expect(verdict, summary).toBe('unknown');
    },
  );

  it('that comes once is not hidden by a restart, if others were served late', async () => {
    const shop = { ...retrying, retryMs: 30_000, forgetsRetry: once() };
    const only = ['lost-request', 'kill'];
    const { verdict, summary } = await run(shop, { load: simulatedLoad({ groupSize: 1, seed: 1 }), only });
    expect(verdict, summary).toBe('unknown');
  });

  it('that comes once in a group is not hidden by a suspect that is repaired later', async () => {
    const shop = { ...sweeping, sweepMs: 83_000, abandonedAfterMs: 600_000, forgetsOrder: once() };
    const load = simulatedLoad({ groupSize: 3, seed: 178, stormAt: 'pay.example' });
    const { verdict, summary } = await run(shop, { load, failFast: true });
    expect(verdict, summary).toBe('unknown');
  });

  it('that comes once is not cleared by a later wait on a fresh copy', async () => {
    const shop = { ...sweeping, sweepMs: 70_000, abandonedAfterMs: 3000, forgetsOrder: once() };
    const { verdict, summary } = await run(shop, { ...plans.explore(), failFast: true });
    expect(verdict, summary).toBe('unknown');
  });

  it('that comes once is not dropped with its copy, while others with that ending have the waits', async () => {
    const shop = { ...sweeping, sweepMs: 34_000, abandonedAfterMs: 600_000, forgetsOrder: once() };
    const { verdict, summary } = await run(shop, plans.explore());
    expect(verdict, summary).toBe('unknown');
  });

  it('that comes once in a storm is not taken for repaired', async () => {
    const { verdict, summary } = await run({ ...retrying, forgetsRetry: once() }, { ...plans.test(), only: ['storm'] });
    expect(verdict, summary).toBe('unknown');
  });

  it('in a group is shown at once, and holds up no other trial', async () => {
    const notes: [string, number][] = [];
    const onNote = (text: string, atMs: number): unknown => notes.push([text, atMs]);
    const { log } = await run(losing, { load: simulatedLoad({ groupSize: 6, seed: 1 }), onNote });
    const [, shownMs = Number.NaN] = notes.find(([text]) => text.startsWith('suspect: among several')) ?? [];
    const [group] = entriesOf(log, 'crowded').filter(({ harms }) => harms.length > 0);
    expect(shownMs / 1000 - (group?.customers[0]?.from ?? 0) / 1e9).toBeLessThan(10);
    const times = entriesOf(log, 'tried').map(({ atMs }) => atMs);
    const pauses = times.map((atMs, at) => atMs - (times[at - 1] ?? entriesOf(log, 'planned')[0]?.atMs ?? 0));
    expect(Math.max(...pauses)).toBeLessThan(3 * horizonMs);
  });

  it.each([1, 6])('of a shared number is repaired late, among %i customers', async (groupSize) => {
    const shop = { ...plainShop, horizonMs, recountsAfterMs: 90_000 };
    const only = [groupSize === 1 ? 'lost-request api>db UPDATE bonus' : 'lost-request'];
    const { verdict, summary } = await run(shop, { load: simulatedLoad({ groupSize, seed: 1 }), only });
    expect(verdict, summary).toBe('valid');
  });
});

it.each([
  ['finishes it', {}, 'valid'],
  ['overlooks it', { overlooksRush: true }, 'unknown'],
] as const)('work is half done only in a group, and a slow sweeper %s', async (_, own, expected) => {
  const load = simulatedLoad({ groupSize: 6, seed: 1 });
  const { verdict, summary } = await run({ ...sweeping, ...own }, { load, only: ['kill', unsentCharge] });
  expect(verdict, summary).toBe(expected);
});

it.each([1, 6])('only kills leave work for a sweeper of a minute, among %i customers', async (groupSize) => {
  const { leavesErrors: _, ...shop } = sweeping;
  const { verdict, summary } = await run(shop, { load: simulatedLoad({ groupSize, seed: 1 }) });
  expect(verdict, summary).toBe('valid');
});

it('ages no crowd once that has hidden rows from a sweeper', async () => {
  const shop = { ...sweeping, sweepMs: 110_000, abandonedAfterMs: 3000, looksBackMs: 1_800_000 };
  const { verdict, summary } = await run(shop, { ...plans.test(), only: [unsentCharge, 'storm'] });
  expect(verdict, summary).toBe('valid');
});

describe('the last watch', () => {
  /** The fault comes just after the sweeper, which has run so often by then. */
  const afterRounds = (rounds: number, more: Simulation = {}): Simulation => {
    const load = { ...simulatedLoad({ groupSize: 1, seed: 1 }), intervalMs: 60_000 * rounds - 28_000 };
    const plan: typeof load.plan = (...given) => load.plan(...given).toSorted((a, b) => b.name.localeCompare(a.name));
    return { load: { ...load, plan }, only: ['lost-request client>api', unsentCharge], ...more };
  };

  it.each([1, 2, 3])('outlasts a sweeper that has run %i times, and finds its double', async (rounds) => {
    expect(invalidIn(await run(doubling, afterRounds(rounds)))).toEqual(['doubled']);
  });

  it('confirms a double by its trial, although a storm has shown it only once', async () => {
    const load = simulatedLoad({ groupSize: 6, seed: 6, stormAt: 'pay.example' });
    expect(invalidIn(await run({ ...doubling, sweepMs: 42_000 }, { load }))).toEqual(['doubled']);
  });

  it("waits for a storm's double again, although the sweeper's period is not known yet", async () => {
    const load = simulatedLoad({ groupSize: 1, seed: 992, stormAt: 'pay.example' });
    expect(invalidIn(await run({ ...doubling, sweepMs: 89_000 }, { load, failFast: true }))).toEqual(['doubled']);
  });

  it.each([
    ['unfinished', 57_000, 292, false],
    ['served', 59_000, 599, true],
  ])("finds the double of a storm's %s customer, if no trial shows it", async (_, sweepMs, seed, failFast) => {
    const load = simulatedLoad({ groupSize: 6, seed, stormAt: 'pay.example' });
    expect(invalidIn(await run({ ...doubling, sweepMs }, { load, failFast }))).toEqual(['doubled']);
  });

  it('takes what is left of the period, and nothing more if that is short', async () => {
    const lastMs = async (sweepMs: number): Promise<number> => {
      const found = await run({ ...plainShop, horizonMs, sweepMs }, afterRounds(3));
      return Math.floor((msOf(found) - (entriesOf(found.log, 'tried').at(-1)?.atMs ?? 0)) / 10_000) * 10;
    };
    expect([await lastMs(20_000), await lastMs(60_000)]).toEqual([20, 70]);
  });
});

describe('a horizon that the user states', () => {
  const stated = { horizonMs: 4000 };
  const runStated = (shop: Blueprint, more: Simulation = {}): Promise<Explored> =>
    exploreSimulated({ ...shop, ...stated }, { ...alone(), failFast: true, timersMs: stated.horizonMs, ...more });

  it('replaces the two minutes', async () => {
    const found = await runStated(losing);
    expect([found.verdict, msOf(found) < 60_000]).toEqual(['invalid', true]);
  });

  it('shortens no lease that the run has seen', async () => {
    const { verdict, summary } = await runStated({ ...sweeping, sweepMs: 500, leaseMs: 30_000 });
    expect(verdict, summary).toBe('valid');
  });

  it('shortens no lease in a row of its leader, whose next holder is no effect of a customer', async () => {
    const system: Simulation['system'] = (simulated) => {
      async function read() {
        const { tables, ...rest } = await simulated.state.read();
        const isTakenOver = tables.some(({ name, rows }) => name === 'orders' && rows.size > 12);
        const expires = Date.now() + 30_000 + Math.round(simulated.clock.now() / 1e9);
        const rows = new Map([['["main"]', { name: 'main', holder: isTakenOver ? 'b' : 'a', expires }]]);
        return { ...rest, tables: [...tables, { name: 'leader', kind: 'rows', rows } as const] };
      }
      return { ...simulated, state: { ...simulated.state, read } };
    };
    const found = await runStated({ ...sweeping, sweepMs: 25_000 }, { system, only: ['lost-request'] });
    expect(found.verdict, found.summary).toBe('valid');
    expect(found.notCompared?.map(({ name }) => name)).toContain('leader.holder');
  });

  it('shortens no period that the run has seen', async () => {
    const load = { ...simulatedLoad({ groupSize: 1, seed: 1 }), intervalMs: 130_000 };
    const plan: typeof load.plan = (...given) => load.plan(...given).toSorted((a, b) => b.name.localeCompare(a.name));
    const only = ['lost-request client>api', unsentCharge];
    const { verdict, summary } = await runStated({ ...sweeping, sweepMs: 40_000 }, { load: { ...load, plan }, only });
    expect(verdict, summary).toBe('valid');
  });
});

it('makes a sound run without a suspect no slower', async () => {
  const shop = { ...plainShop, horizonMs };
  expect(msOf(await run(shop, plans.test()))).toBe(msOf(await exploreSimulated(shop, plans.test())));
});

it('waits for an outage to end for two minutes only once', async () => {
  const found = await run({ ...plainShop, horizonMs, mistake: 'broken for good' }, { ...alone(), failFast: true });
  const stated = await exploreSimulated(
    { ...plainShop, horizonMs, mistake: 'broken for good' },
    { ...alone(), failFast: true },
  );
  expect([invalidIn(found), Math.round((msOf(found) - msOf(stated)) / (timersMs - horizonMs))]).toEqual([['stuck'], 1]);
});
