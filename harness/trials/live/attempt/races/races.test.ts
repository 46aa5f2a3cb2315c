import { describe, expect, it } from 'vitest';
import { readRulings } from '../../../../rulings/index.ts';
import { explorationOf } from '../../../verdict/exploration.ts';
import { rejudge } from '../../../verdict/rejudge.ts';
import { plainShop } from '../../test-support/blueprints.ts';
import { exploreSimulated, madeIn, type Simulation } from '../../test-support/index.ts';
import type { RaceName } from '../../test-support/racing.ts';

const rulings = readRulings('');
const explore = (name: RaceName, isRepaired: boolean, more: Simulation = {}, latencyMs = 1) =>
  exploreSimulated({ ...plainShop, latencyMs, race: { name, isRepaired } }, { only: ['race'], rulings, ...more });

describe.each([
  ['signup', 'two winners', 'race POST /orders after api>db SELECT users'],
  ['pay', 'doubled', 'race POST /orders after api>db SELECT payments'],
  ['second connection', 'doubled', 'race POST /orders after api>db SELECT payments'],
  ['deposit', 'lost update', 'race ann after api>db SELECT accounts'],
  ['seat', 'two winners', 'race ann after api>db SELECT seats'],
  ['job', 'doubled', 'race-workers worker>db UPDATE jobs'],
  ['job in step', 'doubled', 'race-workers worker>db UPDATE jobs'],
  ['job of replicas', 'doubled', 'race-workers worker>db UPDATE jobs'],
  ['early publish', 'lost', 'race-consumer api>db INSERT orders'],
] as const)('the race %s', (name, kind, trial) => {
  it.each([1, 5])('is invalid, with %i ms of latency', async (latencyMs) => {
    const { verdict, summary, endings } = await explore(name, false, {}, latencyMs);
    expect(verdict, summary).toBe('invalid');
    expect(endings[0]).toMatchObject({ kind, trial: `order: ${trial}`, isConfirmed: true });
  });

  it('is valid once it is repaired', async () => {
    const { verdict, summary } = await explore(name, true);
    expect(verdict, summary).toBe('valid');
  });
});

