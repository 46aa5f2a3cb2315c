import { describe, expect, it } from 'vitest';
import type { Question } from '../../../../core/evidence/exploration.ts';
import { Pauses } from './pauses.ts';
import type { Setting } from './setting.ts';

type Request = { readonly name: string } & Record<string, unknown>;

const pay: Request = { name: 'POST /pay', protocol: 'http1', to: 'bank' };
const leased = [{ name: 'UPDATE jobs', isPoll: true }, pay];
const locked = [
  { name: 'SELECT jobs', effect: 'none', transaction: '1', path: 'select * from jobs for update skip locked' },
  pay,
  { name: 'DELETE jobs', effect: 'pending', transaction: '1' },
  { name: 'COMMIT', transaction: '1' },
];
const unclaimed = [{ name: 'SELECT jobs', effect: 'none', isPoll: true }, pay];

function plan(
  job: readonly Request[],
  { config = {}, ignored = '', leads = false, foreign = false, other = 'api' } = {},
) {
  const seams = job.map((request, at) => {
    const usual = { from: 'worker', to: 'db', protocol: 'postgres', purpose: 'work', effect: 'applied', path: '' };
    const record = { ...usual, receivedAt: at, endedAt: at, ...request };
    return { ...record, request: record.name, occurrence: 1, record };
  });
  const system = {
    nodes: [
      { name: 'worker', role: 'worker' },
      { name: other, role: other },
    ],
    state: { stores: ['db'], foreign: new Map(foreign ? [['db', 'it is older']] : []) },
    plane: { sessionLocksOf: () => [] },
    settler: { activity: { background: { writesWhenIdle: () => leads } } },
  };
  const asked = new Set<string>();
  const seen = { instance: { system, nodesOf: () => 1 }, journeys: [{ name: 'order', seams }] };
  const context = {
    ...seen,
    rulings: { isIgnored: (name: string) => name === ignored },
    recorder: { ask: ([one]: readonly Question[]) => asked.add(one?.name ?? '') },
  };
  const setting = { ...seen, context, run: { config: { isAll: true, ...config }, target: { project: {} } } };
  const fault = { id: 'pause-leader-1', nemesis: 'pause-leader', atMs: 0, options: {} };
  const pauses = new Pauses();
  return { pauses, asked, entries: pauses.stepsOf(fault, setting as unknown as Setting) };
}

/** What becomes of the pauses of a worker with one node, and the names of the questions. */
function planned(...given: Parameters<typeof plan>) {
  const { entries, asked } = plan(...given);
  return [...new Set(entries.map((one) => ('state' in one ? one.state : `second ${one.trial?.secondNode}`))), ...asked];
}

describe('the pauses of a worker with one node', () => {
  it('get a second node if it claims its jobs, or may lead', () => {
    expect(planned(leased)).toEqual(['second worker']);
    expect(planned(unclaimed, { leads: true })).toEqual(['second worker']);
  });

  it("don't apply if it claims nothing, if a row lock holds its job, or if the user wants one node", () => {
    expect(planned(unclaimed)).toEqual(['does not apply']);
    expect(planned(locked, { config: { attach: 'shop' } })).toEqual(['does not apply']);
    expect(planned(leased, { config: { scale: { worker: 1 } } })).toEqual(['does not apply']);
  });

  it.each([{ foreign: true }, { other: 'worker-2' }])('are a question with %j', (setting) =>
    expect(planned(leased, setting)).toEqual(['left out', 'a second worker']),
  );

  it('are a question under --attach, until the accept file settles it or a flag leaves them out', () => {
    const config = { attach: 'shop' };
    expect(planned(leased, { config })).toEqual(['left out', 'a second worker']);
    expect(planned(leased, { config, ignored: 'a second worker' })).toEqual(['does not apply']);
    expect(planned(leased, { config: { ...config, skip: ['pause-leader'] } })).toEqual(['left out']);
  });
});

it('waits for the lease of a locked row to run out, although ageing has shortened the takeovers before, and only once', () => {
  const inTransaction = { effect: 'pending', transaction: '1' };
  const job = [
    leased[0],
    { name: 'INSERT rewards', ...inTransaction },
    { name: 'COMMIT', transaction: '1' },
  ] as Request[];
  const { pauses, entries } = plan(job);
  const leases = { options: { instance: { system: { settler: { horizonMs: 25_000 } } } }, reaperPeriodMs: () => 5000 };
  const pauseAt = (request: string) =>
    pauses.of(entries.find(({ name }) => name?.endsWith(request))?.name ?? '', leases as never);
  const made = (facts: object) => pauseAt('INSERT rewards')?.onMade({ pausedAt: 0, ...facts } as never);
  made({ hadClaim: true, successor: { at: 5e9, how: 'took over' }, lease: { heldBy: 'store', endedBy: 'ageing' } });
  const first = pauseAt('COMMIT')?.unseenLeaseMs;
  made({ lease: { heldBy: 'unknown' } });
  expect([first, pauseAt('COMMIT')?.unseenLeaseMs]).toEqual([130_000, 15_000]);
});
