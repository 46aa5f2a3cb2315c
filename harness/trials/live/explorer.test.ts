/** The course of an exploration, on simulated shops. */
import { describe, expect, it } from 'vitest';
import { breaksPromise } from '../../../core/evidence/exploration.ts';
import type { NodeEnd, RunningSystem } from '../../learn/instance/running-system.ts';
import { readRulings } from '../../rulings/index.ts';
import { tooLarge } from '../../system/stores/state.ts';
import { horizonMs, plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, lostCharge, madeIn, type Simulation, teamRulings } from './test-support/index.ts';

describe('the explorer', () => {
  it('blames a late charge on the trial that caused it, not on the one in which it came', async () => {
    const found = await exploreSimulated({ ...plainShop, mistake: 'late retry' }, { only: ['lost-response '] });
    expect([found.verdict, found.endings]).toMatchObject(['invalid', [{ kind: 'doubled', trial: lostCharge }]]);
  });

  it('blames a system that serves nobody any more on the trial that broke it', async () => {
    const found = await exploreSimulated({ ...plainShop, mistake: 'broken for good' }, { only: ['lost-response '] });
    expect([found.verdict, found.endings]).toMatchObject(['invalid', [{ kind: 'stuck', trial: lostCharge }]]);
  });

  it.each([8, 9, 10, 11, 12])(
    'takes no system for stuck whose rows look different from order %i on',
    async (driftsAt) => {
      const found = await exploreSimulated({ ...plainShop, mistake: 'fresh key', driftsAt }, { only: [lostCharge] });
      expect(found.endings.map(({ kind }) => kind)).not.toContain('stuck');
      expect(found.verdict, found.summary).not.toBe('valid');
    },
  );

  it('is not valid if a node dies once while a customer without faults is served', async () => {
    const system = (simulated: RunningSystem): RunningSystem => {
      const ends: NodeEnd[] = [];
      let visits = 0;
      const visit: RunningSystem['visit'] = (...given) => {
        // Six to learn, the trial, and then the one before the wait for late effects.
        if (++visits === 8) ends.push({ node: 'worker-1', exit: '1', how: 'died', at: simulated.clock.now() });
        return simulated.visit(...given);
      };
      return { ...simulated, ends, visit };
    };
    const { verdict, doubts } = await exploreSimulated(plainShop, { system, only: [lostCharge] });
    expect([verdict, doubts]).toEqual(['unknown', ['worker-1 ended by itself (1) after a trial']]);
  });

  it('tells a system that never comes to rest from one that serves nobody', async () => {
    const shop = { ...plainShop, handOver: 'timer', mistake: 'endless retry' } as const;
    expect((await exploreSimulated(shop, { only: [lostCharge] })).endings).toMatchObject([
      { kind: 'stuck', summary: expect.stringMatching(/^the system never comes to rest: .*POST \/status/) },
    ]);
  });

  it('does not take a node that is slow to start for a system that is stuck', async () => {
    const found = await exploreSimulated({ ...plainShop, handOver: 'outbox', startMs: 25_000 }, { only: ['kill-'] });
    expect(found.verdict, found.summary).toBe('valid');
  });

  it('tries a customer who retries', async () => {
    const shop = { ...plainShop, mistake: 'no unique order', hasRetry: true } as const;
    const { endings } = await exploreSimulated(shop, { only: ['order: lost-response client>api POST /orders'] });
    expect(endings).toMatchObject([{ kind: 'doubled', retries: true, isConfirmed: true }]);
  });

  it('sees that a step still fails after the failure, also with the status 200 as in GraphQL', async () => {
    const system = (simulated: RunningSystem): RunningSystem => ({
      ...simulated,
      async visit(journey, customer) {
        const visit = await simulated.visit(journey, customer);
        if (visit.steps.every(({ attempts }) => attempts === 1)) return visit;
        const steps = visit.steps.map((step) => ({ ...step, outcome: 'no answer', status: 200 }) as const);
        return { ...visit, steps, mayRetry: true };
      },
    });
    const only = ['order: lost-response client>api POST /orders'];
    expect(await exploreSimulated({ ...plainShop, hasRetry: true }, { system, only })).toMatchObject({
      verdict: 'unknown',
      endings: [{ summary: 'POST /orders still gets no answer after the failure is over' }],
    });
  });

  it('tries second failures only within a budget', async () => {
    const pair = `${lostCharge} + error api>pay.example POST /charges #2`;
    expect(madeIn(await exploreSimulated(plainShop))).not.toContain(pair);
    const found = await exploreSimulated(plainShop, { budgetMs: 600_000, only: ['order: lost-response api>pay*'] });
    expect([found.verdict, madeIn(found)]).toEqual(['valid', expect.arrayContaining([pair])]);
  });

  it('sees a recovery beyond the horizon only by ageing', async () => {
    // Before the charge, a second try would settle it.
    const only = ['order: kill-caller api>pay.example POST /charges'];
    const { verdict, trials } = await exploreSimulated(plainShop, { only });
    expect([verdict, trials.filter(({ isAged }) => isAged).map(({ name }) => name)]).toEqual(['valid', only]);
    expect(await exploreSimulated(plainShop, { only, ages: false })).toMatchObject({
      verdict: 'unknown',
      endings: [{ told: 'no answer' }],
    });
  });

  it('leaves compensation to a person', async () => {
    const found = await exploreSimulated({ ...plainShop, handOver: 'saga' }, { rulings: readRulings('') });
    expect([found.verdict, found.endings.some(breaksPromise)]).toEqual(['unknown', false]);
  });

  it('is not valid if the budget ends before the reduced trials', async () => {
    const { verdict, summary } = await exploreSimulated(plainShop, { budgetMs: 12_000 });
    expect([verdict, summary]).toEqual(['unknown', expect.stringContaining('the budget was used up')]);
  });
});

