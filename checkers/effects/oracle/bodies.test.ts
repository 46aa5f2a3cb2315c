/** What the oracle makes of all that a command sends and gets beside its statuses. */
import { describe, expect, it } from 'vitest';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { Oracle } from './assess.ts';
import { steadySteps } from './bodies.ts';
import type { Observation } from './finding.ts';
import { effectsOf, rulingsOf, type State } from './test-support/order.ts';

const answer = (...fields: string[]): ToldStep[] => [
  { name: 'POST /pay', outcome: 'ok', status: 200, attempts: 1, gist: { fields } },
];
const usual = answer('state=paid', 'id=*', 'name=#c');
const once = { charge: 'charges cents=5' };
const twice = { ...once, again: once.charge };

function findingOf(steps: ToldStep[], state: State, rest: Partial<Observation> = {}, acceptFile = '') {
  const learned = steadySteps(['#a', '#b'].map((name) => answer('state=paid', 'id=*', `name=${name}`)));
  const baseline = { steps: learned, states: [{}, once].map(effectsOf), path: [] };
  const oracle = new Oracle(new Map([['pay', baseline]]), rulingsOf(acceptFile));
  return oracle.assess({ journey: 'pay', steps, effects: effectsOf(state), ...rest }).finding;
}
const kindsOf = (steps: ToldStep[], rest: Partial<Observation> = {}) =>
  [{}, once, twice].map((state) => findingOf(steps, state, rest)?.kind);

describe('a response with the usual status', () => {
  it.each([
    ['differs only in masked values', usual, ['lost', undefined, 'doubled']],
    ['lacks its id', answer('state=paid'), ['lost', undefined, 'doubled']],
    ['reports a failure', answer('success=false'), ['review', 'review', 'doubled']],
    ['says something else', answer('state=abgelehnt', 'id=*'), ['review', 'review', 'doubled']],
    ['says more', answer('state=paid', 'id=*', 'replayed=true'), ['review', undefined, 'doubled']],
    ['asks for patience', answer('state=pending', 'id=*'), ['review', undefined, 'doubled']],
  ])('that %s is judged with no, one and two charges', (_, steps, kinds) => expect(kindsOf(steps)).toEqual(kinds));

  it('may be accepted as a true refusal, which accepts none that has charged', () => {
    const entry = 'accept: [{ told: another answer, because: nothing has happened }]';
    const rulings = [{}, once].map((state) => findingOf(answer('success=false'), state, {}, entry)?.ruling?.is);
    expect(rulings).toEqual(['accepted', undefined]);
  });

  it('is another answer if it reports a failure, but an entry about its status still holds', () => {
    const entry = 'accept: [{ told: success, without: [charges], because: the body says so }]';
    expect(findingOf(answer('error=no'), {})?.told).toBe('another answer');
    expect(findingOf(answer('error=no'), {}, {}, entry)?.ruling?.is).toBe('accepted');
  });
});

it('reviews a test that fails after its usual statuses, and excuses nothing for that', () => {
  const failed = { failedTest: '24 is not 12' };
  expect(kindsOf(usual, failed)).toEqual(['lost', 'review', 'doubled']);
  expect(findingOf(usual, once, failed)?.summary).toContain('the test failed: 24 is not 12');
});

it('applies an entry for a suite to each of its tests', () => {
  const entry = 'accept: [{ journey: shop, with: [charges], because: x }]';
  const rulings = ['shop', 'blog'].map((suite) => findingOf(usual, twice, { suite }, entry)?.ruling?.is);
  expect(rulings).toEqual(['accepted', undefined]);
});

it.each([
  ['another id', 'payments', 'shipments', { ids: ['b'] }, undefined],
  ['the same id', 'carts', 'shipments', { ids: ['a'] }, 'review'],
  ['the same session', 'carts', 'shipments', { logins: ['session'] }, 'review'],
  ['the same API key', 'carts', 'shipments', { logins: ['key'] }, undefined],
  ['the same id, which only moves a total', 'carts', 'revenue changed value=+12', { ids: ['a'] }, undefined],
  ['the same id, which moves a total unpaid', 'payments', 'stock changed left=-1', { ids: ['a'] }, 'review'],
])('judges a script that goes on after a failure with %s', (_, first, second, gist, kind) => {
  const step = (name: string): ToldStep => ({ name, outcome: 'ok', attempts: 1, gist: { logins: ['key'] } });
  const states = [{}, { first }, { first, second }].map(effectsOf);
  const oracle = new Oracle(new Map([['all', { steps: [step('a'), step('b')], states, path: [] }]]), rulingsOf(''));
  const steps: ToldStep[] = [
    { ...step('a'), outcome: 'no answer', mayEndTest: true, gist: { ids: ['a'], logins: ['key', 'session'] } },
    { ...step('b'), gist },
  ];
  expect(oracle.assess({ journey: 'all', steps, effects: effectsOf({ second }) }).finding?.kind).toBe(kind);
});
