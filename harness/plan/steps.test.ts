import { expect, it } from 'vitest';
import type { SeenSeam } from './seams.ts';
import { kindOfStep, stepsIn, stepsWith } from './steps.ts';

const seam = (link: string, name: string, receivedAt = 0, endedAt = receivedAt, more = {}) => {
  const [from, to] = link.split('>');
  return {
    from,
    to,
    name,
    request: name,
    record: { receivedAt, endedAt, status: 200 },
    ...more,
  } as unknown as SeenSeam;
};
const own = { sites: [{ file: 'orders.js', line: 3 }] };
const ofLibrary = { sites: [{ file: 'node_modules/orm/save.js', line: 3, isLibrary: true }] };
const kindOf = (step: string, more: object, times = 1) =>
  kindOfStep([
    seam('client>api', step),
    ...Array.from({ length: times }, () => seam('api>db', 'UPDATE orders', 0, 0, more)),
  ]);

it.each([
  ['POST /products/lamp/buy', 'POST /products/mug/buy', own, true],
  ['GET /products/lamp', 'GET /products/mug', own, true],
  ['POST /orders/:id/cancel', 'POST /orders/:id/ship', own, false],
  ['POST /cancel', 'POST /ship', own, false],
  ['POST /api/teams/leave', 'POST /api/groups/leave', ofLibrary, false],
  ['POST /api/teams/leave', 'POST /api/groups/leave', {}, false],
])('%s and %s with %j are one step: %s', (one, other, more, areAlike) => {
  expect(kindOf(one, more) === kindOf(other, more)).toBe(areAlike);
});

it('tells one item from several, but not two from three', () => {
  expect(new Set([1, 2, 3].map((times) => kindOf('POST /orders', own, times))).size).toBe(2);
});

const seams = [
  seam('client>api', 'POST /login', 0, 5),
  seam('api>db', 'INSERT sessions', 1),
  seam('client>api', 'POST /orders', 10, 20),
  seam('client>api', 'GET /banner', 11, 19),
  seam('api>payments', 'POST /charges', 12),
  seam('payments>db', 'INSERT charges', 13),
  seam('client>api', 'POST /logout', 30, 40),
  seam('worker>mail', 'DATA', 31),
];
const namesOf = (some: Iterable<SeenSeam>) => [...some].map(({ name }) => name).join(', ');

it('gives a step what its callees send meanwhile, and leaves a job to itself', () => {
  expect([...stepsIn(seams).values()].map(namesOf)).toEqual([
    'POST /login, INSERT sessions',
    'POST /orders, POST /charges, INSERT charges',
    'GET /banner',
    'POST /logout',
    'DATA',
  ]);
});

it('takes a job that comes during a later step for work of the changed one', () => {
  expect(namesOf(stepsWith(seams, ({ name }) => name === 'INSERT charges'))).toBe(
    'POST /orders, POST /charges, INSERT charges, DATA',
  );
});
