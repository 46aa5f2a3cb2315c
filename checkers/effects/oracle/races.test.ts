import { describe, expect, it } from 'vitest';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { readRulings } from '../../../harness/rulings/index.ts';
import type { Effect } from '../model/effect.ts';
import { parseLine } from '../model/lines.ts';
import { Oracle } from './index.ts';
import { judge } from './judge.ts';
import { type Answers, differencesFrom, nearestOrders, type Order } from './serial-orders.ts';

const rows = (...texts: string[]): Effect[] => texts.map((text) => ({ ...parseLine(text), kind: 'rows' }));
const step = (name: string, status: number, said?: string): ToldStep => ({
  name,
  status,
  attempts: 1,
  outcome: status < 400 ? 'ok' : status < 500 ? 'refused' : 'no answer',
  ...(said && { said }),
});
const post = (status: number, said?: string) => [step('POST /book', status, said)];

/** Each actor adds its row, whatever the other does. */
const both = (first: ToldStep[], second = first): Order[] => [
  { told: [first, second], effects: rows('notes by=ann', 'notes by=bob') },
  { told: [second, first], effects: rows('notes by=ann', 'notes by=bob') },
  { told: [first, null], effects: rows('notes by=ann') },
  { told: [null, first], effects: rows('notes by=bob') },
  { told: [null, null], effects: [] },
];
function kindOf(
  orders: Order[],
  told: Answers,
  effects: Effect[],
  { isRepeat = false, mayRetry = false, overruled = '' } = {},
) {
  const race = { actors: ['ann', 'bob'], isRepeat, told, orders } as const;
  const near = nearestOrders(effects, race);
  const facts = { ...differencesFrom(near.nearest, effects, race), effects, isRetrying: mayRetry };
  return judge({ ...facts, race: { ...race, ...near } }, (id) => id === overruled)?.kind ?? 'expected';
}

describe('the ending of a race', () => {
  it.each([
    [201, undefined, 'lost'],
    [409, undefined, 'expected'],
    [500, undefined, 'expected'],
    [200, 'status=busy', 'review'],
  ])('without the row of one who was told %i %s is %s', (status, said, kind) => {
    expect(kindOf(both(post(201)), [post(201), post(status, said)], rows('notes by=ann'))).toBe(kind);
  });

  it('is not lost while a retry waits, or if two equal requests were merged', () => {
    const ending = [both(post(201)), [post(201), post(201)], rows('notes by=ann')] as Parameters<typeof kindOf>;
    expect(kindOf(ending[0], ending[1], ending[2], { mayRetry: true })).toBe('review');
    expect(kindOf(ending[0], ending[1], ending[2], { isRepeat: true })).toBe('review');
    expect(kindOf(ending[0], ending[1], ending[2], { isRepeat: true, overruled: 'merged-requests' })).toBe('lost');
  });

  it.each([
    ['the old row that only the reader leaves', 'stale', []],
    ['a count that the writer leaves too', 'review', ['keys value=old']],
  ])('with %s in a cache is %s', (_, kind, ofWriter) => {
    const keys = (...texts: string[]): Effect[] => rows(...texts).map((one) => ({ ...one, kind: 'cache' }));
    const [put, get, row] = [post(200), [step('GET /book', 200)], rows('books state=new')];
    const orders: Order[] = [
      { told: [put, get], effects: [...row, ...keys('keys value=new')] },
      { told: [put, null], effects: [...row, ...keys(...ofWriter)] },
      { told: [null, get], effects: keys('keys value=old') },
    ];
    expect(kindOf(orders, [put, get], [...row, ...keys('keys value=old')])).toBe(kind);
  });

  it('must have the row of one who was refused no more', () => {
    expect(kindOf(both(post(201)), [post(201), post(409)], rows('notes by=ann', 'notes by=bob'))).toBe('review');
  });

  it('keeps what an actor was promised before it failed', () => {
    const steps = (status: number) => [...post(201), step('POST /pay', status)];
    expect(kindOf(both(steps(200)), [steps(200), steps(500)], rows('notes by=ann'))).toBe('review');
    const ending = [both(steps(200)), [steps(200), steps(200)], rows('notes by=ann')] as const;
    expect(kindOf(ending[0], [...ending[1]], ending[2])).toBe('review');
    expect(kindOf(ending[0], [...ending[1]], ending[2], { overruled: 'several-steps' })).toBe('lost');
  });

  it('has no loser by what an actor has read', () => {
    const steps = (said: string) => [step('GET /board', 200, said), ...post(201), ...post(201)];
    const [empty, open] = [steps('status=empty'), steps('status=open')];
    expect(kindOf(both(empty, open), [empty, empty], rows('notes by=ann', 'notes by=bob pinned=true'))).toBe('review');
  });
});

describe('a race that leaves the state of an order', () => {
  const oracle = new Oracle(new Map(), readRulings('no-such-file.yaml'));

  it.each([
    ['POST /unlock', 401, 'links owner=ann', 'review'],
    ['POST /unlock', 400, 'reset_tokens used=false', 'review'],
    ['POST /unlock', 404, 'users password=* reset_token=*', 'review'],
    ['POST /unlock', 409, 'users password=* plan=free', undefined],
    ['POST /logout', 401, 'tokens owner=ann', undefined],
    ['DELETE /session', 401, 'tokens owner=ann', undefined],
  ])('with two successes of %s, which in series gets %i once %s is gone, is %s', (name, status, spent, kind) => {
    const [ok, refused, effects] = [[step(name, 204)], [step(name, status)], rows('users password=*')];
    const orders: Order[] = [
      { told: [ok, refused], effects },
      { told: [ok, null], effects },
      { told: [null, ok], effects },
      { told: [null, null], effects: rows(spent) },
    ];
    const kindAfter = (told: Answers): string | undefined =>
      oracle.assess({ journey: 'j', steps: [], effects, race: { actors: ['a', 'b'], isRepeat: true, told, orders } })
        .finding?.kind;
    expect([kindAfter([ok, ok]), kindAfter([ok, refused])]).toEqual([kind, undefined]);
  });

  it.each([
    [409, ['notes by=ann'], undefined],
    [500, ['notes by=ann'], 'review'],
    [201, ['notes by=ann', 'notes by=bob'], 'doubled'],
  ])('with one slot for two, of whom the second is told %i, and with %j, is %s', (status, lines, kind) => {
    const race = {
      actors: ['ann', 'bob'],
      isRepeat: false,
      told: [post(201), post(status)],
      orders: both(post(201)),
    } as const;
    const seen = { journey: 'j', steps: [], effects: rows(...lines), race, sameNumbers: ['bookings.slot'] };
    expect(oracle.assess(seen).finding?.kind).toBe(kind);
  });
});
