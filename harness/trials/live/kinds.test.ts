/** The bugs that need more than one failure at one request, or than a double click. */
import { describe, expect, it } from 'vitest';
import { readRulings } from '../../rulings/index.ts';
import { plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, madeIn } from './test-support/index.ts';
import type { RaceName } from './test-support/racing.ts';

const rulings = readRulings('');
const explore = (name: RaceName, isRepaired: boolean, only: string) =>
  exploreSimulated({ ...plainShop, race: { name, isRepaired } }, { only: [only], rulings });

/** Where the repair changes the order of the requests. */
const repairedTrials: Partial<Record<RaceName, string>> = { 'two timers': 'race-workers worker>db UPDATE reminders' };

describe.each([
  ['webhooks', 'race-webhooks pay.example>api POST /webhook', 'lost', 'status is still incomplete instead of active'],
  ['late webhook', 'race-step pay.example>api POST /webhook', 'lost', 'state is still paid instead of cancelled'],
  ['stale key', 'race GET /tickets and PUT /tickets after api>db SELECT tickets', 'stale', 'status=open'],
  [
    'two edits',
    'race PUT /title and PUT /body after api>db SELECT documents',
    'lost update',
    'documents.body is empty',
  ],
  ['invoice number', 'race POST /orders of two customers after api>db SELECT invoices', 'doubled', 'invoices.number'],
  ['two timers', 'race-workers worker>pay.example POST /mails', 'doubled', 'pay.example/mails'],
  ['leak', 'leak api>db SELECT offices', 'stuck', 'later customers'],
  ['lag', 'lag api>replica SELECT runs', 'lost', 'state is still waiting'],
] as const)('the mistake %s', (name, trial, kind, words) => {
  it('is invalid', async () => {
    const { verdict, summary, endings } = await explore(name, false, `order: ${trial}`);
    expect(verdict, summary).toBe('invalid');
    expect(endings[0]).toMatchObject({ kind, isConfirmed: true, summary: expect.stringContaining(words) });
  });

  it('is tried by default, and holds once it is repaired', async () => {
    const explored = await explore(name, true, trial.split(' ')[0] as string);
    expect([explored.verdict, madeIn(explored)], explored.summary).toEqual([
      'valid',
      expect.arrayContaining([`order: ${repairedTrials[name] ?? trial}`]),
    ]);
  });
});

it('asks about a mail that each replica sends, also without faults', async () => {
  const { verdict, questions } = await explore('timers without a flag', false, 'lost-request api>db');
  expect([verdict, questions?.map(({ text }) => text)]).toEqual([
    'unknown',
    [expect.stringContaining('pay.example/mails twice, once from each of worker-1 and worker-2')],
  ]);
});

describe.each([
  [
    'edit with an unknown call',
    'race PUT /title and PUT /body',
    'the two requests give no stable result even without concurrency',
  ],
  ['webhook with an unknown call', 'race-webhooks', 'has no route'],
] as const)('the %s', (name, trial, why) => {
  const shop = { ...plainShop, race: { name, isRepaired: true } };

  it('costs only the trial that nobody has asked for', async () => {
    let starts = 0;
    const { verdict, summary, notices, trials } = await exploreSimulated(shop, {
      rulings,
      // These may change the order too, and are required.
      skip: ['kill', 'deploy', 'lost', 'link', 'late', 'error', 'race POST /webhook'],
      system(simulated) {
        starts += 1;
        return simulated;
      },
    });
    expect(starts, 'a service that goes on calling must not meet the next trial').toBeGreaterThan(1);
    expect(verdict, summary).toBe('valid');
    expect(notices).toContainEqual(expect.stringMatching(/^an optional trial was not judged.*no route POST \/unknown/));
    expect(trials.find((one) => one.name.includes(trial))?.why).toContain(why);
  });

  it('is unknown if somebody has', async () =>
    expect((await exploreSimulated(shop, { rulings, only: [trial] })).verdict).toBe('unknown'));
});

it('plans none of them for a shop without webhooks, replicas or a second step', async () => {
  const { trials } = await exploreSimulated(plainShop, { only: ['close-idle'] });
  expect(trials.filter(({ name }) => /race-webhooks|race-step|: lag | and /.test(name))).toEqual([]);
});

it('stops repeating a failure as soon as its connection is used again', async () => {
  let customers = 0;
  const shop = { ...plainShop, race: { name: 'leak', isRepaired: true } } as const;
  const visitsWith = async (only: string): Promise<number> => {
    customers = 0;
    await exploreSimulated(shop, {
      only: [only],
      system: (simulated) => ({
        ...simulated,
        visit(...given) {
          customers += 1;
          return simulated.visit(...given);
        },
      }),
    });
    return customers;
  };
  expect((await visitsWith('leak')) - (await visitsWith('close-idle'))).toBeLessThanOrEqual(2);
});
