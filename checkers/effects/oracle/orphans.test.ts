import { describe, expect, it } from 'vitest';
import { lineOf } from '../model/index.ts';
import { Oracle } from './assess.ts';
import type { Observation } from './finding.ts';
import { pathOf } from './path.ts';
import { effectsOf, rulingsOf, type State, silence, success } from './test-support/order.ts';

function judged(path: readonly State[], state: State, rest: Partial<Observation> = {}, steps = success) {
  const looks = [{}, ...path].map((one) => ({ effects: effectsOf(one), isOfOneTransaction: false }));
  const baseline = { steps: success, states: [[], effectsOf(path.at(-1) ?? {})], path: pathOf([looks, looks]) };
  const oracle = new Oracle(new Map([['order', baseline]]), rulingsOf(''));
  return oracle.assess({ journey: 'order', steps, effects: effectsOf(state), ...rest }).finding;
}

const placed = { order: 'orders status=new' };
const charged = { ...placed, charge: 'charges amount_cents=500' };
const reserved = { ...charged, reservation: 'reservations quantity=1' };
const saga = [placed, charged, reserved, { ...reserved, order: 'orders status=confirmed' }];
const refund = 'refunds amount_cents=500';

describe('a charge whose response was lost', () => {
  const unheard = [{ table: 'charges', rows: 1 }];
  const failed = { ...charged, order: 'orders status=failed' };

  it('is orphaned if its order is only marked as failed', () => {
    const finding = judged(saga, failed, { unheard });
    expect(finding).toMatchObject({ kind: 'orphaned', fix: 'compensation', harmed: { table: 'charges', stays: true } });
    expect(finding?.summary).toMatch(/^charges .*stays, although its purchase is stored as orders status=failed/);
  });

  it.each([
    ['it is refunded', { ...failed, refund }, { unheard }],
    ['it has never arrived', { order: failed.order }, { unheard }],
    ['its order stays open', charged, { unheard }],
    ['a further attempt has succeeded', { ...saga[3], attempt: 'payments status=failed' }, { unheard }],
  ])('is not if %s', (_, state, rest) => expect(judged(saga, state, rest)?.kind).not.toBe('orphaned'));
});

describe('a purchase that a later step has given up', () => {
  const order = 'orders status=failed';

  it('leaves its charge orphaned, unless that is refunded', () => {
    expect(judged(saga, { ...charged, order })).toMatchObject({ kind: 'orphaned', harmed: { table: 'charges' } });
    expect(judged(saga, { ...charged, order, refund })?.isUndone).toBe(true);
  });

  it('has taken no money if its payment was only noted', () => {
    const noted = { ...placed, note: 'payments amount_cents=500' };
    const paid = { ...noted, ...charged };
    const path = [noted, paid, { ...paid, order: 'orders status=confirmed' }];
    expect(judged(path, { ...noted, order })?.kind).not.toBe('orphaned');
  });
});

describe('a job that its queue has given up', () => {
  const queued = { ...placed, job: 'jobs state=available' };
  const done = { ...placed, job: 'jobs state=completed', invoice: 'invoices cents=500' };
  const dead = { ...placed, job: 'jobs state=discarded' };
  const deadLetters = ['jobs'];

  it('may leave its work undone only as a dead letter', () => {
    expect(judged([queued, done], dead, { deadLetters })).toBeUndefined();
    expect(judged([queued, done], dead)).toBeDefined();
  });

  it("doesn't excuse a read that fails", () => {
    const readBack = {
      reads: [
        { name: 'GET /orders/:id', status: 500, unlike: [[], [{ field: 'http-status', seen: '500', usual: '200' }]] },
      ],
      hasAged: false,
    };
    expect(judged([queued, done], dead, { deadLetters, readBack })).toBeDefined();
  });

  it.each([
    ['money was taken', { charge: charged.charge }, { charge: charged.charge }],
    ['something else has changed', {}, { order: 'orders status=failed' }],
    ['something is doubled', { hold: 'holds seat=1' }, { hold: 'holds seat=1', again: 'holds seat=1' }],
  ])('is judged as any other if %s', (_, usual, left) =>
    expect(judged([queued, { ...done, ...usual }], { ...dead, ...left }, { deadLetters })).toBeDefined(),
  );
});

