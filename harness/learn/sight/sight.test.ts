import { describe, expect, it } from 'vitest';
import type { Change } from '../../../checkers/effects/model/change.ts';
import { Oracle } from '../../../checkers/effects/oracle/assess.ts';
import type { SeenSeam } from '../../plan/seams.ts';
import { readRulings } from '../../rulings/index.ts';
import { Masks } from '../effects/masks.ts';
import { invalidationsIn, keysThatStay } from './invalidations.ts';
import { type Trace, testSight } from './sight.ts';

const steps = [{ name: 'POST /orders', outcome: 'ok', attempts: 1 }] as const;
const change = (table: string, more: Partial<Change> = {}): Change => ({
  table,
  key: '1',
  kind: 'rows',
  is: 'added',
  cells: new Map(),
  ...more,
});
const order = change('orders');
const masks = new Masks(() => false);
const baselineOf = (final: Change[]) => ({ steps, states: [[], masks.effectsOf(final)], path: [] });
const looksOf = (states: Change[][]) => states.map((changes) => ({ changes, step: 0 }));
const statement = (name: string) =>
  ({ from: 'api', to: 'db', name, request: name, record: { effect: 'applied', protocol: 'postgres' } }) as SeenSeam;

function askedAbout(states: Change[][], more: Partial<Trace> = {}, isIgnored = (_name: string) => false): string[] {
  const stores = { roles: ['db'], tables: ['orders', 'stock', 'tokens'], idle: ['stock.left'] };
  const baseline = baselineOf(states.at(-1) ?? []);
  const trace = {
    journey: 'order',
    baseline,
    looks: looksOf(states),
    seams: [],
    others: [states.flat()],
    stores,
    invalidations: [],
  };
  return testSight({ ...trace, ...more }, masks, { ...readRulings(''), isIgnored }).questions.map(({ name }) => name);
}

describe('the sight test', () => {
  it('asks nothing about a row that its own step removes again', () =>
    expect(askedAbout([[order, change('outbox')], [order]])).toEqual([]));

  it('asks about a token that replaces another, unless that is ignored', () => {
    const states = ['a', 'b'].map((id) => [
      change('users', { cells: new Map([['token', '*']]), freshIds: new Map([['token', id]]) }),
    ]);
    expect(askedAbout(states)).toEqual(['users.token']);
    expect(askedAbout(states, {}, (name) => name === 'users.token')).toEqual([]);
  });

  it.each([
    ['django_session', []],
    ['carts', ['carts.session_data']],
  ])('of the encoded session in %s asks %j', (table, asked) => {
    const states = ['a b', 'c d'].map((data) => [change(table, { cells: new Map([['session_data', data]]) })]);
    expect(askedAbout(states)).toEqual(asked);
  });

  it.each([
    ['is used to log in', 'new', ['password_3', 'new'], []],
    ['is not used', 'new', ['password_3', 'other'], ['logins.password']],
    ['comes again in another field', 'new', ['note', 'new'], ['logins.password']],
    ['equals the old one', 'old', ['password_3', 'old'], ['logins.password']],
  ] as const)('knows whether it sees a new password that %s', (_, password, last, asked) => {
    const fields = [['password', 'old'], ['password_2', password], last] as const;
    const looks = ['x', 'y', 'y'].map((salt, step) => {
      const by = { journey: 'order', sent: new Map(fields.slice(0, step + 1)) };
      return { step, changes: [change('logins', { cells: new Map([['password', `$2a$08$${salt.repeat(53)}`]]), by })] };
    });
    const baseline = {
      steps: ['POST /users', 'POST /reset', 'POST /login'].map((name) => ({ ...steps[0], name, status: 200 })),
      states: [[], ...looks.map(({ changes }) => masks.effectsOf(changes))],
      path: [],
    };
    expect(askedAbout([], { looks, baseline })).toEqual(asked);
  });

  it('asks about a statement whose change is not read, and not about one that changes nothing', () => {
    const seams = ['INSERT public.Orders', 'UPDATE tokens', 'UPDATE stock', 'INSERT hidden'].map(statement);
    expect(askedAbout([[order]], { seams })).toEqual(['stock.left', 'hidden']);
  });

  it('asks about a masked sum in a new row, if a second write would add to it', () => {
    const runs = ['17', '4', '95'].map((value) => [change('points', { cells: new Map([['value', value]]) })]);
    masks.learn(runs);
    expect(askedAbout(runs.slice(-1), { seams: [statement('INCRBY points')] })).toEqual(['points.value']);
    expect(askedAbout(runs.slice(-1), { seams: [statement('SET points')] })).toEqual([]);
  });

  it('asks about a file that every customer changes, unless it is a log', () => {
    const files = ['db/shop.json', 'access.log'].map((path) =>
      change('api/data', { kind: 'file', is: 'changed', key: `api-1/${path}` }),
    );
    expect(askedAbout([[order, ...files]])).toEqual(['api/data/db/shop.json']);
  });
});

it.each([
  [1, ['nats/orders']],
  [2, undefined],
  [3, undefined],
])('a topic that gets %i of 2 messages lacks %s', (count, without) => {
  const topic = (messages: number) => [order, change('nats/orders', { kind: 'topic', messages })];
  const oracle = new Oracle(new Map([['order', baselineOf(topic(2))]]), readRulings(''));
  expect(oracle.assess({ journey: 'order', steps, effects: masks.effectsOf(topic(count)) }).finding?.without).toEqual(
    without,
  );
});

it('a shared key that every run removes must be gone once the work is done', () => {
  const key = change('redis/tea', { kind: 'cache', key: '0 tea' });
  const run = { looks: looksOf([[key], [order]]), seams: [] };
  const empty = { tables: [], unread: [] };
  const filled = { tables: [{ name: key.table, kind: key.kind, rows: new Map([[key.key, {}]]) }], unread: [] };
  const learned = { ...baselineOf([order]), invalidations: invalidationsIn([run, run], steps, empty) };
  const unanswered = (changes: Change[]) => ({
    steps: [{ ...steps[0], outcome: 'no answer' as const }],
    changes,
    effects: masks.effectsOf(changes),
  });
  expect(keysThatStay(learned, unanswered([order]), filled)).toMatchObject([{ table: 'redis/tea' }]);
  expect(keysThatStay(learned, unanswered([order]), empty)).toEqual([]);
  expect(keysThatStay(learned, unanswered([]), filled)).toEqual([]);
});
