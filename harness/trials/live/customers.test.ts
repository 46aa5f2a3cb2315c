/** The bugs that customers cause who try again, leave, are declined, or come two at a time. */
import { describe, expect, it } from 'vitest';
import { readRulings } from '../../rulings/index.ts';
import { plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, madeIn } from './test-support/index.ts';
import type { RaceName } from './test-support/racing.ts';

/** A part of a name chooses only among the trials that are made by default. */
const explore = (name: RaceName, isRepaired: boolean, only: string) =>
  exploreSimulated({ ...plainShop, race: { name, isRepaired } }, { only: [only], rulings: readRulings('') });

describe.each([
  ['team without an owner', 'lost-request api>db INSERT members', 'locked out', /members stays missing.*gets 409/],
  ['invitation stays open', 'lost-request api>db UPDATE invitations', 'doubled', /second try.*members.* twice/],
  [
    'invitation is deleted first',
    'lost-request api>db INSERT members',
    'locked out',
    /members stays missing.*gets 404/,
  ],
  ['order on the page of thanks', 'leave client>api GET /thanks', 'paid for nothing', /missing in orders/],
  ['lost response means failed', 'lost-response api>pay.example', 'paid for nothing', /stored as orders.*state=failed/],
  ['late news of a decline', 'race-webhooks', 'lost', /past_due instead of paid/],
  ['webhook beside the browser', 'race POST /webhook and GET /thanks', 'doubled', /left has moved by -2 instead of -1/],
  ['webhook inside its step', 'race-consumer api>db UPDATE orders', 'doubled', /left has moved by -2/],
  ['job before its row', 'race-consumer', 'lost', /nothing was sent to pay.example\/receipts/],
  ['hour from a view', 'of two customers after client>api GET /hours', 'doubled', /same appointments.start/],
  ['slot from an earlier step', 'of two customers after client>api GET /slots', 'doubled', /same bookings.slot/],
  ['cursor skips a late commit', 'race POST /orders of two customers', 'lost', /missing in bookings/],
  ['webhooks of two customers', 'race POST /webhook of two customers', 'lost update', /stock.left is -1/],
  ['job is dropped', 'error worker>pay.example', 'lost', /nothing was sent to pay.example\/receipts/],
  ['jobs of two customers', 'race the jobs of POST /orders of two customers', 'lost update', /stock.left is -1/],
] as const)('the mistake %s', (name, trial, kind, words) => {
  it('is invalid', async () => {
    const { verdict, summary, endings } = await explore(name, false, trial);
    expect(verdict, summary).toBe('invalid');
    expect(endings[0]).toMatchObject({ kind, isConfirmed: true, summary: expect.stringMatching(words) });
  });

  it('holds once it is repaired', async () => {
    const explored = await explore(name, true, trial);
    expect(explored.verdict, explored.summary).toBe('valid');
    expect(madeIn(explored)).toContainEqual(expect.stringContaining(trial));
  });
});

it.each([
  ['each click bills', 'lost-response api>db INSERT bills', 'POST /confirm/:id repeated'],
  ['declined for good', 'lost-response client', 'order--declined'],
] as const)('the mistake %s is a question, and its repair is none', async (name, trial, question) => {
  const [faulty, repaired] = [await explore(name, false, trial), await explore(name, true, trial)];
  expect([faulty.verdict, faulty.questions?.map((one) => one.name)]).toEqual(['unknown', [question]]);
  expect(repaired.verdict, repaired.summary).toBe('valid');
});

it('does not miss what a declined copy would have left if it had not failed', async () => {
  const explored = await explore('declines are stored', true, 'order--declined: lost-request *');
  expect(explored.verdict, explored.summary).toBe('valid');
  expect(madeIn(explored)).toContain('order--declined: lost-request api>db INSERT payments');
  expect(madeIn(explored)).not.toContainEqual(expect.stringContaining('SELECT orders'));
});

it('leaves a declined copy that is half done to review', async () => {
  const { verdict, endings } = await explore('declines are stored', false, 'lost-request api>db INSERT bills');
  expect([verdict, endings]).toMatchObject(['unknown', [{ excuses: [{ id: 'failed-decline' }] }]]);
});

it.each(['polls', 'sleeps'] as const)('lets the webhooks pass for which a step %s', async (waits) => {
  const { verdict, summary } = await explore(`thanks ${waits} for its webhook`, true, 'duplicate api>pay.example');
  expect(verdict, summary).toBe('valid');
});

it('leaves a charge to review that only a second try gives its order', async () => {
  const { verdict, endings } = await explore('charge, then order', true, 'lost-request api>db INSERT orders');
  expect(verdict).toBe('unknown');
  expect(endings).toMatchObject([
    { kind: 'half done', summary: expect.stringContaining('only a second try completes') },
  ]);
});

it.each([
  ['credits on the page of thanks', 'leave client>api GET /thanks', /not returned.*missing in credits/],
  ['order after its payment', 'leave client>api POST /orders', /not returned.*missing in orders/],
] as const)('the mistake %s is to review, and its repair is not', async (name, trial, words) => {
  const [faulty, repaired] = [await explore(name, false, trial), await explore(name, true, trial)];
  expect(faulty.endings).toMatchObject([{ kind: 'review', summary: expect.stringMatching(words) }]);
  expect(repaired.verdict, repaired.summary).toBe('valid');
});

it.each(['waiting list', 'refusal is stored'] as const)('does not take a %s for a doubled slot', async (name) => {
  const { endings } = await explore(name, false, 'of two customers after client>api GET /slots');
  expect(endings).toMatchObject([{ kind: 'review', excuses: [{ id: 'told-apart' }] }]);
});

it('pairs a step whose only table is named like bookkeeping', async () => {
  const { verdict, summary } = await explore('hour of a visit', false, 'of two customers after client>api GET /hours');
  expect([verdict, summary]).toEqual(['unknown', expect.stringContaining('visits differs')]);
});

it('pairs two customers whatever their columns are called', async () => {
  const explored = await explore('hour in a column of any name', false, 'of two customers');
  expect(madeIn(explored)).toContainEqual(expect.stringContaining('customers after client>api GET /hours'));
});

it('leaves a job that shares nothing with the rest of its step to a budget', async () => {
  const explored = await explore('job beside another table', false, 'race-consumer');
  expect(explored.trials.map(({ name }) => name)).toContain('order: race-consumer api>db INSERT orders');
  expect(madeIn(explored)).toEqual([]);
});

it('counts such a job in the note on sampled races', async () => {
  const race = { name: 'job beside another table', isRepaired: false } as const;
  const { notices } = await exploreSimulated({ ...plainShop, race }, { skip: ['*'] });
  expect(notices).toContainEqual(expect.stringContaining('races are sampled'));
});

it('follows a calendar that fills from one day to the next', async () => {
  const { verdict, summary } = await explore('hour from a view', true, '*');
  expect(verdict, summary).toBe('valid');
});
