import { describe, expect, it } from 'vitest';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { readRulings } from '../../../harness/rulings/index.ts';
import { testFailed } from '../model/answers.ts';
import { acceptanceOf } from '../policy/index.ts';
import { Oracle } from './assess.ts';
import type { Observation } from './finding.ts';
import { pathOf } from './path.ts';
import {
  assess,
  baseline,
  charged,
  done,
  effectsOf,
  looks,
  paid,
  placed,
  refusal,
  running,
  type State,
  silence,
  success,
  told,
  user,
} from './test-support/order.ts';

it.each<[State, string]>([
  [{}, 'paid for nothing'],
  [{ more: 'payments state=failed' }, 'paid for nothing'],
  [{ more: 'pay.example/refunds cents=5' }, 'review'],
  [{ more: 'users changed balance=+5' }, 'review'],
])('a charge whose order has failed, with %j, is %s', (state, kind) =>
  expect(assess(success, { ...done, order: 'orders code=10 state=failed', ...state }).finding?.kind).toBe(kind),
);

describe('an ending', () => {
  const refund = 'pay.example/refunds';
  const atProvider = { failedCalls: ['pay.example/charges'] };
  it.each<[string, string | undefined, ToldStep[], State, Partial<Observation>?]>([
    ['as without faults', undefined, success, done],
    ['stock that is taken twice', 'doubled', success, { ...done, stock: 'stock changed left=-2' }],
    ['a new balance that is credited twice', 'doubled', success, { ...done, user: 'users balance=90 paid_until=+37d' }],
    ['a date that is extended twice', 'doubled', success, { ...done, user: 'users balance=70 paid_until=+67d' }],
    [
      'a new counter that has made its step twice',
      'doubled',
      success,
      { ...done, line: 'lines count=6 number=1 sku=a' },
    ],
    ['the next number of a series', 'review', success, { ...done, line: 'lines count=3 number=2 sku=a' }],
    ['a balance that has made another step', 'review', success, { ...done, user: 'users balance=85 paid_until=+37d' }],
    [
      'a balance that has moved the other way',
      'review',
      success,
      { ...done, user: 'users balance=30 paid_until=+37d' },
    ],
    ['stock that is taken twice, and a refund', 'review', success, { ...done, stock: 'stock changed left=-2', refund }],
    ['a job that stays running', 'lost', success, running],
    ['a job that has failed for good', 'review', success, { ...paid, job: 'jobs attempts=5 status=failed' }],
    ['a job that waits for its next try', 'review', success, { ...paid, job: 'jobs attempts=1 status=queued' }],
    ['a call in a table of retries', 'review', success, { ...running, retry: 'mail_retries' }],
    ['a code that follows that of success', 'review', success, { ...done, order: 'orders code=20 state=paid' }],
    [
      'a second charge after a forbidden crash',
      'crashed',
      success,
      { ...done, again: done.charge },
      { crashed: ['api'] },
    ],
    ['a message that waits', 'review', success, { ...running, message: 'broker/unacknowledged' }],
    ['a line without its order', 'torn', silence, { ...user, line: placed.line }],
    [
      'the same, if the journey has gone on',
      'half done',
      [...silence, { name: 'GET /orders', outcome: 'ok', attempts: 1 }],
      { ...user, line: placed.line },
    ],
    [
      'a line whose order was cancelled',
      'review',
      silence,
      { ...placed, stock: undefined, order: 'orders state=cancelled' },
    ],
    [
      'stock that stays taken for a cancelled order',
      'orphaned',
      silence,
      { ...placed, order: 'orders state=cancelled' },
    ],
    ['a whole transaction, and no more', 'half done', silence, placed],
    ['a charge and a refusal', 'refused but done', refusal, charged, atProvider],
    ['a charge, its refund and a refusal', 'review', refusal, { ...charged, stock: undefined, refund }, atProvider],
    [
      'a charge, a refusal and a mail about it',
      'refused but done',
      refusal,
      { ...charged, sorry: 'mail.example/sorry' },
      atProvider,
    ],
    [
      'no mail, and a row with a column less',
      'lost',
      success,
      { ...done, mail: undefined, line: 'lines count=3 sku=a' },
    ],
    ['a charge and 409', 'review', told('refused', 409), charged, atProvider],
    ['a refusal after another failure', 'review', refusal, charged, { failedCalls: ['pay.example/refunds'] }],
    ['a mail whose job stays running', 'unfinished', success, { ...done, job: running.job }, { polled: ['jobs'] }],
    ['a paid order that stays new', 'lost', success, { ...done, order: placed.order }],
    ['stock that is not taken', 'lost', success, { ...done, stock: undefined }],
    [
      'stock that is not taken, in a table that is polled',
      'lost',
      success,
      { ...done, stock: undefined },
      { polled: ['stock'] },
    ],
    [
      'a balance that is not credited, and a date that is',
      'lost',
      success,
      { ...done, user: 'users balance=50 paid_until=+37d' },
    ],
    [
      'a job that stays running, and an order that stays new',
      'lost',
      success,
      { ...done, job: running.job, order: placed.order },
      { polled: ['jobs'] },
    ],
    ['an order in a state that no run has', 'review', success, { ...done, order: 'orders code=10 state=void' }],
    [
      'stock that is put back, and a cancelled order',
      'review',
      success,
      { ...done, stock: undefined, order: 'orders code=10 state=void' },
    ],
    [
      'no mail, and a smaller number',
      'lost',
      success,
      { ...done, mail: undefined, line: 'lines count=0 number=1 sku=a' },
    ],
    [
      'no mail, and a smaller code of a state',
      'review',
      success,
      { ...done, mail: undefined, order: 'orders code=0 state=paid' },
    ],
    [
      'no mail, and a line that takes the first one back',
      'review',
      success,
      { ...done, mail: undefined, back: 'lines count=-3 number=1 sku=a' },
    ],
    [
      'no mail, and a row of a restart',
      'lost',
      success,
      { ...done, mail: undefined, row: 'workers' },
      { untied: ['workers'] },
    ],
    [
      'no mail, and a refund without an id of ours',
      'review',
      success,
      { ...done, mail: undefined, refund },
      { untied: [refund] },
    ],
    [
      'no mail, and an alert without an id of ours',
      'lost',
      success,
      { ...done, mail: undefined, call: 'pager.example/alerts' },
      { untied: ['pager.example/alerts'] },
    ],
    ['a loss that is repaired late', 'repaired', success, running, { repairedAfterMs: 40_000 }],
    ['a failed check, and a torn transaction', 'check', silence, { line: placed.line }, { failedCheck: 'no order' }],
  ])('with %s is %s', (_, kind, steps, state, rest) => expect(assess(steps, state, rest).finding?.kind).toBe(kind));

  it('with a mail that only lacks its tickets makes up for no missing call', () => {
    const usual = effectsOf({ order: 'venue.example/orders', mail: 'mail.example/send code=7 template=tickets' });
    const oracle = new Oracle(new Map([['order', { steps: success, states: [[], usual], path: [] }]]), readRulings(''));
    const effects = effectsOf({ mail: 'mail.example/send template=tickets' });
    expect(oracle.assess({ journey: 'order', steps: success, effects }).finding?.kind).toBe('lost');
  });

  it('names the outside effect first, and where the work stopped', () => {
    expect(assess(success, running).finding).toMatchObject({
      summary: 'the customer saw success, but nothing was sent to mail.example/send',
      isOutside: true,
      brief: { stoppedAt: ['jobs status=running'] },
    });
    expect(assess(silence, { ...user, charge: charged.charge }).finding?.summary).toBe(
      'pay.example/charges took effect, and all else of POST /orders was rolled back',
    );
  });

  it.each<[State, string]>([
    [{ order: placed.order }, 'orders.state is still new instead of paid'],
    [{ stock: undefined }, 'stock.left has not moved by -1'],
  ])('names the write that is lost', (state, words) =>
    expect(assess(success, { ...done, ...state }).finding?.summary).toBe(`the customer saw success, but ${words}`),
  );

  it.each<[State, string, string]>([
    [{ more: done.mail, again: done.charge }, 'money', 'pay.example/charges cents=5 is there twice instead of once'],
    [{ more: done.mail, charge: undefined }, 'money', 'nothing was sent to pay.example/charges'],
    [{ more: done.line, mail: undefined }, 'outside effect', 'nothing was sent to mail.example/send'],
    [
      { order: 'orders code=10 state=held' },
      'money',
      'pay.example/charges took effect, and something differs in orders.state',
    ],
  ])('is named after its worst harm: %j', (state, harm, words) =>
    expect(assess(success, { ...done, ...state }).finding).toMatchObject({
      harm,
      summary: expect.stringContaining(words),
    }),
  );

  it.each<[string, string[], string]>([
    ['row', ['lines sku=a', 'wallets cents=5'], 'something is missing in wallets, lines'],
    ['write', ['stock changed left=-1', 'wallets changed cents=-5'], 'wallets.cents has not moved by -5'],
  ])('names the lost %s with money first', (_, [first, second], words) => {
    const lost = { steps: success, states: [[], effectsOf({ first, second })], path: [] };
    const oracle = new Oracle(new Map([['order', lost]]), readRulings(''));
    expect(oracle.assess({ journey: 'order', steps: success, effects: [] }).finding?.summary).toContain(words);
  });

  it('suggests an entry with the columns that differ, which accepts it', () => {
    const state = { ...done, user: 'users balance=85 paid_until=+37d' };
    const entry = acceptanceOf(assess(success, state).finding as never);
    expect(assess(success, state, {}, entry).finding?.ruling?.is).toBe('accepted');
  });

  it('suggests an entry for a refund that accepts no other amount', () => {
    const refunded = (cents: number) => ({ ...done, refund: `payments cents=${cents} kind=refund order=$o status=ok` });
    const entry = acceptanceOf(assess(success, refunded(5)).finding as never);
    expect([5, 10].map((cents) => assess(success, refunded(cents), {}, entry).finding?.ruling?.is)).toEqual([
      'accepted',
      undefined,
    ]);
  });

  it('is not lost while a job waits whose count of tries is ignored', () => {
    const waiting = { ...paid, job: 'jobs attempts=1 status=queued' };
    const kindOf = (state: State) => assess(success, state, {}, 'ignore: { jobs.attempts: x }').finding?.kind;
    expect([waiting, running].map(kindOf)).toEqual(['review', 'lost']);
  });

  it('stays apart from one with the same state, if more would be left of it once that is settled', () => {
    const idOf = (rest: Partial<Observation>): string | undefined =>
      assess(success, { ...done, again: done.charge }, rest).finding?.id;
    expect(new Set([{}, { died: ['api'] }, { unanswered: 'POST /orders' }].map(idOf)).size).toBe(3);
  });

  it('is not accepted as lost by the entry for its late repair', () => {
    const entry = acceptanceOf(assess(success, running, { repairedAfterMs: 9000 }).finding as never);
    expect(assess(success, running, {}, entry).finding?.ruling).toBeUndefined();
  });

  it('never suggests ignoring an outside effect', () =>
    expect(assess(success, { ...done, again: done.charge, refund }).finding?.ignorable).toEqual([]));
});