describe('a service with a restart policy', () => {
  it('may end when a write fails', async () => {
    let ends: RunningSystem['ends'] = [];
    const system = (simulated: RunningSystem) => {
      ends = simulated.ends;
      return simulated;
    };
    const { verdict } = await exploreSimulated({ ...plainShop, noise: ['crash'] }, { system });
    expect([verdict, ends]).toEqual(['valid', expect.arrayContaining([expect.objectContaining({ how: 'crashed' })])]);
  });

  it('may not end over and over, even if that happens only among the trials', async () => {
    const { verdict, doubts } = await exploreSimulated({ ...plainShop, mistake: 'ends every few orders' });
    expect([verdict, doubts[0]]).toEqual(['unknown', 'api-1 ended by itself (1), also without a fault']);
  });

  it('may not do so if the retries of customers count, and faults end it too', async () => {
    const noise = ['attempt log', 'crash'] as const;
    const shop = { ...plainShop, handOver: 'outbox', noise, hasRetry: true, startMs: 50 } as const;
    expect((await exploreSimulated({ ...shop, mistake: 'ends every few orders' })).verdict).toBe('unknown');
  });

  it('may not end once before the first fault', async () => {
    const output = Promise.resolve(['Error: no key', 'Node.js v22']);
    const remark = { kind: 'node-restarted', node: 'api-1', text: 'the same', preventsValid: true } as const;
    const system = (simulated: RunningSystem) => ({
      ...simulated,
      ends: [{ node: 'api-1', exit: '3', how: 'crashed', at: 0, output } as const],
      close: async () => [...(await simulated.close()), remark],
    });
    const { verdict, doubts } = await exploreSimulated(plainShop, { system, only: ['lost-'] });
    expect([verdict, doubts]).toEqual([
      'unknown',
      ['api-1 ended by itself (3), without a fault; its log says: Error: no key'],
    ]);
  });
});

describe('of a system that the run did not start', () => {
  async function killed(killStores: boolean, stores: string[], only = ['kill-'], more: Simulation = {}) {
    let ends: RunningSystem['ends'] = [];
    const system = (simulated: RunningSystem) => {
      ends = simulated.ends;
      return { ...simulated, isAttached: true, state: { ...simulated.state, stores } };
    };
    const options = { system, killStores, budgetMs: 600_000, only, skip: [' + '], ...more };
    const found = await exploreSimulated({ ...plainShop, handOver: 'outbox' }, options);
    return { nodes: [...new Set(ends.map(({ node }) => node))].sort(), ...found };
  }

  it('only services are killed, and a kill that the plan requires is a question', async () => {
    expect(await killed(false, ['db', 'broker'])).toMatchObject({
      verdict: 'unknown',
      nodes: ['api-1', 'worker-1'],
      questions: [{ name: 'kills:broker', text: expect.stringContaining('--kill-stores') }],
      notices: expect.arrayContaining([expect.stringMatching(/^db is not killed.*--kill-stores/)]),
    });
  });

  it.each<[string, Simulation]>([
    ['--skip', { skip: [' + ', 'kill-broker'] }],
    [
      'the accept file',
      { rulings: { ...teamRulings, isIgnored: (name) => name === 'kills:broker' || teamRulings.isIgnored(name) } },
    ],
  ])('%s settles that question', async (_how, more) => {
    expect(await killed(false, ['db', 'broker'], ['kill-'], more)).toMatchObject({ verdict: 'valid', questions: [] });
  });

  it('pods that are not killed are a question', async () => {
    const system: Simulation['system'] = (simulated) => ({ ...simulated, restartsSlowly: true });
    const explored = (only: string[]) => exploreSimulated(plainShop, { system, only });
    expect(await explored([lostCharge, 'kill-'])).toMatchObject({
      verdict: 'unknown',
      questions: [{ name: 'crash-points' }],
    });
    expect(await explored([lostCharge])).toMatchObject({ verdict: 'valid' });
  });

  it('no store is killed that the harness does not know', async () => {
    expect((await killed(false, [])).nodes).toEqual(['api-1', 'worker-1']);
  });

  it('no store is killed for a trial that is named in full', async () => {
    const { nodes, verdict } = await killed(false, ['db'], ['order: kill-callee api>db COMMIT']);
    expect([nodes, verdict]).toEqual([[], 'unknown']);
  });

  it('stores and brokers are killed with --kill-stores', async () => {
    expect((await killed(true, ['db', 'broker'])).nodes).toEqual(['api-1', 'broker-1', 'db-1', 'worker-1']);
  });
});

