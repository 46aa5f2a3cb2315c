import { expect, it } from 'vitest';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import type { Effect } from '../model/index.ts';
import { acceptanceOf } from '../policy/index.ts';
import { Oracle } from './assess.ts';
import { effectsOf, rulingsOf } from './test-support/order.ts';
import { sideWorkIn } from './unawaited.ts';

const rows = (...lines: string[]): Effect[] => lines.flatMap((line) => effectsOf({ line }));
const step = (name: string, status = 200): ToldStep => {
  const outcome = status >= 500 ? 'no answer' : status >= 400 ? 'refused' : 'ok';
  return { name, status, outcome, attempts: 1 };
};

/** The step makes an order and then `second`, and has failed in between. Its second try adds `more`. */
function triedAgain(second: Effect[], status: number, more: Effect[] = [], unawaited: string[] = []) {
  const left = rows('users name=$id', 'orders');
  const baseline = { steps: [step('a')], states: [left.slice(0, 1), [...left, ...second]], path: [], unawaited };
  const secondTry = { at: 0, told: step('a', status), effects: [...left, ...more] };
  const oracle = new Oracle(new Map([['j', baseline]]), rulingsOf(''));
  return oracle.assess({ journey: 'j', steps: [step('a', 500)], effects: left, secondTry }).finding;
}

it('describes what is left after a second try', () => {
  const finding = triedAgain(rows('lines'), 200, rows('orders', 'lines'));
  expect(finding).toMatchObject({ kind: 'review', without: [], with: ['orders'] });
});

it.each([
  [['lines', 'audit_log'], []],
  [['lines'], ['audit_log']],
])('after a second try that adds %j, it asks about %j', (more, asked) => {
  const effects = rows('orders');
  const baseline = { steps: [step('a')], states: [[], rows('orders', 'lines', 'audit_log')], path: [] };
  const secondTry = { at: 0, told: step('a'), effects: rows('orders', ...more) };
  const oracle = new Oracle(new Map([['j', baseline]]), rulingsOf(''));
  expect(oracle.assess({ journey: 'j', steps: [step('a', 500)], effects, secondTry })).toMatchObject({
    finding: undefined,
    suspects: asked,
  });
});

it('locks a customer out by a missing mail only if the journey uses it', () => {
  const mail: Effect = { table: 'smtp/mails', kind: 'mail', is: 'added', cells: new Map() };
  expect(triedAgain([mail], 400)?.kind).toBe('half done');
  expect(triedAgain([{ ...mail, isUsed: true }], 400)?.kind).toBe('locked out');
});

it.each([
  ['presence user=$id', 200, ['presence'], 'half done'],
  ['presence user=$id', 200, [], 'locked out'],
  ['presence user=$id', 409, ['presence'], 'locked out'],
  ['tickets order_id=* user=$id', 200, ['tickets'], 'locked out'],
  ['tickets for=$order', 200, ['tickets'], 'locked out'],
])('without %s after %i, where %j come after the answer, it is %s', (line, status, unawaited, kind) => {
  expect(triedAgain(rows(line), status, [], unawaited)?.kind).toBe(kind);
});

it.each([
  ['presence user=$id', 2, 'review'],
  ['presence user=$id', 1, 'lost'],
  ['presence order_id=* user=$id', 2, 'lost'],
])('without %s, which comes after the answer, a success at try %i is %s', (line, attempts, kind) => {
  const effects = rows('users name=$id', 'orders');
  const states = [effects.slice(0, 1), [...effects, ...rows(line)]];
  const baseline = { steps: [step('a')], states, path: [], unawaited: ['presence'] };
  const oracle = new Oracle(new Map([['j', baseline]]), rulingsOf(''));
  expect(oracle.assess({ journey: 'j', steps: [{ ...step('a'), attempts }], effects }).finding?.kind).toBe(kind);
});

it.each([
  ['replaces an older one', ['DELETE presence'], ['orders'], 'review'],
  ['is only added', [], ['orders'], 'lost'],
  ['is all that its step makes', ['DELETE presence'], [], 'lost'],
])('without a row that comes after the answer and %s, and without its cursor', (_, before, others, kind) => {
  const late = { from: 'api', to: 'db', during: 'after api has answered a', transaction: 1 };
  const seams = [
    { from: 'client', to: 'api', request: 'a' },
    ...[...before, 'INSERT presence', 'COMMIT(INSERT presence)'].map((request) => ({ ...late, request })),
  ];
  const effects = rows('users name=$id', ...others);
  const states = [effects.slice(0, 1), [...effects, ...rows('presence user=$id', 'streams changed n=+1')]];
  const steps = [step('a')];
  const oracle = new Oracle(new Map([['j', { steps, states, path: [], ...sideWorkIn(seams) }]]), rulingsOf(''));
  expect(oracle.assess({ journey: 'j', steps, effects, followers: ['streams.n'] }).finding?.kind).toBe(kind);
  expect(oracle.assess({ journey: 'j', steps, effects }).finding?.kind).toBe('lost');
  const withCursor = [...effects, ...rows('streams changed n=+1')];
  expect(oracle.assess({ journey: 'j', steps, effects: withCursor, followers: ['streams.n'] }).finding?.kind).toBe(
    'lost',
  );
});

it('accepts no doubled number with the entry for a race that was only to review', () => {
  const reused = { journey: 'j', told: 'success', kind: 'review', with: [], without: [], isOfRace: true } as const;
  const { rulingOn } = rulingsOf(acceptanceOf(reused));
  expect(rulingOn(reused)?.is).toBe('accepted');
  expect(rulingOn({ ...reused, kind: 'doubled' })).toBeUndefined();
});

it('blames no step for what a later one has written', () => {
  const states = [[], rows('riders', 'towns'), rows('riders', 'towns', 'bikes')];
  const oracle = new Oracle(new Map([['j', { steps: [step('a'), step('b')], states, path: [] }]]), rulingsOf(''));
  const after = (...lines: string[]) =>
    oracle.assess({ journey: 'j', steps: [step('a', 500), step('b')], effects: rows(...lines) }).finding;
  expect(after('bikes')?.summary).toBe('b succeeds although a has failed without any effect');
  expect(after('riders', 'bikes')).toMatchObject({ kind: 'half done', harmed: { table: 'towns', left: 'riders' } });
});

it('names what the failed step has left out, and not what later steps lack for that reason', () => {
  const mail: Effect = { table: 'smtp/mails', kind: 'mail', is: 'added', cells: new Map() };
  const states = [
    [],
    [...rows('users'), mail],
    [...rows('users', 'profiles'), mail],
    [...rows('users', 'profiles', 'bikes'), mail],
  ];
  const baseline = { steps: [step('a'), step('b'), step('c')], states, path: [] };
  const oracle = new Oracle(new Map([['j', baseline]]), rulingsOf(''));
  const steps = [step('a', 500), step('b', 422), step('c')];
  const { finding } = oracle.assess({ journey: 'j', steps, effects: rows('users', 'bikes') });
  expect(finding?.harmed?.table).toBe('smtp/mails');
});
