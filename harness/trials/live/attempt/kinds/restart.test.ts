import { expect, it } from 'vitest';
import { parseLine } from '../../../../../checkers/effects/index.ts';
import { hasPolledInVain, refusedReadIn } from './restart.ts';

const [post, poll] = ['POST /orders', 'GET /orders/:id'];
const stepsOf = (...names: string[]) => names.map((name) => ({ name, outcome: 'ok', attempts: 1 }) as const);
const ordered = [{ ...parseLine('orders state=paid'), key: '1', kind: 'rows' as const }];
const restartOf = (starting: string[], names: string[], digests = ['pending', 'pending']) => ({
  starting,
  faults: 1,
  steps: stepsOf(...names),
  answers: digests.map((responseDigest) => ({ to: 'api', responseDigest })),
});

it.each([
  ['it has polled while the killed node was starting', restartOf(['payment'], [post, poll, poll]), true],
  ['the node is back', restartOf([], [post, poll, poll]), false],
  ['it has only checked once', restartOf(['payment'], [post, poll]), false],
  ['it has stopped at a new answer', restartOf(['payment'], [post, poll, poll], ['pending', 'a wrong total']), false],
])('excuses a command only for the wait for a slow start: %s', (_, restart, isExcused) => {
  expect(hasPolledInVain(restart)).toBe(isExcused);
});

it.each([
  ['a further poll', ['api'], [post, poll], [post, poll, post], poll],
  ['the read that follows a write', ['api'], [post], [post, poll], poll],
  ['no write', ['api'], [post], [post, post], undefined],
  ['nothing if another node is starting', ['payment'], [post, poll], [post, poll], undefined],
])('makes up for a refused connection with %s', (_, starting, names, usual, name) => {
  expect(
    refusedReadIn(restartOf(starting, names), { steps: stepsOf(...usual), states: [[], ordered, ordered, ordered] })
      ?.name,
  ).toBe(name);
});

it('takes back no answer to a read that has effects, and adds nothing after two faults', () => {
  const [restart, steps] = [restartOf(['api'], [post, poll]), stepsOf(post, poll, post)];
  expect(refusedReadIn(restart, { steps, states: [[], [], ordered, ordered] })).toBeUndefined();
  expect(refusedReadIn({ ...restart, faults: 2 }, { steps, states: [[], ordered, ordered, ordered] })).toBeUndefined();
});
