/** An exploration that does less: of a suite, as a gate, and within a budget. */
import { describe, expect, it } from 'vitest';
import type { RunningSystem } from '../../learn/instance/running-system.ts';
import type { LineFinder } from '../../learn/lines/finder.ts';
import type { SeenSeam } from '../../plan/seams.ts';
import { entriesOf } from '../verdict/log.ts';
import type { Work } from './record/lanes.ts';
import { horizonMs, plainShop } from './test-support/blueprints.ts';
import { exploredIn, exploreSimulated, madeIn, type Simulation } from './test-support/index.ts';

const shop = { ...plainShop, noise: ['cart'] } as const;
const broken = { ...shop, mistake: 'fresh key' } as const;
const only = ['lost-re'];
const suiteOf = (length: number) => ({ journeys: Array.from({ length }, (_, at) => `t${at}`), areTests: true });

/** `fileOf`: the file that sends a seam. */
const withLines =
  (fileOf: (seam: SeenSeam, journey: string) => string | undefined) =>
  (system: RunningSystem): RunningSystem => {
    const lines = {
      forget: () => undefined,
      end: async () => undefined,
      watch: (_instance: unknown, _journey: string, run: () => Promise<unknown>) => run(),
      watchLogs: async () => async () => [],
      locate: async (journeys: { name: string; seams: SeenSeam[] }[]) =>
        journeys.map((one) => ({
          ...one,
          seams: one.seams.map((seam) => {
            const file = seam.from === 'client' ? undefined : fileOf(seam, one.name);
            return file === undefined ? seam : { ...seam, files: [file], sites: [{ file, line: 1 }] };
          }),
        })),
    };
    return { ...system, lines: lines as unknown as LineFinder };
  };
const usualFile = ({ name }: SeenSeam) => (name.includes('carts') ? 'carts.js' : 'orders.js');

describe('a suite', () => {
  it('needs no more trials for further tests with the same steps, and says so', async () => {
    const one = await exploreSimulated(shop, { only, source: suiteOf(1) });
    const many = await exploreSimulated(shop, { only, source: suiteOf(8) });
    expect([many.verdict, madeIn(many)]).toEqual(['valid', madeIn(one)]);
    expect(many.testsLeftOut?.[0]).toEqual({ name: 't1', like: ['t0'] });
    expect(many.summary).toContain('7 tests have only steps that others have too');
  });

  it('tries the same requests again if other lines send them, but only in that step', async () => {
    const system = withLines((seam, test) =>
      test === 't2' && seam.name.includes('carts') ? 'gifts.js' : usualFile(seam),
    );
    const { trials, journeys } = await exploreSimulated(shop, { only, system, source: suiteOf(3) });
    const ofSecond = (request: string) => trials.find(({ name }) => name === `t2: lost-response ${request}`);
    expect(journeys.map(({ name }) => name)).toEqual(['t0', 't2']);
    expect(ofSecond('api>db INSERT carts')?.status).toBe('made');
    expect(ofSecond('api>pay.example POST /charges')).toMatchObject({ status: 'skipped', leftOutBy: 'sample' });
  });

  it.each<[string, Simulation]>([
    ['whose first test is skipped', { skip: ['t0:'], source: suiteOf(2) }],
    ['whose known findings are those of the second', { source: { ...suiteOf(2), ruled: ['t1'] } }],
  ])('%s has its finding in the second', async (_, given) => {
    const { verdict, endings } = await exploreSimulated(broken, { only, ...given });
    expect([verdict, endings[0]?.journey]).toEqual(['invalid', 't1']);
  });

  it('lets lanes start while it is still running its tests for the first time', async () => {
    const ran = new Set<string>();
    const offers: [boolean | undefined, number][] = [];
    const offer = ({ isEarly }: Work) => void offers.push([isEarly, ran.size]);
    const system = (simulated: RunningSystem): RunningSystem => ({
      ...simulated,
      visit(test, customer) {
        ran.add(test);
        return simulated.visit(test, customer);
      },
    });
    const others = { started: () => undefined, offer, count: 1, haveFound: false };
    await exploreSimulated(shop, { only: ['lost-response client'], source: suiteOf(8), system, others });
    expect(offers).toEqual([
      [true, 3],
      [false, 8],
      [undefined, 8],
    ]);
  });

  it('tries a job with its own test, also if it comes while the next test starts', async () => {
    const [ownShop, leadMs] = [{ ...shop }, 1000];
    const system = (simulated: RunningSystem): RunningSystem => ({
      ...simulated,
      async visit(test, customer) {
        await simulated.clock.sleep(leadMs);
        Object.assign(ownShop, { suggestsAfterMs: test === 't4' ? 800 : undefined });
        return { ...(await simulated.visit(test, customer)), leadMs };
      },
    });
    const explored = await exploreSimulated(ownShop, { only, system, source: suiteOf(7) });
    expect(explored.journeys.map(({ name }) => name)).toEqual(['t0', 't4']);
    expect(madeIn(explored)).toContain('t4: lost-request api>db INSERT suggestions');
  });

  it('is not what journeys in code are, since each has its own checks', async () => {
    const source = { ...suiteOf(2), areTests: false };
    const { trials } = await exploreSimulated(shop, { only, source });
    expect(trials.filter(({ journey, status }) => journey === 't1' && status === 'made')).not.toEqual([]);
  });

  it('leaves no trial of its own tests to another shard', async () => {
    const source = { ...suiteOf(2), isOfShard: true };
    const { trials, shards } = await exploreSimulated(shop, { only, source, shard: { index: 1, of: 4 } });
    expect([shards?.byTests, trials.filter(({ leftOutBy }) => leftOutBy === 'shard')]).toEqual([true, []]);
  });
});

