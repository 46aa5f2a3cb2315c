import { expect, it } from 'vitest';
import { clients } from '../../nemesis/index.ts';
import { assign } from './assignment.ts';
import type { SeenSeam } from './seams.ts';

const step = (name: string, files: readonly string[], role = 'api') =>
  [
    { from: clients, to: role, name: `POST /${name}`, record: { receivedAt: 0, endedAt: 2 } },
    { from: role, to: 'db', name, files, record: { receivedAt: 1 } },
  ] as unknown as SeenSeam[];
const journeys = [step('tip', ['tips.js', 'web.js']), step('bid', ['bids.js', 'web.js']), step('pay', ['web.js'])];
const importers = new Map(
  Object.entries({
    'hash.js': ['keys.js'],
    'keys.js': ['hash.js', 'tips.js'],
    'tips.js': ['web.js'],
    'retry.js': ['web.js'],
    'lazy.js': ['plugin.js'],
  }),
);
const modules = ['/srv/tips.js', '/srv/bids.js', '/srv/web.js', '/srv/plugin.js'];

it.each([
  ['tips.js', ['tip', 'pay']],
  ['hash.js', ['tip', 'pay']],
  ['retry.js', ['tip', 'bid', 'pay']],
])('assigns %s to %j', (file, steps) => {
  const { reaches, unassigned } = assign({ files: [file], importers }, journeys);
  expect([
    journeys
      .flat()
      .filter(reaches)
      .map(({ name }) => name),
    unassigned,
  ]).toEqual([steps, []]);
});

it('passes over prose, tests and code that no service loads, and nothing else', () => {
  const open = ['plugin.ts', 'lazy.js', 'gone.js', 'migrations/2.js', 'requirements.txt', 'main.go'];
  const files = [...open, 'README.md', 'tips.test.js', 'report.js'];
  expect(assign({ files, importers, deleted: ['gone.js'] }, journeys, modules).unassigned).toEqual(open);
});

it('takes any script for loaded if a service is bundled or has no stacks', () => {
  const files = ['report.js'];
  expect(assign({ files }, journeys, ['/srv/bundle.js']).unassigned).toEqual(files);
  expect(assign({ files }, [...journeys, step('ship', [], 'other')], modules).unassigned).toEqual(files);
});