it('takes a row of the steps that only prepare for no sign of a retry', () => {
  const late = looks.slice(3);
  const oracle = new Oracle(new Map([['order', { ...baseline, path: pathOf([late, late]) }]]), readRulings(''));
  const { finding } = oracle.assess({ ...(assess(success, user).finding?.seen as Observation), journey: 'order' });
  expect([finding?.kind, finding?.excuses]).toEqual(['lost', undefined]);
});

describe('a form that gets another page', () => {
  const page = (said?: string): ToldStep[] =>
    success.map((step) => ({ ...step, result: 'page "Sorry"', ...(said && { said }) }));

  it('is right if nothing has happened, but only if the test has seen that it is no success', () =>
    expect([page(testFailed), page()].map((steps) => assess(steps, user).finding?.kind)).toEqual([
      undefined,
      'review',
    ]));

  it('is right too if the test has failed before it', () => {
    const steps: ToldStep[] = [{ name: 'GET /basket', outcome: 'ok', attempts: 1 }, ...success];
    const states = [user, user, done].map(effectsOf);
    const oracle = new Oracle(new Map([['order', { ...baseline, steps, states }]]), readRulings(''));
    const stopped = steps.slice(0, 1).map((step) => ({ ...step, said: testFailed }));
    const kindWith = (state: State) =>
      oracle.assess({ journey: 'order', steps: stopped, effects: effectsOf(state) }).finding?.kind;
    expect([kindWith(user), kindWith(placed)]).toEqual([undefined, 'review']);
  });

  it('names what stays', () =>
    expect(assess(page(testFailed), done).finding?.summary).toMatch(
      /unexpected answer.*"Sorry".*; but it has left mail.example\/send, users/,
    ));
});