describe('a gate', () => {
  const gate = (file: string, text = '', fileOf: Parameters<typeof withLines>[0] = usualFile): Simulation => ({
    changed: 'main',
    change: { files: [file], text },
    system: withLines(fileOf),
  });

  it('fails if the change touches the mistake', async () => {
    expect((await exploreSimulated(broken, { only, ...gate('orders.js') })).verdict).toBe('invalid');
  });

  it('spends the remaining time on the other steps', async () => {
    expect((await exploreSimulated(broken, { only, ...gate('carts.js') })).verdict).toBe('invalid');
  });

  const requiresCharges = async (given: Simulation, blueprint: Parameters<typeof exploreSimulated>[0] = shop) => {
    const { trials } = await exploreSimulated(blueprint, { only, ...given });
    return trials.some(({ name, isRequired }) => isRequired && name.includes('charges'));
  };

  it.each(['keys.js', 'carts.js'])('requires the steps whose files import %s', async (file) => {
    const change = { files: [file], text: '', importers: new Map([[file, ['orders.js']]]) };
    expect([await requiresCharges(gate(file)), await requiresCharges({ ...gate(file), change })]).toEqual([
      false,
      true,
    ]);
  });

  it('takes a request without a stack for one that may pass the file', async () => {
    const given = gate('carts.js', '', (seam) => (seam.to === 'pay.example' ? undefined : usualFile(seam)));
    expect(await requiresCharges(given)).toBe(true);
  });

  it('keeps the stacks of the first runs if the traced ones have none', async () => {
    // The survey locates both tests, and then only the first is learned.
    let isSurveyed = false;
    const fileOf = (seam: SeenSeam, test: string) => {
      isSurveyed ||= test === 't1';
      return isSurveyed && test === 't0' ? undefined : usualFile(seam);
    };
    const { change } = await exploreSimulated(shop, { only, ...gate('orders.js', '', fileOf), source: suiteOf(2) });
    expect(change).toMatchObject({ named: ['orders.js'], unnamed: [] });
  });

  it('tries a request that an earlier exploration lacks', async () => {
    const earlier = await exploreSimulated(shop, { only });
    const now = { ...broken, lookups: ['prices'] };
    expect(await requiresCharges(gate('carts.js'), now)).toBe(false);
    expect(await requiresCharges({ earlier, ...gate('carts.js') }, now)).toBe(true);
  });

  it('tries the most harmful for a file that no stack names, and first the tables that it speaks of', async () => {
    const explored = await exploreSimulated(broken, { only, ...gate('2.sql', 'drop index carts_key') });
    expect([explored.verdict, entriesOf(explored.log, 'tried')[0]?.trial]).toEqual([
      'invalid',
      expect.stringContaining('carts'),
    ]);
  });

  it('leaves a known finding under its test, though the change touches only another', async () => {
    const fileOf = (seam: SeenSeam, test: string) =>
      test === 't0' && seam.name.includes('carts') ? 'gifts.js' : usualFile(seam);
    const given = {
      ...gate('', '', fileOf),
      change: { files: ['gifts.js', '2.sql'], text: '' },
      only,
      // Its five minutes are over.
      spentMs: 300_000,
    };
    const { endings, journeys } = await exploreSimulated(broken, {
      ...given,
      source: { ...suiteOf(2), ruled: ['t1'] },
    });
    expect([journeys.map(({ name }) => name), endings[0]?.journey]).toEqual([['t1', 't0'], 't1']);
  });

  it('forgives those that its budget has no time for, but none of the change', async () => {
    const [unnamed, named] = [gate('README.md'), gate('orders.js')];
    const spare = await exploreSimulated(shop, { ...unnamed, budgetMs: 30_000 });
    expect([spare.verdict, spare.summary]).toEqual([
      'valid',
      expect.stringMatching(/no stack names README.md.*was not tried/),
    ]);
    expect((await exploreSimulated(shop, { ...named, budgetMs: 30_000 })).verdict).toBe('unknown');
  });

  it('passes source that it can assign to no step only after the whole plan', async () => {
    const { verdict, summary } = await exploreSimulated(shop, { ...gate('2.sql'), budgetMs: 30_000 });
    expect([verdict, summary]).toEqual(['unknown', expect.stringMatching(/2.sql may affect any step.*--budget/)]);
    expect((await exploreSimulated(shop, { ...gate('2.sql'), budgetMs: 3_600_000 })).verdict).toBe('valid');
  });

  it('does not pass without a trial', async () => {
    const { verdict, summary } = await exploreSimulated(shop, { ...gate('2.sql'), budgetMs: 1000 });
    expect([verdict, summary]).toEqual(['unknown', 'No trial was run.']);
  });

  it('does not pass if a race of the change was not made', async () => {
    const { log } = await exploreSimulated(shop, { ...gate('orders.js'), only: ['lost-response', 'race'] });
    const others = log.flatMap((entry) => {
      if (entry.is === 'end of trials') return { ...entry, why: 'the budget was used up' };
      return entry.is === 'tried' && entry.trial.includes(': race') ? [] : entry;
    });
    expect([(await exploredIn(log)).verdict, (await exploredIn(others)).verdict]).toEqual(['valid', 'unknown']);
  });
});

