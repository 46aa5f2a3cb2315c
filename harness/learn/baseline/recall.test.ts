import { expect, it } from 'vitest';
import { clients } from '../../../nemesis/index.ts';
import type { SeenSeam } from '../../plan/index.ts';
import { lackingIn } from './recall.ts';

const seamsOf = (names: readonly string[]): readonly SeenSeam[] =>
  names.map((name, at) => {
    const occurrence = names.slice(0, at + 1).filter((one) => one === name).length;
    const record = { effect: /^(?:GET|SELECT)/.test(name) ? 'none' : 'applied' };
    const [from, to] = name.includes('/') ? [clients, 'api'] : ['api', 'db'];
    return { from, to, name, request: `${name} #${occurrence}`, record } as SeenSeam;
  });

const poll = ['GET /orders/:id', 'SELECT orders'];
const usual = ['POST /orders', 'INSERT orders', ...poll];

it.each([
  ['further polls', [...poll, ...poll], []],
  ['a further read without a poll', ['SELECT orders'], ['SELECT orders #2']],
  [
    'a new read and a further write beside a poll',
    [...poll, 'SELECT prices', 'INSERT orders'],
    ['SELECT prices #1', 'INSERT orders #2'],
  ],
])('takes a run for another one only if it differs by more than its polls: %s', (_, more, lacking) => {
  expect(lackingIn(seamsOf(usual), seamsOf([...usual, ...more])).map(({ request }) => request)).toEqual(lacking);
});
