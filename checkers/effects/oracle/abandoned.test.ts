import { expect, it } from 'vitest';
import type { ToldStep } from '../../../core/evidence/steps.ts';
import { Oracle } from './assess.ts';
import { effectsOf, rulingsOf } from './test-support/order.ts';

const answered: ToldStep = { name: 'POST /join', outcome: 'ok', attempts: 1 };
const left: ToldStep = { ...answered, isAbandoned: true };
const pay: ToldStep = { name: 'POST /pay', outcome: 'ok', status: 200, attempts: 1 };
const [member, charge] = ['members name=ann', 'charges cents=5'];
const baseline = { steps: [left, pay], states: [{}, { member }, { member, charge }].map(effectsOf), path: [] };

it.each([
  ['may have its effect', left, { member, charge }, 'success', undefined],
  ['may have no effect', left, { charge }, 'no answer', undefined],
  ['must not have it twice', left, { member, again: member, charge }, 'success', 'doubled'],
  ['excuses no loss of a later step', left, { member }, 'success', 'lost'],
  ['must have its effect if its answer has arrived', { ...answered, status: 201 }, { charge }, 'success', 'lost'],
])('a step that is usually abandoned %s', (_, step, state, told, kind) => {
  const oracle = new Oracle(new Map([['join', baseline]]), rulingsOf(''));
  const { compared, finding } = oracle.assess({ journey: 'join', steps: [step, pay], effects: effectsOf(state) });
  expect([compared.told, finding?.kind]).toEqual([told, kind]);
});
