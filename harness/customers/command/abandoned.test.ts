import { expect, it } from 'vitest';
import { Abandoned, type Abandoner } from './abandoned.ts';
import { type Sent, stepsOf } from './steps.ts';
import { questionsOnSteps } from './unconfirmed.ts';

const timedOut: Sent = { name: 'POST /join', receivedAt: 0, outcome: 'caller-closed' };
const left: Sent = { ...timedOut, loadedAs: 'data' };
const answered = (status: number): Sent => ({ ...left, outcome: 'completed', status });

function stepsAfter(learned: Sent, sent: Sent, by: Abandoner = 'browser') {
  const abandoned = new Abandoned();
  abandoned.learn(stepsOf([learned]), [learned], by);
  return abandoned.mark(stepsOf([sent]), [sent]);
}

it.each([
  ['is abandoned as usual', left, left, 'ok', true],
  ['gets its answer this time', left, answered(200), 'ok', undefined],
  ['fails after its caller has left', left, { ...left, status: 500 }, 'no answer', true],
  ['is abandoned only in a trial', answered(200), left, 'no answer', undefined],
  ['may have met a cold server', timedOut, timedOut, 'no answer', undefined],
])('marks a request that %s', (_, learned, sent, outcome, isAbandoned) => {
  expect(stepsAfter(learned, sent).map((step) => [step.outcome, step.isAbandoned])).toEqual([[outcome, isAbandoned]]);
});

it.each([
  ['a 404 of a route that also succeeds', stepsOf([answered(204), answered(404)]), []],
  ['a 422', stepsOf([answered(422)]), []],
  ['only a 404', stepsOf([answered(404), answered(404)]), ['status-404-of-POST-join']],
  ['a 405 that it has not awaited', stepsAfter(left, { ...left, status: 405 }), ['status-405-of-POST-join']],
  ['a time-out', stepsAfter(timedOut, timedOut, 'any'), ['no-response-of-POST-join']],
])('asks what is in doubt if a script passes with %s', (_, steps, names) => {
  expect(questionsOnSteps('join', steps, false).map(({ name }) => name)).toEqual(names);
});
