/** What makes a plan of `harness test` quick, through the real scheduler on a simulated shop. */
import { describe, expect, it } from 'vitest';
import { digestOf } from '../../../checkers/effects/model/digest.ts';
import { wouldBeInvalid } from '../../../core/evidence/exploration.ts';
import { entriesOf, estimateIn, type Log, timeLeftOf } from '../verdict/index.ts';
import { checksOf } from '../verdict/log.ts';
import { next } from '../verdict/next.ts';
import { heldIn } from '../verdict/resume.ts';
import { claimAfter } from './record/index.ts';
import { type Blueprint, horizonMs, type Mistake, plainShop } from './test-support/blueprints.ts';
import {
  type Explored,
  exploredIn,
  exploreSimulated,
  lostCharge,
  madeIn,
  type Simulation,
} from './test-support/index.ts';
import { simulatedLoad } from './test-support/load.ts';

const test = (shop: Blueprint, more: Simulation = {}, groupSize = 6): Promise<Explored> =>
  exploreSimulated(shop, { ...more, load: simulatedLoad({ groupSize, seed: 1, stormAt: 'pay.example' }) });

const brokenBy = (run: Explored) =>
  run.trials
    .filter(({ endings }) => run.endings.some((one) => endings.includes(one.id) && wouldBeInvalid(one)))
    .map(({ name }) => name)
    .sort();

const sortsIn = (log: Log) =>
  new Map(entriesOf(log, 'planned').flatMap(({ trials }) => trials.map(({ trial, sort }) => [trial.name, sort])));

const killGroupsIn = ({ log }: Explored) =>
  entriesOf(log, 'crowded').filter(({ purpose, trials }) => purpose === 'group' && trials[0]?.includes(': kill-'));

/** A customer who comes beside another takes so long to start. */
const lateBy =
  (ms: number): NonNullable<Simulation['system']> =>
  (system) => {
    let running = 0;
    return {
      ...system,
      async arrive(...given) {
        await system.clock.sleep(running++ === 0 ? 0 : ms);
        return (system.arrive as NonNullable<typeof system.arrive>)(...given).finally(() => running--);
      },
    };
  };

describe('one kill', () => {
  it('clears several trials', async () => {
    const run = await test({ ...plainShop, handOver: 'outbox' });
    const cleared = killGroupsIn(run).map(({ faults, inDoubt }) =>
      faults.filter(({ name }) => !inDoubt.includes(name)),
    );
    expect(run.verdict, run.summary).toBe('valid');
    expect(Math.max(...cleared.map(({ length }) => length))).toBeGreaterThan(1);
  });

  it.each<[Mistake, Partial<Blueprint>]>([
    ['ack first', { handOver: 'outbox' }],
    ['no recovery at start', { handOver: 'timer' }],
  ])('clears no trial that finds a bug alone (%s)', async (mistake, rest) => {
    const shop = { ...plainShop, ...rest, mistake };
    const [alone, run] = [await test(shop, {}, 1), await test(shop)];
    expect(brokenBy(alone).filter((name) => name.includes(': kill-'))).not.toEqual([]);
    expect(killGroupsIn(run)).not.toEqual([]);
    expect(brokenBy(run)).toEqual(brokenBy(alone));
  });

  it('does not count for a customer whose work went on while the others came', async () => {
    const shop = { ...plainShop, handOver: 'timer', mistake: 'no recovery at start' } as const;
    const afterResponse = 'order: kill-callee client>api POST /orders';
    const killsOf = (groupSize: number): Promise<Explored> => {
      const load = simulatedLoad({ groupSize, seed: 1 });
      // The first kill is made alone, so it must be another. The customer of this one comes first.
      const plan: typeof load.plan = (...given) =>
        load
          .plan(...given)
          .filter(({ name }) => name.includes(': kill-'))
          .map((trial) => ({
            ...trial,
            planned: trial.planned.map((one) => ({
              ...one,
              seam: { ...one.seam, atMs: trial.name === afterResponse ? 100 : 0 },
            })),
          }))
          .sort((a, b) => Number(a.name === afterResponse) - Number(b.name === afterResponse));
      return exploreSimulated(shop, { load: { ...load, plan }, system: lateBy(1500) });
    };
    const [alone, run] = [await killsOf(1), await killsOf(6)];
    expect(killGroupsIn(run).flatMap(({ inDoubt }) => inDoubt)).toContain(afterResponse);
    const endingsIn = ({ trials }: Explored) => trials.find(({ name }) => name === afterResponse)?.endings;
    // Alone, its customer gets no answer, and finishes the work with a second try.
    expect([endingsIn(run), endingsIn(alone)]).toEqual([[], []]);
  });

  it('lets its customers wait for one who comes later than the kill itself would wait', async () => {
    const run = await test({ ...plainShop, handOver: 'outbox' }, { system: lateBy(1500) });
    expect(killGroupsIn(run)).not.toEqual([]);
    expect(killGroupsIn(run).filter(({ trials, faults }) => faults.length < trials.length)).toEqual([]);
  });

  it('clears no trial whose customer has come too late for it', async () => {
    const run = await test({ ...plainShop, handOver: 'outbox' }, { system: lateBy(5000) });
    const hit = entriesOf(run.log, 'attempted').flatMap(({ trial, faults }) => (faults?.length ? trial : []));
    expect(killGroupsIn(run).some(({ trials, faults }) => faults.length < trials.length)).toBe(true);
    expect([run.verdict, madeIn(run).filter((name) => !hit.includes(name))]).toEqual(['valid', []]);
  });
});

