/** `harness test` through the real scheduler, on a simulated shop. */
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { wouldBeInvalid } from '../../../core/evidence/exploration.ts';
import { findingsOf } from '../../../reports/findings/index.ts';
import { readRulings } from '../../rulings/index.ts';
import { entriesOf } from '../verdict/index.ts';
import type { Tamper } from './test-support/backends.ts';
import { type Blueprint, correctShops, horizonMs, type Mistake, plainShop } from './test-support/blueprints.ts';
import { type Explored, exploreSimulated, lostCharge, type Simulation } from './test-support/index.ts';
import { type SimulatedLoad, simulatedLoad } from './test-support/load.ts';

const test = (shop: Blueprint, load: Partial<SimulatedLoad> = {}, more: Simulation = {}): Promise<Explored> =>
  exploreSimulated(shop, { ...more, load: simulatedLoad({ groupSize: 6, seed: 1, ...load }) });

const groupsIn = ({ log }: Explored) => entriesOf(log, 'crowded').filter(({ purpose }) => purpose === 'group');
const idsIn = (run: Explored) =>
  findingsOf(run)
    .map(({ id, verdict }) => `${id} ${verdict}`)
    .sort();
const brokenBy = (run: Explored) =>
  run.trials
    .filter(({ endings }) => run.endings.some((one) => endings.includes(one.id) && wouldBeInvalid(one)))
    .map(({ name }) => name)
    .sort();

describe('a sound shop', () => {
  it('is valid, and groups have cleared most of its losses', async () => {
    const run = await test({ ...plainShop, noise: ['counter'] }, { stormAt: 'pay.example' });
    expect([run.verdict, run.trials.filter(({ status }) => status !== 'made')]).toEqual(['valid', []]);
    const alone = entriesOf(run.log, 'attempted').filter(
      ({ purpose, trial }) => purpose === 'trial' && trial?.includes('lost-'),
    );
    expect(groupsIn(run).flatMap(({ trials }) => trials).length).toBeGreaterThan(2 * alone.length);
  });

  it('asks nothing about a cache that the customers whom a storm has turned away have not filled', async () => {
    const load = simulatedLoad({ groupSize: 6, seed: 1, stormAt: 'db-1' });
    const plan: typeof load.plan = (...given) => load.plan(...given).filter((one) => one.load === 'storm');
    const run = await exploreSimulated(
      { ...plainShop, noise: ['cache'] },
      { load: { ...load, plan }, rulings: readRulings('') },
    );
    const [storm] = entriesOf(run.log, 'crowded').filter(({ purpose }) => purpose === 'storm');
    expect(storm?.customers.some(({ outcome }) => outcome !== 'served')).toBe(true);
    expect([run.verdict, run.trials.flatMap(({ suspects = [] }) => suspects)]).toEqual(['valid', []]);
  });

  it.each([
    ['UPDATE jobs', true],
    ['UPDATE procrastinate_workers', false],
  ])('that has sent %s only while it was learned needs that trial: %s', async (name, mustHit) => {
    const rare = `order: lost-request api>db ${name}`;
    const load = simulatedLoad({ groupSize: 1, seed: 1 });
    const plan: typeof load.plan = (context, rehearsal) => {
      const seams = context.journeys.flatMap((one) => one.seams);
      const write = seams.find(({ to, record }) => to === 'db' && record?.effect === 'applied');
      Object.assign(context.journeys[0] ?? {}, { seams: [...seams, { ...write, name, request: name }] });
      return load.plan(context, rehearsal).filter((one) => [lostCharge, rare].includes(one.name));
    };
    const run = await exploreSimulated(plainShop, { load: { ...load, plan } });
    const { status, isRequired = true } = run.trials.find((one) => one.name === rare) ?? {};
    expect([status, isRequired]).toEqual(['not reached', mustHit]);
  });

  it('is never invalid, whatever it is built from', () => {
    const load = fc.record({
      groupSize: fc.integer({ min: 1, max: 6 }),
      seed: fc.nat(),
      stormAt: fc.constantFrom('db-1', 'pay.example'),
    });
    const isNotInvalid = async (shop: Blueprint, given: SimulatedLoad) => {
      const { verdict, summary } = await test(shop, given);
      expect(verdict, summary).not.toBe('invalid');
    };
    return fc.assert(fc.property(correctShops, load, isNotInvalid), { seed: 1, numRuns: 20 });
  });
});

