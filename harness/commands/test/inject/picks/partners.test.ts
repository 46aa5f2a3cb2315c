import { expect, it } from 'vitest';
import type { PlannedFault } from '../../../../../nemesis/index.ts';
import type { PausePoint } from '../../../../../nemesis/takeover/index.ts';
import { goesWith, type Shown, withPossiblePartners } from './partners.ts';

const drawn = (nemesis: string): PlannedFault => ({ id: `random-pair-1-${nemesis}-1`, nemesis, atMs: 0, options: {} });
const [takeover, storm] = [drawn('pause-leader'), drawn('retry-storm')];
const trafficOf = (arrived: number, served: number): Shown['traffic'] => ({
  usual: () => ({ from: 0, to: 2 }),
  load: () => ({ customers: { arrived: [arrived], served: [served] }, links: [] }),
  roleOf: (node) => node,
});
const shown: Shown = {
  work: [
    { from: 'client', to: 'api' },
    { from: 'api', to: 'db' },
    { from: 'worker', to: 'db' },
  ],
  services: ['api', 'worker'],
  backgroundWork: { nodes: [], points: [{ job: { role: 'worker' } } as PausePoint] },
  traffic: trafficOf(5, 5),
  needsOf: ({ nemesis }) => (nemesis === storm.nemesis ? { steadyLoad: true } : { backgroundWork: true }),
  expand: (fault) => ({ ...fault, options: { to: 'db', how: 'fail', planned: 'errors of db' } }),
};

it('keeps possible faults, and stores the callee of a storm for a replay', () => {
  expect(withPossiblePartners([takeover, storm], shown, expect.unreachable)).toEqual([
    takeover,
    { ...storm, options: { to: 'db', how: 'fail' } },
  ]);
});

it.each<[string, PlannedFault, Partial<Shown>]>([
  ['no role with several nodes', takeover, { backgroundWork: undefined }],
  ['no request could fail', takeover, { work: [{ from: 'worker', to: 'db' }] }],
  ['no service has called', storm, { expand: (fault) => fault }],
  ['too few customers', storm, { traffic: trafficOf(3, 3) }],
  ['customers went unserved', storm, { traffic: trafficOf(5, 2) }],
])('replaces only drawn faults by pauses, and says why: %s', (reason, fault, change) => {
  const notes: string[] = [];
  const asked = { ...fault, id: `${fault.nemesis}-1` };
  expect(
    withPossiblePartners([fault, fault, asked], { ...shown, ...change }, (text) => notes.push(text)),
  ).toMatchObject([
    { nemesis: 'pause', options: { role: 'api' } },
    { nemesis: 'pause', options: { role: 'worker' } },
    asked,
  ]);
  expect(notes).toEqual([expect.stringContaining(reason)]);
});

it("spares a worker's requests beside a takeover, and the top of a chain beside a storm", () => {
  const callersBeside = (fault: PlannedFault): readonly string[] =>
    shown.work.filter((link) => goesWith(link, fault, shown)).map(({ from }) => from);
  expect([takeover, storm].map(callersBeside)).toEqual([
    ['client', 'api'],
    ['api', 'worker'],
  ]);
});