describe('the order', () => {
  it('has one trial of each kind of fault before the rest', async () => {
    const { log } = await test(plainShop, {}, 1);
    const kinds = entriesOf(log, 'tried').map(({ trial }) => {
      const sort = sortsIn(log).get(trial);
      return sort === 'loss' ? trial.split(' ')[1] : sort;
    });
    const each = [...new Set(kinds)];
    expect(each).toEqual(expect.arrayContaining(['lost-response', 'lost-request', 'kill', 'storm']));
    expect([kinds.slice(0, each.length), kinds.length > each.length]).toEqual([each, true]);
  });

  it('has the storms before the losses if other lanes will be done sooner, and so waits less', async () => {
    const others = { count: 4, haveFound: false, started: () => undefined, offer: () => undefined };
    const { log } = await test(plainShop, { others }, 1);
    const sorts = entriesOf(log, 'tried').map(({ trial }) => sortsIn(log).get(trial));
    expect(sorts.slice(0, 2)).toEqual(['kill', 'storm']);
  });

  it('lets customers come before each kill that follows another fault', async () => {
    const { log } = await test(plainShop);
    const steps = log.flatMap((one) =>
      one.is === 'tried' ? sortsIn(log).get(one.trial) : one.is === 'checked' ? one.check.is : [],
    );
    const before = steps.flatMap((step, at) => (step === 'kill' && steps[at - 1] !== 'kill' ? steps[at - 1] : []));
    expect(before).toEqual(['as before', 'as before']);
  });
});