it("stops no store that may be another's without --kill-stores, and says why", async () => {
  const explored = async (killStores: boolean) => {
    let ends: RunningSystem['ends'] = [];
    const system = (simulated: RunningSystem) => {
      ends = simulated.ends;
      return { ...simulated, state: { ...simulated.state, foreign: new Map([['db', 'it calls db.example']]) } };
    };
    const { notices } = await exploreSimulated(plainShop, { system, killStores, only: ['restart ', 'kill-caller'] });
    return { nodes: [...new Set(ends.map(({ node }) => node))].sort(), notices };
  };
  expect(await explored(false)).toEqual({
    nodes: ['api-1'],
    notices: [
      expect.stringMatching(/^the run may not have started db, since it calls/),
      expect.stringMatching(/^db is not killed/),
    ],
  });
  expect((await explored(true)).nodes).toEqual(['api-1', 'db-1']);
});

it('finds a late retry although a crash in the next trial has ended its timer', async () => {
  const shop = { ...plainShop, effect: 'invoice', noise: ['crash'], startMs: 50, mistake: 'late retry' } as const;
  expect(await exploreSimulated(shop)).toMatchObject({ verdict: 'invalid', endings: [{ kind: 'doubled' }] });
});

it('goes on when a table that is too large changes, but is not valid then', async () => {
  const system = (simulated: RunningSystem): RunningSystem => {
    let looks = 0;
    const read = async () => {
      looks += 1;
      return { ...(await simulated.state.read()), unread: looks > 5 ? [tooLarge('events', 'it has changed')] : [] };
    };
    return { ...simulated, state: { ...simulated.state, read } };
  };
  const explored = await exploreSimulated(plainShop, { only: [lostCharge], system });
  expect(madeIn(explored)).toContain(lostCharge);
  expect(explored).toMatchObject({ verdict: 'unknown', questions: [{ name: 'events' }] });
});

it('finds a late retry although a reset after the next trial has ended its timer', async () => {
  const shop = { ...plainShop, mistake: 'late retry' } as const;
  const { verdict } = await exploreSimulated(shop, {
    only: [lostCharge, 'restart '],
    system(one) {
      const empty = one.state.save?.();
      const stop = async (node: string) => (await empty)?.restore(() => false).then(() => one.stop(node));
      const close = () => one.close().finally(() => one.clock.sleep(2 * horizonMs));
      return { ...one, stop, close };
    },
  });
  expect(verdict).toBe('invalid');
});

it('is not valid if the repetitions of a trial whose timers were cut miss their seam', async () => {
  const shop = { ...plainShop, effect: 'invoice', noise: ['crash'], startMs: 50, mistake: 'late retry' } as const;
  const { log } = await exploreSimulated(shop);
  const trialsEndMs = log.find(({ is }) => is === 'end of trials')?.atMs ?? 0;
  const system = (one: RunningSystem): RunningSystem => ({
    ...one,
    arm: (failure, aim) =>
      one.arm(failure, one.clock.now() < trialsEndMs * 1e6 ? aim : { ...aim, matches: () => false }),
  });
  const { verdict, doubts } = await exploreSimulated(shop, { system });
  expect([verdict, doubts[0]]).toEqual(['unknown', expect.stringContaining('no repetition has shown')]);
});