it('lets a later test of a suite have its effects without those of one that got no answer', () => {
  const [cart, charge] = [{ cart: 'carts' }, { charge: 'pay.example/charges' }];
  const steps = ['POST /carts', 'POST /pay'].map((name): ToldStep => ({ name, outcome: 'ok', attempts: 1 }));
  const states = [{}, cart, { ...cart, ...charge }].map(effectsOf);
  const oracle = new Oracle(new Map([['suite', { steps, states, path: [] }]]), readRulings(''));
  const kindAfter = (first: Pick<ToldStep, 'outcome' | 'mayEndTest'>) =>
    oracle.assess({
      journey: 'suite',
      steps: steps.with(0, { name: 'POST /carts', attempts: 1, ...first }),
      effects: effectsOf(charge),
    }).finding?.kind;
  expect(kindAfter({ outcome: 'no answer', mayEndTest: true })).toBeUndefined();
  expect([kindAfter({ outcome: 'no answer' }), kindAfter({ outcome: 'ok' })]).toEqual(['review', 'lost']);
});

it('refuses to judge by a baseline that lacks the state after a step', () => {
  const oracle = new Oracle(new Map([['order', { ...baseline, states: [effectsOf(done)] }]]), readRulings(''));
  expect(() => oracle.assess({ journey: 'order', steps: success, effects: effectsOf(done) })).toThrow('has a state');
});

it('finds a value that a stale write has replaced, unless that very column is ignored', () => {
  const kindWith = (ignored: string) =>
    assess(success, done, { overwritten: ['jobs.output'] }, `ignore:\n  ${ignored}: why`).finding?.kind;
  expect([kindWith('jobs.attempts'), kindWith('jobs.output')]).toEqual(['overwritten', undefined]);
});