describe('a storm in a further lane', () => {
  const storm = 'order: retry-storm';
  const stormsIn = ({ log }: Explored) => entriesOf(log, 'crowded').filter(({ purpose }) => purpose === 'storm');

  it.each([
    ['passed', 'made', true],
    ['known', 'made', true],
    ['failed', 'made', false],
    ['undecided', 'skipped', false],
  ] as const)('that has %s is %s', async (screening, status, isCleared) => {
    const claimed: string[] = [];
    const load = simulatedLoad({ groupSize: 6, seed: 1, stormAt: 'pay.example' });
    const run = await exploreSimulated(plainShop, {
      lane: { index: 3, of: 3, beganAt: 0 },
      claim: (what) => claimed.push(what) > 0,
      load: { ...load, screensStorms: async () => true, screeningOf: () => screening },
    });
    expect([stormsIn(run).length, run.trials.find(({ name }) => name === storm)?.status]).toEqual([1, status]);
    expect(claimed.includes(claimAfter(storm, true))).toBe(isCleared);
  });

  it('is made again on a fresh copy, if the first lane has it undecided and its system stays down', async () => {
    const load = simulatedLoad({ groupSize: 6, seed: 1, stormAt: 'pay.example' });
    let played = 0;
    const run = await exploreSimulated(
      { ...plainShop, mistake: 'broken for good' },
      {
        load: {
          ...load,
          plan: (...given) => load.plan(...given).filter(({ name }) => name === storm),
          play: (...given) => load.play(...given).finally(() => played++),
          screeningOf: () => (played === 1 ? 'undecided' : undefined),
        },
      },
    );
    const steps = run.log.flatMap((one) => (one.is === 'tried' || one.is === 'timers ended' ? one.is : []));
    expect(steps.slice(0, 3)).toEqual(['tried', 'timers ended', 'tried']);
    expect([run.verdict, run.trials.find(({ name }) => name === storm)?.status]).toEqual(['invalid', 'made']);
  });

  it.each([
    ['has passed there', [claimAfter(`${storm} 2`, true)], 1],
    ['has not passed there', [claimAfter(`${storm} 2`, false)], 2],
    ['never ends there', [], 2],
  ])('that %s leaves the first lane with so many', async (_, after, count) => {
    const load = simulatedLoad({ groupSize: 6, seed: 1, stormAt: 'pay.example' });
    const plan: typeof load.plan = (...given) =>
      load.plan(...given).flatMap((one) => (one.load ? [one, { ...one, name: `${storm} 2` }] : one));
    const taken = [`${storm} 2`, ...after];
    const isTaken = (what: string) => taken.includes(what);
    const run = await exploreSimulated(plainShop, {
      isTaken,
      claim: (what) => !isTaken(what),
      load: { ...load, plan },
    });
    expect(stormsIn(run)).toHaveLength(count);
  });
});

it('lets the last customers come while the last horizon passes, and waits for the rest of it', async () => {
  const { log } = await test(plainShop);
  const [lastFault, lastCustomers, end] = [
    entriesOf(log, 'tried').at(-1),
    checksOf(log, 'as before').at(-1),
    checksOf(log, 'horizon').at(-1),
  ].map((one) => one?.atMs ?? Number.NaN) as [number, number, number];
  expect(end - lastFault).toBeGreaterThan(horizonMs);
  expect(end - lastCustomers).toBeLessThan(horizonMs);
});