describe('a planted bug', () => {
  it.each<[Mistake, Partial<Blueprint>, string]>([
    ['fresh key', {}, 'order: lost-response api>pay.example POST /charges'],
    ['blind retry', {}, 'order: lost-response api>db UPDATE stock'],
    ['swallowed debit', {}, 'order: lost-request api>db UPDATE wallets'],
    ['swallowed error', { effect: 'invoice' }, 'order: lost-request api>db INSERT invoices'],
  ])('(%s) has the same trials and ids for any group and seed', async (mistake, rest, cause) => {
    const shop = { ...plainShop, ...rest, mistake };
    const alone = await test(shop, { groupSize: 1 });
    expect([alone.verdict, groupsIn(alone)]).toEqual(['invalid', []]);
    expect(brokenBy(alone)).toContain(cause);
    for (const [groupSize, seed] of [
      [2, 2],
      [3, 3],
      [6, 4],
    ] as const) {
      const run = await test(shop, { groupSize, seed });
      expect(groupsIn(run).flatMap(({ inDoubt }) => inDoubt)).toContain(cause);
      expect([brokenBy(run), idsIn(run)]).toEqual([brokenBy(alone), idsIn(alone)]);
      expect(run.endings.filter(({ customers }) => customers !== undefined)).toEqual([]);
    }
  });

  it('is not hidden if a loss and a double cancel in a shared number', async () => {
    const shop = { ...plainShop, debitsWrongly: true } as const;
    const causes = ['order: lost-request api>db UPDATE stock', 'order: lost-response api>db UPDATE stock'];
    const only = (load: ReturnType<typeof simulatedLoad>): typeof load => ({
      ...load,
      plan: (...given) => load.plan(...given).filter(({ name }) => causes.includes(name)),
    });
    const run = await exploreSimulated(shop, { load: only(simulatedLoad({ groupSize: 2, seed: 1 })) });
    expect(groupsIn(run)).toMatchObject([{ harms: [], inDoubt: { length: 2 } }]);
    expect(brokenBy(run)).toEqual(causes);
  });
});

it('is not valid if a customer is harmed after the faults, although later ones are well', async () => {
  let left = 0;
  const load = simulatedLoad({ groupSize: 6, seed: 1 });
  const after: typeof load.after = (crowd) => {
    left = 1;
    return load.after(crowd);
  };
  const tamper: Tamper = ([name, write], rows) => (name === 'INSERT invoices' && left-- > 0) || write(rows);
  const run = await exploreSimulated({ ...plainShop, effect: 'invoice', tamper }, { load: { ...load, after } });
  expect(run).toMatchObject({ verdict: 'unknown', endings: [{ kind: 'lost', trial: 'order: after the faults' }] });
});

describe('a customer without faults whose job is put off', () => {
  /**
   * The first after this call of the load gets its invoice late, once after each of `latesMs`. `isHeld`: a broker says
   * that it has those messages.
   */
  async function withLateInvoice(when: 'onLearned' | 'before' | 'after', isHeld: boolean, latesMs = [3 * horizonMs]) {
    const retry = { left: 0, waiting: new Set<number>(), sleep: async (_ms: number) => {} };
    const load = simulatedLoad({ groupSize: 6, seed: 1 });
    const plan = vi.fn(load.plan);
    const come = (...given: unknown[]) => {
      retry.left = 1;
      return Reflect.apply(load[when], load, given);
    };
    const tamper: Tamper = ([name, write], rows) => {
      if (name !== 'INSERT invoices' || retry.left-- <= 0) return write(rows);
      for (const lateMs of latesMs) {
        retry.waiting.add(lateMs);
        void retry.sleep(lateMs).then(() => {
          const invoice: typeof rows = new Map();
          write(invoice);
          for (const [key, row] of invoice) rows.set(rows.has(key) ? `${key}-again` : key, row);
          retry.waiting.delete(lateMs);
        });
      }
      return true;
    };
    const system: Simulation['system'] = (simulated) => {
      retry.sleep = (ms) => simulated.clock.sleep(ms);
      const messageOf = (lateMs: number) => ({ table: 'broker/invoices', key: `${lateMs}`, due: 'later' }) as const;
      const held = async () => (isHeld ? [...retry.waiting].map(messageOf) : []);
      return { ...simulated, state: { ...simulated.state, held } };
    };
    const run = await exploreSimulated(
      { ...plainShop, effect: 'invoice', tamper },
      { load: { ...load, plan, [when]: come }, system, only: ['lost-request api>db INSERT orders'] },
    );
    return { ...run, rehearsal: plan.mock.calls[0]?.[1] };
  }

  it.each(['before', 'after'] as const)('is waited for %s the faults, while a queue holds that job', async (when) => {
    expect(await withLateInvoice(when, true)).toMatchObject({ verdict: 'valid', endings: [] });
  });

  it.each(['before', 'after'] as const)('is harmed %s the faults if none does', async (when) => {
    const { verdict, endings } = await withLateInvoice(when, false);
    expect([verdict, endings.length > 0]).toEqual(['unknown', true]);
  });

  it('is harmed by a second retry that comes after the first has done the work', async () => {
    const { verdict, endings } = await withLateInvoice('after', true, [3 * horizonMs, 4.5 * horizonMs]);
    expect([verdict, endings.map(({ kind }) => kind)]).toEqual(['unknown', ['doubled']]);
  });

  it("doesn't lower the rate by its wait in the rehearsal", async () => {
    const { rehearsal } = await withLateInvoice('onLearned', true, [0]);
    const later = await withLateInvoice('onLearned', true);
    expect([later.verdict, later.rehearsal?.size, later.rehearsal?.ratePerSecond]).toEqual([
      'valid',
      6,
      rehearsal?.ratePerSecond,
    ]);
  });
});

