import { describe, expect, it } from 'vitest';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { namesQuery } from '../policy/names.ts';
import { suspectsIn } from '../roles/index.ts';
import type { Observation } from './finding.ts';
import {
  assess,
  done,
  effectsOf,
  paid,
  placed,
  refusal,
  rulingsOf,
  running,
  type State,
  success,
} from './test-support/order.ts';

it('a job that another customer has passed excuses nothing', () => {
  const state = { ...running, message: 'broker/unacknowledged', job: done.job };
  expect(assess(success, state, { isJobStuck: true }).finding?.kind).toBe('lost');
});

describe('an excuse', () => {
  const asked = { ...placed, call: 'pay.example/tax/estimates' };
  it.each<[string, string, ToldStep[], State, Partial<Observation>?]>([
    ['compensation', 'lost', success, { ...done, mail: undefined, refund: 'pay.example/refunds' }],
    ['waiting-message', 'lost', success, { ...running, message: 'broker/unacknowledged', job: done.job }],
    ['pending-retry', 'lost', success, { ...paid, job: 'jobs attempts=1 status=queued' }],
    ['other-body', 'lost', success.map((step) => ({ ...step, said: 'ok=false' })), running],
    ['number-is-code', 'doubled', success, { ...done, order: 'orders code=20 state=paid' }],
    ['only-a-stamp', 'lost', success, { ...done, seen: undefined }],
    ['names-nothing', 'doubled', success, done, { sameNumbers: ['hooks.payload.open_issues_count'] }],
    ['volatile-store', 'lost', success, running, { forgetful: 'redis' }],
    ['not-aged', 'lost', success, running, { unaged: ['jobs'] }],
    ['route-only-asks', 'refused but done', refusal, asked, { failedCalls: [asked.call] }],
  ])('%s is named, and without it the ending is %s', (id, kind, steps, state, rest) => {
    const { finding } = assess(steps, state, rest);
    expect(finding).toMatchObject({
      kind: 'review',
      excuses: expect.arrayContaining([expect.objectContaining({ id, kind })]),
    });
    const overruled = finding?.excuses?.map((one) => `${one.id}: x`).join();
    const { kind: found, excuses: left } = assess(steps, state, rest, `overrule: { ${overruled} }`).finding ?? {};
    expect([found, left]).toEqual([kind, undefined]);
  });

  it.each([
    ['/tax/estimates', true],
    ['/v1/payment_intents', true],
    ['/customers/:id/fraudCheck', true],
    ['/taxi/charges', false],
    ['/corporate/charges', false],
    ['/checkout', false],
    ['/payment_intents/:id/capture', false],
  ])('takes %s for a query: %s', (route, isQuery) => expect(namesQuery(`tax.example${route}`)).toBe(isQuery));

  it('work-item leaves a job unfinished, and without it that is lost', () => {
    const kindOf = (file: string) => assess(success, { ...done, job: running.job }, { polled: ['jobs'] }, file).finding;
    expect(kindOf('')).toMatchObject({ kind: 'unfinished', excuses: [{ id: 'work-item' }] });
    expect(kindOf('overrule: { work-item: x }')?.kind).toBe('lost');
  });

  it('is none for a failed check, not even that a service has died', () => {
    const rest = { failedCheck: 'no invoice', died: ['worker'] };
    expect(assess(success, { ...done, refund: 'pay.example/refunds' }, rest).finding?.kind).toBe('check');
  });

  it('never makes an ending allowed, also if no later rule names it', () => {
    const { finding } = assess(success, done, { unanswered: 'POST /orders', forgetful: 'redis' });
    expect(finding?.kind).toBe('review');
  });

  it('that does not exist is refused in the accept file', () =>
    expect(() => assess(success, done, {}, 'overrule: { rout: x }')).toThrow(
      'overrules rout, which is not a known excuse',
    ));
});

it.each([
  ['accept: [{ with: [s3.example/packages/:id method=PUT], because: x }]', true],
  ['ignore: { s3.example/packages/tmp: x }', true],
  ['accept: [{ with: [s3.example/packages key=a/b.zip size=3], because: x }]', false],
  ['ignore: { s3.example/packages.size: x, pay.example/a/b: x }', false],
])('%s speaks of the requests of S3 as calls: %s', (text, asCalls) => {
  expect(rulingsOf(text).namesCallsOf('s3.example')).toBe(asCalls);
});

describe('suspected bookkeeping', () => {
  const noisy = { ...done, again: done.log, job: 'jobs attempts=2 last_error=* status=done' };

  it('is a question, and no ending', () =>
    expect(assess(success, noisy)).toMatchObject({
      finding: undefined,
      suspects: expect.arrayContaining(['audit_log', 'jobs.attempts']),
    }));

  it('is a question also in a row that differs anyway', () =>
    expect(assess(success, { ...done, job: 'jobs attempts=2 status=odd' }).suspects).toEqual(['jobs.attempts']));

  it('excuses no difference elsewhere', () =>
    expect(assess(success, { ...noisy, mail: undefined }).finding?.kind).toBe('lost'));

  it('is compared if an entry speaks of it, so an entry that lists all differences still matches', () => {
    const state = { ...done, again: done.log };
    const entry = '- { with: [audit_log action=charge], because: x }';
    expect(assess(success, state, {}, `reject:\n${entry}`).finding?.ruling?.is).toBe('rejected');
    expect(assess(success, state, {}, `accept:\n${entry}`)).toMatchObject({
      finding: { ruling: { is: 'accepted' } },
      suspects: [],
    });
  });

  it.each([
    ['payment_attempts', ['payment_attempts']],
    ['historyEntry', ['historyEntry']],
    ['redis/order:id value=7', ['redis/order:id']],
    ['orders lockVersion=2 locked_amount=5 request_key=a', ['orders.lockVersion']],
    ['catalog', []],
    ['refund_requests', []],
    ['logs.example/audit', []],
  ])('of %s is %j', (text, names) => expect(suspectsIn(effectsOf({ text }))).toEqual(names));

  it.each([
    ['points=-25', 'next_discount=+25', []],
    ['points=-25', 'next_discount=+30', ['b.next_discount']],
    ['points=-1', 'next_run=+1', ['b.next_run']],
    ['stock=-2', 'version=+2', ['b.version']],
  ])('beside %s, of %s is %j', (one, other, names) =>
    expect(suspectsIn(effectsOf({ one: `a changed ${one}`, other: `b changed ${other}` }))).toEqual(names),
  );
});