describe('the last horizon beside other lanes', () => {
  const afterLastFault = ({ log }: Explored) =>
    (checksOf(log, 'horizon').at(-1)?.atMs ?? Number.NaN) - (entriesOf(log, 'tried').at(-1)?.atMs ?? 0);

  it('is not waited for twice if those have taken the kills meanwhile', async () => {
    let hasWaited = false;
    const isTaken = (what: string) => hasWaited && what.includes(': kill-');
    const load = simulatedLoad({ groupSize: 1, seed: 1 });
    const whyUnhealthy = async () => {
      hasWaited = true;
      return undefined;
    };
    const run = await exploreSimulated(
      { ...plainShop, horizonMs: 20_000 },
      {
        lane: { index: 2, of: 2 },
        isTaken,
        claim: (what) => !isTaken(what),
        load: { ...load, whyUnhealthy },
      },
    );
    expect(madeIn(run).filter((name) => name.includes(': kill-'))).toEqual([]);
    expect(checksOf(run.log, 'as before').length).toBeGreaterThan(1);
    expect(afterLastFault(run)).toBeGreaterThan(20_000);
    expect(afterLastFault(run)).toBeLessThan(30_000);
  });

  it.each([1, 6])('is announced by a further lane for each trial that has passed, in groups of %i', async (size) => {
    const claimed: string[] = [];
    const run = await test(plainShop, { lane: { index: 2, of: 2 }, claim: (what) => claimed.push(what) > 0 }, size);
    const singles = madeIn(run).filter((name) => !name.includes('retry-storm'));
    expect(singles).toContain(lostCharge);
    expect(singles.filter((name) => !claimed.includes(claimAfter(name, true)))).toEqual([]);
  });

  it('is left to another lane for an example, once that has made it too', async () => {
    const load = simulatedLoad({ groupSize: 1, seed: 1, stormAt: 'pay.example' });
    const plan: typeof load.plan = (...given) =>
      load.plan(...given).filter((one) => one.load === 'storm' || one.name === lostCharge);
    const others = { count: 4, haveFound: false, started: () => undefined, offer: () => undefined };
    const runWith = (...taken: readonly string[]) =>
      exploreSimulated(
        { ...plainShop, horizonMs: 20_000 },
        { load: { ...load, plan }, others, isTaken: (what) => taken.includes(what) },
      );
    const [claimed, made] = [await runWith(lostCharge), await runWith(lostCharge, claimAfter(lostCharge, true))];
    expect(entriesOf(made.log, 'tried').map(({ trial }) => trial)).toEqual(['order: retry-storm', lostCharge]);
    expect(afterLastFault(claimed)).toBeGreaterThan(20_000);
    expect(afterLastFault(made)).toBeLessThan(afterLastFault(claimed));
    const isHeld = (log: Log) => heldIn(log).some(({ name }) => name === lostCharge);
    const horizon = checksOf(made.log, 'horizon').at(-1);
    const sooner = made.log.map((one) => (one === horizon ? { ...one, atMs: one.atMs - 5000 } : one));
    expect([isHeld(claimed.log), isHeld(sooner)]).toEqual([true, false]);
  });
});

it('stops with --fail-fast at a double that comes late, before the other trials are made', async () => {
  const shop = { ...plainShop, mistake: 'late retry' } as const;
  const [whole, stopped] = [await test(shop, {}, 1), await test(shop, { failFast: true }, 1)];
  expect([whole.verdict, stopped.verdict, stopped.endings[0]?.kind]).toEqual(['invalid', 'invalid', 'doubled']);
  expect(madeIn(stopped).length).toBeLessThan(madeIn(whole).length);
});

it('repeats a late double only once the timers of the trials before it have fired', async () => {
  const stopped = await test({ ...plainShop, mistake: 'late retry' }, { failFast: true, only: ['lost-'] }, 1);
  const { again } = checksOf(stopped.log, 'late change')[0] ?? {};
  const observed = entriesOf(stopped.log, 'observed');
  const timersMs = observed.flatMap(({ attempt, hasTimersFromMs = 0 }) => (attempt === again ? [] : hasTimersFromMs));
  const { beganMs = 0 } = observed.find(({ attempt }) => attempt === again) ?? {};
  expect(beganMs - Math.max(...timersMs)).toBeGreaterThanOrEqual(horizonMs);
});

it('estimates the rest within a factor of two, once each kind of fault has run', async () => {
  const { log } = await test(plainShop);
  const at = log.findIndex((one, end) => one.is === 'tried' && estimateIn(log.slice(0, end + 1)).isMeasured);
  const ratio = timeLeftOf(estimateIn(log.slice(0, at + 1)), 1) / ((log.at(-1)?.atMs ?? 0) - (log[at]?.atMs ?? 0));
  expect(Math.abs(Math.log2(ratio))).toBeLessThan(1);
});

it('keeps a budget, and a further run makes only what was left', async () => {
  const whole = await test(plainShop);
  const budgetMs = 0.7 * (whole.log.at(-1)?.atMs ?? 0);
  const first = await test(plainShop, { budgetMs });
  expect(first.verdict).toBe('unknown');
  expect(first.log.at(-1)?.atMs).toBeLessThan(budgetMs + 2 * horizonMs);
  const done = heldIn(first.log);
  const second = await test(plainShop, { done });
  const tried = entriesOf(second.log, 'tried').map(({ trial }) => trial);
  expect([done.length > 0, done.filter(({ name }) => tried.includes(name))]).toEqual([true, []]);
  expect([second.verdict, madeIn(second)]).toEqual(['valid', madeIn(whole)]);
});