describe('a budget', () => {
  it.each([25_000, 50_000, 90_000, 150_000])('of %i ms is kept, with the checks after the trials', async (budgetMs) => {
    const { log } = await exploreSimulated({ ...shop, startMs: 6000 }, { budgetMs });
    expect(entriesOf(log, 'checked').map(({ check }) => check.is)).toContain('horizon');
    expect(entriesOf(log, 'closed')[0]?.atMs).toBeLessThan(budgetMs + 2 * horizonMs);
  });

  it('calls no loss invalid whose late repair it had no time to check', async () => {
    const late = { ...plainShop, handOver: 'timer', retryMs: 14_000 } as const;
    const { log } = await exploreSimulated(late, { only: ['error*>pay.example POST /charges'], skip: ['error-after'] });
    const soFar = log.slice(
      0,
      log.findIndex(({ is }) => is === 'withdrawn'),
    );
    expect((await exploredIn(soFar)).verdict).toBe('unknown');
  });

  it('puts further failures at a request with a confirmed finding last', async () => {
    const comesBeforeCarts = async (budgetMs?: number) => {
      const { log } = await exploreSimulated(broken, { only: ['lost-response api', 'lost-request api'], budgetMs });
      const tried = entriesOf(log, 'tried').map(({ trial }) => trial);
      const at = (request: string) => tried.indexOf(`order: lost-request api>db ${request}`);
      return at('UPDATE orders') < at('INSERT carts');
    };
    expect([await comesBeforeCarts(), await comesBeforeCarts(150_000)]).toEqual([true, false]);
  });

  it('leaves the size of the plan as it is', async () => {
    const sizes = [undefined, 20_000, 200_000].map(async (budgetMs) => {
      const { trials } = await exploreSimulated(shop, { only, budgetMs });
      return trials.filter(({ isPlanned }) => isPlanned).length;
    });
    expect(new Set(await Promise.all(sizes)).size).toBe(1);
  });

  it('leaves time for trials, and says which journeys were not learned', async () => {
    const explored = await exploreSimulated(shop, { budgetMs: 60_000, source: { ...suiteOf(12), areTests: false } });
    expect([explored.verdict, explored.doubts]).toEqual(['unknown', [expect.stringContaining('had no time to learn')]]);
    expect(madeIn(explored)).not.toEqual([]);
  });
});
