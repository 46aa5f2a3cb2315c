/** The bugs that need more than one failure at one request, or than a double click. */
import { describe, expect, it } from 'vitest';
import { readRulings } from '../../explore/oracle/judge.ts';
import { plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, madeIn } from './test-support/index.ts';
import type { RaceName } from './test-support/racing.ts';

const rulings = readRulings('');
const explore = (name: RaceName, isRepaired: boolean, only: string) =>
  exploreSimulated({ ...plainShop, race: { name, isRepaired } }, { only: [only], rulings });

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
      expect.arrayContaining([`order: ${trial}`]),
    ]);
  });
});

it('plans none of them for a shop without webhooks, replicas or shared numbers', async () => {
  const { trials } = await exploreSimulated(plainShop, { only: ['close-idle'] });
  expect(trials.filter(({ name }) => /race-webhooks|race-step|: lag | and |two customers/.test(name))).toEqual([]);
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