it('holds no trial until several customers have been served after it, and asks them now and then', async () => {
  const load = { ...simulatedLoad({ groupSize: 1, seed: 1 }), intervalMs: 70_000 };
  const { log } = await exploreSimulated(plainShop, { load });
  const at = log.findIndex((one) => one.is === 'checked' && 'isInterim' in one.check);
  const before = log.slice(0, at).findLastIndex((one) => one.is === 'checked' && one.check.is === 'as before');
  const unchecked = entriesOf(log.slice(before + 1, at), 'tried').map(({ trial }) => trial);
  const heldUntil = (end: number) => heldIn(log.slice(0, end)).filter(({ name }) => unchecked.includes(name));
  expect([at > 0, heldUntil(at), heldUntil(at + 1).length > 0]).toEqual([true, [], true]);
});

it('serves customers again if a check has ended with a fault', async () => {
  const { log } = await test(plainShop);
  const policy = { failFast: false, isInvalidElsewhere: false } as never;
  const fault = entriesOf(log, 'attempted').find(({ trial }) => trial !== undefined);
  const dueAfter = [log, [...log, fault as never]].map((lane) => next(lane, policy));
  expect(dueAfter).toEqual([undefined, { is: 'as before', isLast: false, isInterim: true }]);
});

it('is unknown if a node is unhealthy after a fault, although a later kill would cure it', async () => {
  const answers = ['api is not healthy'];
  const load = { ...simulatedLoad({ groupSize: 6, seed: 1 }), whyUnhealthy: async () => answers.pop() };
  const { verdict, doubts } = await exploreSimulated(plainShop, { load });
  expect([verdict, doubts]).toEqual(['unknown', ['after the faults, api is not healthy']]);
});

it('makes a storm again in a further run if only its crowd was harmed, and in only one lane', async () => {
  const { log, verdict } = await test({ ...plainShop, handOver: 'timer', givesUp: true });
  const untilRepeat = log.findIndex((one) => one.is === 'crowded' && one.purpose === 'repetition');
  expect(verdict).toBe('invalid');
  expect(heldIn(log.slice(0, untilRepeat)).map(({ name }) => name)).not.toContain('order: retry-storm');
  const passed = (await test(plainShop)).log;
  const hasHeld = (all: Log) => heldIn(all).some(({ name }) => name === 'order: retry-storm');
  expect([hasHeld(passed), hasHeld([...passed, ...log])]).toEqual([true, false]);
});

it.each([undefined, 'fresh key'] as const)('has the same findings in two lanes (%s)', async (mistake) => {
  const shop = { ...plainShop, ...(mistake && { mistake }) };
  const isOfFirst = (what: string): boolean => what === 'loads' || digestOf(what) < '8';
  const first = await test(shop, { claim: (what) => what.startsWith('confirm ') || isOfFirst(what) });
  const second = await test(shop, {
    lane: { index: 2, of: 2 },
    claim: (what) => what.startsWith('confirm ') || !isOfFirst(what),
  });
  const joined = await exploredIn([
    ...first.log,
    ...second.log,
    { is: 'joined', atMs: 0, choice: { only: [], skip: [] }, gaps: [] },
  ]);
  const whole = await test(shop);
  expect(madeIn(second).length).toBeGreaterThan(3);
  expect([joined.verdict, brokenBy(joined), madeIn(joined)]).toEqual([whole.verdict, brokenBy(whole), madeIn(whole)]);
});