it('names any other row that stays although the order was refunded, and leaves it to review', () => {
  const noted = { ...charged, note: 'wishes text=a' };
  const path = [placed, charged, noted, { ...noted, order: 'orders status=confirmed' }];
  const state = { ...noted, refund, order: 'orders status=refunded' };
  const finding = judged(path, state, { unheard: [{ table: 'wishes', rows: 1 }] });
  expect(finding).toMatchObject({ kind: 'review', harmed: { table: 'wishes', stays: true } });
  expect(judged(path, state)?.harmed?.stays).toBeUndefined();
});

it.each(['payment_authorizations', 'payment_intents', 'credit_checks'])('takes a row in %s for no money', (table) => {
  const held = { ...placed, hold: `${table} amount_cents=500` };
  const path = [placed, held, { ...held, order: 'orders status=confirmed' }];
  const finding = judged(path, { ...held, order: 'orders status=failed' }, { unheard: [{ table, rows: 1 }] });
  expect(finding?.kind).toBe('review');
});

describe('a payment with a share for a creator', () => {
  const paid = { debit: 'ledger amount=-10', share: 'earnings amount=2', total: 'creators changed balance=+2' };
  const path = [paid, { ...paid, work: 'answers kind=text' }];
  const repaid = { ...paid, back: 'ledger amount=10' };

  it('is orphaned if only the user gets the money back', () =>
    expect(judged(path, repaid, {}, silence)).toMatchObject({ kind: 'orphaned', harmed: { table: 'earnings' } }));

  it('is not if the share is taken back too', () =>
    expect(judged(path, { ...repaid, total: undefined, undo: 'earnings amount=-2' }, {}, silence)?.kind).not.toBe(
      'orphaned',
    ));
});

describe('a refund under a fault of its own', () => {
  const once = { ...charged, refund, order: 'orders status=refunded' };
  const compensations = effectsOf({ refund }).map(lineOf);

  it('is doubled if the first fault alone has left one', () =>
    expect(judged(saga, { ...once, again: refund }, { compensations })).toMatchObject({
      kind: 'doubled',
      summary: expect.stringMatching(/^the compensation refunds .*twice instead of once/),
    }));

  it('is not if only the log of its failures has grown', () => {
    const entry = 'refund_events kind=failed';
    const rest = { compensations: effectsOf({ refund, entry }).map(lineOf) };
    expect(judged(saga, { ...once, entry, again: entry }, rest)?.kind).not.toBe('doubled');
  });

  it('is not if it is there once', () => expect(judged(saga, once, { compensations })?.kind).not.toBe('doubled'));
});

it('shows what stands beside work that is stored as failed, so that a person sees a slot that was not released', () => {
  const queued = { job: 'jobs status=queued', slot: 'users file_count=1' };
  const path = [queued, { ...queued, job: 'jobs status=done', file: 'files words=3' }];
  expect(judged(path, { ...queued, job: 'jobs status=failed' })?.brief?.standing).toEqual(['users file_count=1']);
  expect(judged(path, queued)?.brief?.standing).toBeUndefined();
});

describe('work that has failed', () => {
  const held = { job: 'jobs status=queued', hold: 'holds status=open', free: 'accounts changed available=-250' };
  const path = [held, { ...held, job: 'jobs status=done', hold: 'holds status=charged' }];
  const job = 'jobs status=failed';

  it.each([
    ['a hold that is still open', { ...held, job }, 'review', 'holds'],
    ['a number that has not moved back', { ...held, job, hold: 'holds status=released' }, 'orphaned', 'accounts'],
  ])('has kept %s', (_, state, kind, table) =>
    expect(judged(path, state)).toMatchObject({ kind, fix: 'compensation', harmed: { table, stays: true } }),
  );

  it('has kept nothing if all is given back', () =>
    expect(judged(path, { job, hold: 'holds status=released' })?.harmed?.stays).toBeUndefined());
});