describe('a race', () => {
  it('is told in two columns', async () => {
    const { endings } = await explore('signup', false);
    expect(
      endings[0]?.schedule?.rows.map(({ actor, text }) => `${actor} ${text.replace(/\d+ ms/, 'a while')}`),
    ).toEqual([
      '0 db: SELECT users',
      '0 is held for a while',
      '1 db: SELECT users',
      '1 db: INSERT users',
      '1 POST /orders → 201',
      '0 db: INSERT users',
      '0 POST /orders → 201',
    ]);
  });

  it('is repeated by the name of its schedule', async () => {
    const name = 'order: race bob after api>db SELECT accounts';
    const explored = await explore('deposit', false, { only: [name] });
    expect(madeIn(explored)).toEqual([name]);
    expect(explored.summary).toContain('accounts.balance is +20, as after bob alone, and not +30');
  });

  it('with two preemptions needs a budget', async () => {
    expect((await explore('claim', false)).verdict).toBe('valid');
    const { verdict, endings } = await explore('claim', false, { budgetMs: 3_600_000 });
    expect([verdict, endings[0]?.trial]).toEqual([
      'invalid',
      expect.stringMatching(/SELECT claims \+ race .* SELECT claims #2$/),
    ]);
    expect((await explore('claim', true, { budgetMs: 3_600_000 })).verdict).toBe('valid');
  });

  it('whose loser refunds is to review', async () => {
    const { verdict, endings } = await explore('refund', false);
    expect([verdict, endings.map(({ kind }) => kind)]).toEqual(['unknown', ['review']]);
  });

  it('is invalid also if both are refused', async () => {
    const { verdict, endings } = await explore('both fail', false);
    expect([verdict, endings[0]?.kind, endings[0]?.steps]).toEqual([
      'invalid',
      'doubled',
      Array(2).fill(expect.stringContaining('409')),
    ]);
  });

  it('may fill a table once', async () => {
    const { verdict, summary, notices } = await explore('error page', false);
    expect(verdict, summary).toBe('valid');
    expect(notices).toContainEqual(expect.stringMatching(/^only the first time.*thumbnails/));
  });

  it('that never overlaps has not held', async () => {
    const { verdict, trials } = await explore('mutex', false);
    expect(verdict).toBe('unknown');
    expect(trials.map(({ status, why }) => `${status}: ${why}`)).toEqual(
      Array(2).fill(expect.stringMatching(/^not reached: they never overlapped.*mutex/)),
    );
  });

  it('is a question, and no mutex, if the second click may only be slow', async () => {
    const { verdict, questions } = await explore('very slow connection', false);
    expect([verdict, questions]).toEqual([
      'unknown',
      [{ name: 'POST /orders sent twice', text: expect.stringContaining('may only have been slow') }],
    ]);
  });

  it('is counted as not made once that question is answered', async () => {
    const { verdict, summary } = await explore('very slow connection', true, {
      only: ['race', 'lost-response client'],
      rulings: { ...rulings, isIgnored: (name) => name === 'POST /orders sent twice' },
    });
    expect([verdict, summary]).toEqual(['valid', expect.stringContaining('2 optional trials were not run')]);
  });

  it('is confirmed although its first repetition takes another course', async () => {
    let holds = 0;
    const { verdict, log } = await explore('job', false, {
      only: ['race-workers'],
      system: (one) => ({
        ...one,
        plane: {
          ...one.plane,
          addRule: (rule) => (rule.id === 'overlap' && ++holds === 2 ? () => undefined : one.plane.addRule(rule)),
        },
      }),
    });
    const repetitions = log.filter((entry) => entry.is === 'attempted' && entry.purpose === 'repetition');
    expect([verdict, repetitions.length]).toEqual(['invalid', 2]);
  });

  it('is not blamed for what its serial order does later too', async () => {
    const { verdict, summary, endings } = await explore('late second', false, {
      only: ['race', 'lost-request api>db SELECT orders'],
    });
    expect([verdict, endings], summary).toEqual(['unknown', []]);
    expect(summary).toContain("can't be judged: also one after the other");
  });

  it('that changes nothing is a note, although its second answer varies', async () => {
    const { questions = [], notices } = await explore('renewed token', false, { only: ['race POST /refresh'] });
    expect(questions).toEqual([]);
    expect(notices).toContainEqual(expect.stringContaining('its serial runs change nothing'));
  });

  it('for a seeded item is refused where the stores are not ours, which stay as they are', async () => {
    const save = () => Promise.reject(new Error('it must not be called'));
    const { verdict, doubts } = await explore('seat', false, {
      system: (one) => ({ ...one, isAttached: true, state: { ...one.state, save } }),
    });
    expect(verdict).toBe('unknown');
    expect(doubts).toEqual([
      expect.stringMatching(/serial runs change nothing.*not restored, since the run did not start them/),
    ]);
  });

  it('shows a lost refund although a restore makes the service use its idempotency keys again', async () => {
    const { verdict, summary, endings } = await explore('numbered seat', false);
    expect(verdict, summary).not.toBe('valid');
    expect(endings.flatMap(({ without }) => without)).toContainEqual(expect.stringContaining('pay.example/refunds'));
  });

  it("is not judged if a stand-in's own memory refuses what a restore has undone", async () => {
    const { verdict, doubts } = await explore('numbered seat', false, {
      system: (one) => ({
        ...one,
        standIns: {
          ...one.standIns,
          save: () => () => undefined,
          get calls() {
            return one.standIns.calls.map((call) => (call.isEffect ? call : { ...call, status: 409 }));
          },
        },
      }),
    });
    expect(verdict).toBe('unknown');
    expect(doubts).toEqual([expect.stringContaining('POST pay.example/charges remembers a run')]);
  });

  it('is left out by --skip race, and nothing else is', async () => {
    const made = madeIn(await explore('signup', false, { only: [], skip: ['race'] }));
    expect(made).toContain('order: lost-response api>db INSERT users');
    expect(made.filter((name) => name.includes('race'))).toEqual([]);
  });

  it('is judged again from what is stored', async () => {
    const explored = await explore('refund', false);
    const ignoring = {
      ...rulings,
      ignored: ['pay.example'],
      isIgnored: (name: string) => name.startsWith('pay.example'),
    };
    expect(explorationOf(rejudge(explored.log, rulings, '')).endings.map(({ id }) => id)).toEqual(
      explored.endings.map(({ id }) => id),
    );
    expect(explorationOf(rejudge(explored.log, ignoring, '')).endings).toEqual([]);
  });
});
