import { expect, it } from 'vitest';
import type { ToldStep } from '../../../../../core/evidence/steps.ts';
import { answersOf, type Heard } from './answers.ts';

const logIn: ToldStep = { name: 'POST /login', outcome: 'ok', status: 200, attempts: 1 };
const pay: ToldStep = { ...logIn, name: 'POST /pay', gist: { fields: ['success=true'] } };
const broken: ToldStep = { name: pay.name, outcome: 'no answer', status: 500, attempts: 1 };
const declined = { ...pay, gist: { fields: ['success=false'] } };

it.each<[string, string, Partial<Heard>]>([
  ['served', 'its own requests got their usual responses', { own: [logIn, pay], anonymous: [broken] }],
  ['served', 'all requests without an id did', { own: [logIn], anonymous: [pay, pay] }],
  ['failed', 'its command has ignored a 500', { own: [logIn, broken] }],
  ['failed', 'a 200 has reported a failure', { own: [logIn, declined] }],
  ['failed', 'its command has failed', { own: [logIn, pay], hasPassed: false }],
  ['failed', 'it has sent nothing', {}],
  ['unknown', 'a request without an id has failed', { own: [logIn], anonymous: [pay, broken] }],
  ['unknown', 'one has reported a failure', { own: [logIn], anonymous: [pay, declined] }],
  ['unknown', 'no request has made its last step', { anonymous: [logIn] }],
])('a customer counts as %s if %s', (outcome, _, heard) => {
  expect(answersOf({ own: [], anonymous: [], hasPassed: true, ...heard }, [logIn, pay], []).outcome).toBe(outcome);
});

const list: ToldStep = { ...logIn, name: 'GET /orders' };

it.each<[string, Partial<Heard>]>([
  ['is not in a list', { own: [pay], anonymous: [list, list] }],
  ['gets 404', { own: [pay, { ...list, outcome: 'refused', status: 404 }] }],
])('a customer was told of success, although its script fails because the order %s', (_, heard) => {
  const told = answersOf({ own: [], anonymous: [], hasPassed: false, ...heard }, [pay, list], [], 1);
  expect(told).toEqual({ outcome: 'failed', answers: [[pay, list]] });
});

it('promises no second order to a customer who was ended before it sent that', () => {
  const [post, poll] = ['POST /orders', 'GET /orders/:id'].map(
    (name) => ({ name, outcome: 'ok', attempts: 1 }) as const,
  ) as [ToldStep, ToldStep];
  const steps = [post, poll, post, poll];
  const lastOutcomes = (own: readonly ToldStep[], anonymous: readonly ToldStep[]) =>
    answersOf({ own, anonymous, hasPassed: false }, steps, [], 3).answers.map((one) => one.at(-1)?.outcome);
  expect(lastOutcomes([post], [poll])).toEqual(['no answer', 'no answer', 'no answer']);
  expect(lastOutcomes([post, post], [poll])).toEqual(['ok']);
  expect(lastOutcomes([], [post, poll])).toEqual(['ok']);
});