it('confirms no outage again that is known, and waits it out only once', async () => {
  const shop = { ...plainShop, mistake: 'broken for good' } as const;
  const load = simulatedLoad({ groupSize: 1, seed: 1 });
  const plan: typeof load.plan = (...given) => load.plan(...given).filter(({ name }) => name.includes('lost-request'));
  const fresh = await exploreSimulated(shop, { load: { ...load, plan } });
  const isKnownAt = (trial: string): boolean => brokenBy(fresh).includes(trial);
  const known = await exploreSimulated(shop, { load: { ...load, plan }, isKnown: () => true, isKnownAt });
  const msOf = ({ log }: Explored) => log.at(-1)?.atMs ?? 0;
  expect([known.verdict, brokenBy(known)]).toEqual(['invalid', brokenBy(fresh)]);
  expect(entriesOf(known.log, 'checked').filter(({ check }) => check.is === 'confirmation')).toEqual([]);
  expect(msOf(known)).toBeLessThan(0.7 * msOf(fresh));
});

describe('a known outage', () => {
  const shop = { ...plainShop, mistake: 'broken for good' } as const;
  const known = { isKnown: () => true, isKnownAt: () => true };
  const probesIn = ({ log }: Explored) =>
    entriesOf(log, 'attempted').filter(({ purpose }) => purpose === 'probe').length;
  const loadOf = (part: string, hasLasted = false) => {
    const load = simulatedLoad({ groupSize: 1, seed: 1, stormAt: 'pay.example' });
    const plan: typeof load.plan = (...given) => load.plan(...given).filter(({ name }) => name.includes(part));
    const play: typeof load.play = async (...given) =>
      (await load.play(...given)).map((one) => ({ ...one, hasLasted }));
    return { ...load, recoverWithinMs: 60_000, plan, play };
  };

  it('is not waited out if another lane has done so', async () => {
    const claimed: string[] = [];
    const first = await exploreSimulated(shop, {
      ...known,
      load: loadOf('lost-request'),
      claim: (what) => claimed.push(what) > 0,
    });
    const isTaken = (what: string) => what.startsWith('outage ') && claimed.includes(what);
    const second = await exploreSimulated(shop, { ...known, load: loadOf('lost-request'), isTaken });
    expect([second.verdict, brokenBy(second)]).toEqual(['invalid', brokenBy(first)]);
    expect(probesIn(first) - probesIn(second)).toBeGreaterThan(10);
  });

  it('is not waited out after a storm that has done so, but a new one is', async () => {
    const [waited, hurried, fresh] = [
      await exploreSimulated(shop, { ...known, load: loadOf('retry-storm') }),
      await exploreSimulated(shop, { ...known, load: loadOf('retry-storm', true) }),
      await exploreSimulated(shop, { load: loadOf('retry-storm', true) }),
    ];
    const outagesIn = ({ endings }: Explored) => endings.filter(({ kind }) => kind === 'stuck').map(({ id }) => id);
    expect(outagesIn(waited)).toHaveLength(1);
    expect([outagesIn(hurried), outagesIn(fresh)]).toEqual([outagesIn(waited), outagesIn(waited)]);
    expect(probesIn(waited) - probesIn(hurried)).toBeGreaterThan(10);
    expect(probesIn(fresh)).toBeGreaterThan(probesIn(waited));
  });
});

it('waits a horizon for the work of a customer who has failed, only if it may wait in a queue that is not read', async () => {
  const waitedMs = async (stores: readonly string[]): Promise<number> => {
    const { log } = await exploreSimulated(
      { ...plainShop, handOver: 'outbox', noise: ['claim'], hasRetry: false },
      {
        only: ['order: lost-response client>api POST /orders'],
        system: (system) => ({ ...system, state: { ...system.state, stores } }),
      },
    );
    return entriesOf(log, 'tried')[0]?.ms ?? Number.NaN;
  };
  expect(await waitedMs(['db', 'broker'])).toBeLessThan(horizonMs);
  expect(await waitedMs(['broker'])).toBeGreaterThan(horizonMs);
});