describe('a harm that no trial has alone', () => {
  const invoices = { ...plainShop, effect: 'invoice' } as const;
  /** The invoice of each order for which `isLost` holds is dropped, although its statement succeeds. */
  const dropping =
    (isLost: (stored: number) => boolean): Tamper =>
    ([name, write], rows) =>
      (name === 'INSERT invoices' && isLost(rows.size)) || write(rows);

  it('is a finding of its storm once it has come again on a fresh copy, and not in a twin', async () => {
    const run = await test({ ...plainShop, handOver: 'timer', givesUp: true }, { stormAt: 'pay.example' });
    expect([run.verdict, brokenBy(run)]).toEqual(['invalid', ['order: retry-storm']]);
    expect(run.endings[0]?.confirmedBy).toContain('twin');
    expect(
      entriesOf(run.log, 'crowded')
        .map(({ purpose }) => purpose)
        .slice(-2),
    ).toEqual(['repetition', 'twin']);
  });

  it.each(['repetition', 'twin'])('tells of a node that dies only in its %s', async (purpose) => {
    const load = simulatedLoad({ groupSize: 6, seed: 1, stormAt: 'pay.example' });
    const play: typeof load.play = async (trial, crowd, again) => {
      const faults = await load.play(trial, crowd, again);
      const { ends, clock } = crowd.instance.system;
      if (again?.length === (purpose === 'twin' ? 0 : 1))
        (ends as object[]).push({ node: 'api-1', how: 'died', exit: '1', at: clock.now() });
      return faults;
    };
    const run = await exploreSimulated({ ...plainShop, handOver: 'timer', givesUp: true }, { load: { ...load, play } });
    expect(run.endings.map(({ summary }) => summary)).toContainEqual(expect.stringContaining('no restart policy'));
  });

  it('is no finding of a fault if the stock has only run out', async () => {
    for (const stock of [24, 28, 32]) {
      const run = await test({ ...invoices, tamper: dropping((stored) => stored >= stock) }, { stormAt: 'db-1' });
      expect(run.verdict, run.summary).toBe('unknown');
    }
  });

  it('is only to review if it never comes again', async () => {
    let state: 'before' | 'first group' | 'after' = 'before';
    const load = simulatedLoad({ groupSize: 6, seed: 1 });
    const plan: typeof load.plan = (...given) => {
      state = 'first group';
      return load.plan(...given).filter(({ name }) => name.includes('lost-') && name.includes('api>db'));
    };
    // The next single customer is the probe after that group.
    const system: Simulation['system'] = (simulated) => ({
      ...simulated,
      visit(...given) {
        if (state === 'first group') state = 'after';
        return simulated.visit(...given);
      },
    });
    const shop = { ...invoices, tamper: dropping(() => state === 'first group') };
    const run = await exploreSimulated(shop, { load: { ...load, plan }, system });
    expect(run).toMatchObject({ verdict: 'unknown', endings: [{ kind: 'lost', isConfirmed: false }] });
    expect(run.endings[0]?.besides).toContain('seen once');
    expect(run.endings[0]?.confirmedBy).toBe('repeating the fault did not confirm it');
  });
});
