import { describe, expect, it } from 'vitest';
import { estimateIn } from '../verdict/estimate.ts';
import { type Entry, entriesOf } from '../verdict/log.ts';
import { horizonMs, plainShop } from './test-support/blueprints.ts';
import { type Explored, exploredIn, exploreSimulated, lostCharge, madeIn } from './test-support/index.ts';

describe('an exploration', () => {
  it('kills a service that has answered before its write', async () => {
    const shop = { ...plainShop, race: { name: 'answers first', isRepaired: false } } as const;
    const { verdict, endings } = await exploreSimulated(shop);
    expect([verdict, endings[0]?.trial]).toEqual([
      'invalid',
      expect.stringMatching(/^order: (?:deploy|kill-before) api>db INSERT/),
    ]);
    expect((await exploreSimulated({ ...shop, race: { ...shop.race, isRepaired: true } })).verdict).toBe('valid');
  });

  it('takes the middle of a transaction to be like its ends, but not with a budget', async () => {
    const shop = { ...plainShop, handOver: 'outbox', noise: ['counter', 'first use'] } as const;
    const { verdict, trials } = await exploreSimulated(shop, { only: ['lost-request api>db'] });
    const alike = trials.filter(({ leftOutBy }) => leftOutBy === 'sample').map(({ name, status }) => [name, status]);
    expect([verdict, alike]).toEqual([
      'valid',
      ['INSERT outbox', 'UPDATE totals'].map((request) => [`order: lost-request api>db ${request}`, 'skipped']),
    ]);
    const all = await exploreSimulated(shop, { only: ['lost-request api>db'], budgetMs: 3_600_000 });
    expect(madeIn(all)).toContain(alike[0]?.[0]);
    const earlier = await exploreSimulated(plainShop, { only: ['lost-request api>db'] });
    expect(madeIn(await exploreSimulated(shop, { only: ['lost-request api>db'], earlier }))).toContain(alike[1]?.[0]);
  });

  it('lets no work that a second try completes stand for the other reads behind a write', async () => {
    const shop = { ...plainShop, mistake: 'no recovery', lookups: ['prices', 'taxes', 'coupons'] } as const;
    const found = await exploreSimulated(shop, { only: ['lost-request api>db SELECT'] });
    expect([found.verdict, madeIn(found)]).toEqual([
      'valid',
      shop.lookups.map((table) => `order: lost-request api>db SELECT ${table}`),
    ]);
  });

  it('tries first what is new since an earlier one', async () => {
    const earlier = await exploreSimulated(plainShop);
    const shop = { ...plainShop, noise: ['cache'] } as const;
    const [usual, since] = [await exploreSimulated(shop), await exploreSimulated(shop, { earlier })];
    const firstOf = (explored: Explored) => madeIn(explored).find((name) => !name.includes(': race'));
    expect([firstOf(usual), firstOf(since)]).toEqual([lostCharge, 'order: lost-response api>db SET cache']);
    expect(madeIn(since).toSorted()).toEqual(madeIn(usual).toSorted());
  });

  it('tries first what the earlier one has not made', async () => {
    const only = ['lost-response'];
    const last = madeIn(await exploreSimulated(plainShop, { only })).at(-1) ?? '';
    const earlier = await exploreSimulated(plainShop, { only, skip: [last] });
    expect(madeIn(await exploreSimulated(plainShop, { only, earlier }))[0]).toBe(last);
  });

  const triedIn = ({ log }: Explored) => [...new Set(entriesOf(log, 'tried').map(({ trial }) => trial))];
  const busyShop = {
    ...plainShop,
    noise: ['cart', 'attempt log', 'counter', 'first use'],
    lookups: ['prices'],
  } as const;

  it('begins with the call and the last step, and ends with reads and bookkeeping', async () => {
    const tried = triedIn(await exploreSimulated(busyShop));
    const expected = [
      lostCharge,
      'order: lost-response api>db COMMIT',
      'order: race POST /orders after api>pay.example POST /charges',
      'order: lost-response api>db INSERT carts',
      'order: kill-caller api>pay.example POST /charges',
      'order: kill-caller api>db INSERT carts',
      'order: lost-request api>db SELECT prices',
      'order: lost-response api>db INSERT attempts',
    ];
    expect(tried.filter((name) => expected.includes(name))).toEqual(expected);
  });

  it('makes the same trials first, whatever its budget', async () => {
    const only = ['lost-re', 'race'];
    const usual = triedIn(await exploreSimulated(busyShop, { only }));
    const longer = triedIn(await exploreSimulated(busyShop, { only, budgetMs: 3_600_000 }));
    expect(longer.slice(0, usual.length)).toEqual(usual);
    expect(longer[usual.length]).toBe('order: lost-request api>db UPDATE totals');
  });

  it('tells one total, and before the first trial a time that is right within a factor of two', async () => {
    const { log } = await exploreSimulated({ ...busyShop, startMs: 2000 });
    const tried = entriesOf(log, 'tried');
    const [before, halfway, after] = [tried[0], tried[20], entriesOf(log, 'end of trials')[0]].map((entry) =>
      estimateIn(log.slice(0, log.indexOf(entry as Entry))),
    );
    expect([halfway?.total, after?.total, after?.done, after?.leftMs]).toEqual([
      before?.total,
      before?.total,
      before?.total,
      0,
    ]);
    const tookMs = tried.reduce((sum, { ms }) => sum + ms, 0);
    expect(Math.abs(Math.log2((before?.leftMs ?? 0) / tookMs))).toBeLessThan(1);
  });

  it('confirms a finding before the next trial', async () => {
    const { log } = await exploreSimulated({ ...plainShop, mistake: 'fresh key' }, { only: ['pay.example'] });
    const second = log.indexOf(entriesOf(log, 'tried')[1] as Entry);
    expect((await exploredIn(log.slice(0, second))).verdict).toBe('invalid');
  });

  it('sends no customer without faults after an ending to review', async () => {
    const shop = { ...plainShop, mistake: 'no recovery' } as const;
    const { trials } = await exploreSimulated(shop, { only: ['lost-re'] });
    const withEndings = trials.filter(({ endings }) => endings.length > 0);
    expect(withEndings.length).toBeGreaterThan(0);
    expect(withEndings.flatMap(({ spentMs }) => spentMs?.control ?? [])).toEqual([]);
  });

  it('blames the trial that has broken the system, though no customer came after it', async () => {
    const shop = { ...plainShop, mistake: 'broken for good' } as const;
    const only = ['lost-responses', 'link-down'].map((failure) => `order: ${failure} api>pay.example POST /charges`);
    const { endings, trials } = await exploreSimulated(shop, { only, ages: false });
    const ofFirst = trials.find(({ name }) => name === only[0])?.endings;
    expect(endings.filter(({ id }) => ofFirst?.includes(id)).map(({ kind }) => kind)).toEqual(['stuck']);
  });

  it('says where the time of each trial went', async () => {
    const shop = { ...plainShop, mistake: 'no recovery', startMs: 2000 } as const;
    const { trials } = await exploreSimulated(shop, { only: ['order: kill-caller api>pay.example POST /charges'] });
    const { ms = 0, spentMs = {} } = trials.find(({ status }) => status === 'made') ?? {};
    expect(Object.values(spentMs).reduce((sum, part) => sum + part, 0)).toBeCloseTo(ms, -1);
    expect((spentMs.visit ?? 0) + (spentMs.boot ?? 0)).toBeGreaterThan(shop.startMs);
    expect(spentMs.horizon).toBeGreaterThan(horizonMs / 2);
  });

  it('leaves to another lane what that has claimed', async () => {
    const { trials } = await exploreSimulated(plainShop, { claim: (name) => name !== lostCharge });
    expect(trials.filter(({ leftOutBy }) => leftOutBy === 'shard')).toMatchObject([{ name: lostCharge, tries: 0 }]);
  });

  it("doesn't restart a store that keeps no data, and says so", async () => {
    const explored = await exploreSimulated(plainShop, {
      system: (one) => ({ ...one, state: { ...one.state, survives: new Map([['db', 'nothing']]) } }),
    });
    expect(madeIn(explored).filter((name) => name.includes('restart'))).toEqual([]);
    expect(explored.notices).toContain('db is not restarted, since it has persistence disabled');
    expect(madeIn(await exploreSimulated(plainShop))).toContain('order: restart api>db INSERT orders');
  });

  it("doesn't blame the services if a store loses its data at a restart", async () => {
    const { verdict, summary, trials } = await exploreSimulated(plainShop, {
      only: ['restart', lostCharge],
      system(one) {
        const empty = one.state.save?.();
        return {
          ...one,
          stop: (node) =>
            empty?.then((saved) => saved.restore(() => false)).then(() => one.stop(node)) as Promise<void>,
        };
      },
    });
    expect(verdict, summary).toBe('valid');
    expect(trials.find(({ name }) => name.includes('restart'))?.why).toContain(
      'db has lost data at a graceful restart',
    );
  });
});
