import { describe, expect, it } from 'vitest';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { readRulings } from '../../rulings/index.ts';
import { type Blueprint, plainShop } from '../../trials/live/test-support/blueprints.ts';
import { type Explored, exploreSimulated, lostCharge, madeIn } from '../../trials/live/test-support/index.ts';
import type { RunningSystem } from '../instance/running-system.ts';

describe('learning', () => {
  const rulings = readRulings('');

  it('asks about a column that varies, and finds a mistake beside it all the same', async () => {
    const shop = { ...plainShop, noise: ['pooled column'] } as const;
    expect(await exploreSimulated(shop, { rulings })).toMatchObject({
      verdict: 'unknown',
      endings: [],
      questions: [{ name: 'orders.backend', text: expect.stringMatching(/^orders\.backend varies/) }],
    });
    expect((await exploreSimulated({ ...shop, mistake: 'fresh key' }, { rulings })).verdict).toBe('invalid');
  });

  const outbox = { ...plainShop, handOver: 'outbox' } as const;
  const requestsIn = ({ journeys }: Explored) => journeys.flatMap(({ seams }) => seams.map(({ request }) => request));

  it('waits for a slow poller, whenever that comes, and finds a mistake behind it', async () => {
    for (const startMs of [50, 900, 1700, 2500]) {
      const shop = { ...outbox, noise: ['slow relay'], startMs } as const;
      const found = await exploreSimulated(shop, { rulings, only: ['lost-response '] });
      expect([found.verdict, found.journeys[0]?.effects], found.summary).toEqual([
        'valid',
        expect.arrayContaining([expect.stringMatching(/^pay\.example\/charges/)]),
      ]);
      expect((await exploreSimulated({ ...shop, mistake: 'ack first' }, { failFast: true })).verdict).toBe('invalid');
    }
  });

  it('takes a function for a poll while it finds nothing, and for a seam when it claims a job', async () => {
    const found = await exploreSimulated({ ...outbox, noise: ['claim'] }, { rulings });
    expect([found.verdict, madeIn(found)], found.summary).toEqual([
      'valid',
      expect.arrayContaining(['order: lost-response worker>db SELECT claim_outbox (poll)']),
    ]);
  });

  it('takes a heartbeat for background that comes only once or twice in a horizon', async () => {
    const found = await exploreSimulated({ ...plainShop, noise: ['rare heartbeat'] }, { rulings });
    expect([found.verdict, requestsIn(found).join()], found.summary).toEqual([
      'valid',
      expect.not.stringContaining('leases'),
    ]);
    // As work, it would keep the horizon from ever passing.
    const broken = { ...plainShop, noise: ['rare heartbeat'], mistake: 'swallowed error' } as const;
    expect((await exploreSimulated(broken, { failFast: true })).endings).toMatchObject([{ kind: 'lost' }]);
  });

  it('asks about a table that grows with no customer', async () => {
    expect(await exploreSimulated({ ...plainShop, noise: ['statistics'] }, { rulings })).toMatchObject({
      verdict: 'unknown',
      endings: [],
      questions: [{ text: expect.stringMatching(/^statistics changes even when idle/) }],
    });
  });

  it('does not blame a trial for what each start of a service changes', async () => {
    expect(await exploreSimulated({ ...plainShop, noise: ['registration'] }, { rulings })).toMatchObject({
      verdict: 'valid',
      notCompared: [{ name: 'instances', why: 'a start of api changes it' }],
    });
  });

  it('sees the rows that exist only in passing', async () => {
    const passingIn = async (shop: Blueprint) =>
      (await exploreSimulated(shop, { only: ['none'] })).journeys[0]?.passing;
    expect(await passingIn(outbox)).toEqual(['outbox order=$id', 'broker/unacknowledged-by-worker']);
    expect(await passingIn(plainShop)).toEqual(['orders order=$id state=pending']);
  });

  /** `change` gets the number of the visit, from 1. */
  function withSteps(change: (step: ToldStep, visit: number) => ToldStep) {
    let visits = 0;
    return (simulated: RunningSystem): RunningSystem => ({
      ...simulated,
      async visit(...given) {
        const [number, visit] = [++visits, await simulated.visit(...given)];
        return { ...visit, steps: visit.steps.map((step) => change(step, number)) };
      },
    });
  }

  it('takes a random code in a path for an id, also without a digit', async () => {
    const codes = ['XPFEP', ':id', 'LHFMP', 'kTQwPz', ':id', 'ABCDE'];
    const system = withSteps((step, visit) => ({ ...step, name: `POST /orders/${codes[visit - 1] ?? 'QQRRS'}/pay` }));
    const found = await exploreSimulated(plainShop, { system, only: [lostCharge] });
    expect(found.verdict, found.summary).toBe('valid');
  });

  it('gives a cold server a second try, and names the flag if it stays slow', async () => {
    const slowFor = (visits: number) =>
      withSteps((step, visit) => (visit > visits ? step : { name: step.name, outcome: 'no answer', attempts: 1 }));
    expect((await exploreSimulated(plainShop, { system: slowFor(1), only: [lostCharge] })).verdict).toBe('valid');
    expect((await exploreSimulated(plainShop, { system: slowFor(9) })).summary).toContain('raise --op-deadline');
  });

  it('refuses a journey whose later runs add nothing', async () => {
    const system = (simulated: RunningSystem): RunningSystem => {
      let first: ReturnType<RunningSystem['visit']> | undefined;
      return {
        ...simulated,
        visit: async (...given) => {
          first ??= simulated.visit(...given);
          return first;
        },
      };
    };
    expect(await exploreSimulated(plainShop, { system })).toMatchObject({
      trials: [],
      doubts: [expect.stringContaining('needs a fresh id')],
    });
  });

  it('asks about a number that only the first run has moved', async () => {
    const system = (simulated: RunningSystem): RunningSystem => {
      const read: RunningSystem['state']['read'] = async () => {
        const { tables, unread } = await simulated.state.read();
        const left = simulated.standIns.calls.length > 0 ? 0 : 1;
        return { unread, tables: [...tables, { name: 'vouchers', kind: 'rows', rows: new Map([['1', { left }]]) }] };
      };
      return { ...simulated, state: { ...simulated.state, read } };
    };
    expect(await exploreSimulated(plainShop, { system, only: [lostCharge] })).toMatchObject({
      verdict: 'unknown',
      questions: [{ text: expect.stringMatching(/^only the first run of order changes vouchers\.left/) }],
    });
  });

  describe('of a command that fails without faults', () => {
    const failedExit = { name: 'exit-1', text: 'it ended with 1' };
    const failingIn =
      (isFailing: (visit: number) => boolean) =>
      (simulated: RunningSystem): RunningSystem => {
        let visits = 0;
        return {
          ...simulated,
          visit: async (...given) => ({
            ...(await simulated.visit(...given)),
            ...(isFailing(++visits) && { failedExit }),
          }),
        };
      };
    const always = { system: failingIn(() => true), only: [lostCharge] };

    it('is not valid until the user expects that, but its findings count', async () => {
      expect(await exploreSimulated(plainShop, always)).toMatchObject({ verdict: 'unknown', questions: [failedExit] });
      const expecting = { ...rulings, isIgnored: (name: string) => name === 'exit-1' };
      expect((await exploreSimulated(plainShop, { ...always, rulings: expecting })).verdict).toBe('valid');
      expect((await exploreSimulated({ ...plainShop, mistake: 'fresh key' }, always)).verdict).toBe('invalid');
    });

    it.each([
      [1, 'valid'],
      [3, 'unknown'],
    ])('only in run %i is %s', async (failing, verdict) => {
      const system = failingIn((visit) => visit === failing);
      expect((await exploreSimulated(plainShop, { system, only: [lostCharge] })).verdict).toBe(verdict);
    });
  });

  describe('of a write that only some runs have', () => {
    const shop = { ...plainShop, takesTurns: true, abandonedAfterMs: 200 } as const;
    const names = ['api>pay.example POST /charges', 'worker>pay.example POST /charges'];

    it('asks about it, since it gets no trial', async () => {
      const { verdict, questions = [] } = await exploreSimulated(shop, { only: ['lost-response '] });
      expect([verdict, questions.map(({ name }) => name)]).toEqual(['unknown', expect.arrayContaining(names)]);
    });

    it('does not ask if the flags leave it out', async () => {
      const found = await exploreSimulated(shop, { only: ['lost-response client>api'] });
      expect(found.verdict, found.summary).toBe('valid');
    });
  });

  it('is not valid while a service has shown no sign of life', async () => {
    const system = (simulated: RunningSystem) => ({ ...simulated, silentNodes: () => ['worker-1'] });
    expect(await exploreSimulated(plainShop, { system, only: [lostCharge] })).toMatchObject({
      verdict: 'unknown',
      questions: [{ text: expect.stringMatching(/^worker has shown no sign of life.*readyWithinMs/) }],
    });
  });
});
