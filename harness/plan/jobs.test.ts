import { describe, expect, it } from 'vitest';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { isClaimed, isLocked } from '../../nemesis/takeover/index.ts';
import { pausePointsIn } from './jobs.ts';
import { type PlannedTrial, trialsAt } from './plan.ts';
import type { SeenSeam } from './seams.ts';

type Line = readonly [name: string, more?: Partial<TrafficRecord> & { readonly isPoll?: true }];

/** A second apart. By default, a write of `app` to `db`. */
const seamsOf = (lines: readonly Line[]): readonly SeenSeam[] =>
  lines.map(([name, more], at) => {
    const usual = { from: 'app', to: 'db', protocol: 'postgres', purpose: 'work', effect: 'applied', path: '' };
    const record = { ...usual, name, receivedAt: at * 1e9, endedAt: at * 1e9 + 1, ...more } as TrafficRecord;
    const { from, to } = record;
    const view = { ...record, edge: { from, to }, headers: {} };
    const isPoll = more?.isPoll === true;
    return {
      from,
      to,
      name,
      request: name,
      occurrence: 1,
      atMs: at * 1000,
      isPoll,
      callees: new Set([to]),
      record,
      view,
    };
  });

const pointsOf = (...lines: readonly Line[]): readonly string[] =>
  pausePointsIn(seamsOf(lines), (role) => role === 'app').map(({ kind, request }) => `${kind} ${request.name}`);

const served: readonly Line[] = [['POST /orders', { from: 'client', to: 'app', endedAt: 1.5e9 }], ['INSERT orders']];
const claim: Line = ['UPDATE jobs', { isPoll: true }];
const job: readonly Line[] = [
  claim,
  ['SELECT payouts', { effect: 'none', transaction: '1' }],
  ['INSERT payouts', { effect: 'pending', transaction: '1' }],
  ['UPDATE orders', { effect: 'pending', transaction: '1' }],
  ['COMMIT', { transaction: '1' }],
  ['DELETE jobs'],
];

describe('the points of a pause', () => {
  it('are none while a request is served', () => {
    expect(pointsOf(...served)).toEqual([]);
  });

  it('are none in the transaction of a request, although a job begins meanwhile', () => {
    const order = (id: string, endedAt: number, ...meanwhile: readonly Line[]): readonly Line[] => [
      ['POST /orders', { from: 'client', to: 'app', protocol: 'http1', endedAt }],
      ...meanwhile,
      ['INSERT orders', { effect: 'pending', transaction: id }],
      ['COMMIT', { transaction: id }],
    ];
    const lines = [...order('1', 2.5e9), ...order('2', 7.5e9, claim, ['INSERT payouts'])];
    expect(pointsOf(...lines)).toEqual(['write INSERT payouts']);
  });

  it('stay with the job that has begun their transaction, although another begins meanwhile', () => {
    const lines: readonly Line[] = [
      ['SELECT outbox', { effect: 'none', transaction: '1', path: 'select * from outbox for update skip locked' }],
      ['DELETE outbox', { effect: 'pending', transaction: '1' }],
      claim,
      ['COMMIT', { transaction: '1' }],
      ['INSERT payouts'],
    ];
    const points = pausePointsIn(seamsOf(lines), (role) => role === 'app');
    const { job } = points.find(({ request }) => request.name === 'INSERT payouts') ?? {};
    expect(job?.requests.map(({ name }) => name)).toEqual(['UPDATE jobs', 'INSERT payouts']);
  });

  it('begin between the check and the write, and end with the books of the queue', () => {
    expect(pointsOf(...served, ...job)).toEqual([
      'write INSERT payouts',
      'begin SELECT payouts',
      'commit COMMIT',
      'write DELETE jobs',
    ]);
  });

  it('leave out the calls to a queue that show no job, since no takeover could be proven there', () => {
    const call = { to: 'engine', protocol: 'http2', effect: 'unknown' } as const;
    const poll: Line = ['Engine/Poll', { ...call, isPoll: true }];
    const lines: readonly Line[] = [poll, ['Engine/Decided', call], poll, ['INSERT payouts'], ['Engine/Done', call]];
    expect(pointsOf(...lines)).toEqual(['write INSERT payouts']);
    expect(pointsOf(poll, ['Engine/Done', { ...call, journeys: ['ann'] }])).toEqual(['call Engine/Done']);
    expect(pointsOf(poll, ['Bank/Pay', { ...call, to: 'bank' }])).toEqual(['call Bank/Pay']);
  });

  it('leave out the request for a next job, in which the node has no work to be taken over', () => {
    const script = { protocol: 'redis', shape: 'take' };
    const lines: readonly Line[] = [
      ['BRPOPLPUSH wait', { protocol: 'redis', isPoll: true }],
      ['EVAL wait', script],
      ['INSERT payouts'],
      ['EVAL active', { ...script, shape: 'finish', isEmpty: true }],
      // So soon after the first that it is no heartbeat.
      ['EVAL wait', { ...script, effect: 'unknown', isEmpty: true, receivedAt: 1.01e9 }],
    ];
    expect(pointsOf(...lines)).toEqual(['write INSERT payouts', 'write EVAL wait', 'write EVAL active']);
  });

  it('are behind a row lock until the transaction of the poll ends, also at a call outside it', () => {
    const lines: readonly Line[] = [
      ['SELECT outbox', { effect: 'none', transaction: '1', path: 'select * from outbox for update skip locked' }],
      ['PUB events', { protocol: 'nats', to: 'nats' }],
      ['DELETE outbox', { effect: 'pending', transaction: '1' }],
      ['COMMIT', { transaction: '1' }],
      ['POST /hook', { protocol: 'http1', to: 'crm' }],
    ];
    const free = pausePointsIn(seamsOf(lines), (role) => role === 'app').filter((point) => !isLocked(point));
    expect(free.map(({ request }) => request.name)).toEqual(['POST /hook']);
  });

  it('leave out the write that queues a job, although the blocking poll of its own node returns first', () => {
    const redis = { protocol: 'redis', to: 'redis' };
    const lines: readonly Line[] = [
      ['POST /orders', { from: 'client', to: 'app', endedAt: 2.5e9 }],
      ['EVAL add', { ...redis, endedAt: 2.1e9 }],
      ['BRPOPLPUSH wait', { ...redis, isPoll: true, receivedAt: 0 }],
      ['INSERT payouts'],
    ];
    expect(pointsOf(...lines)).toEqual(['write INSERT payouts']);
  });

  it('leave out heartbeats', () => {
    const beat: Line = ['UPDATE jobs', { shape: 'beat', path: 'update jobs set alive_at = now() where id = $1' }];
    expect(pointsOf(claim, beat, beat, ['POST /pay', { protocol: 'http1' }])).toEqual(['call POST /pay']);
  });

  it('put the taking of a lock last', () => {
    expect(pointsOf(['SET lock:*', { protocol: 'redis' }], ['UPDATE wallets'])).toEqual([
      'write UPDATE wallets',
      'claim SET lock:*',
    ]);
  });

  it.each([
    [1, 0],
    [2, 2],
  ])('give a role of %i nodes %i optional trials', (nodes, count) => {
    const trials = trialsAt('order', seamsOf([...served, ...job]), (role) => (role === 'app' ? nodes : 0));
    const pauses = trials.filter(({ name, tier }) => tier === 'reduced' && name.includes('pause-leader'));
    expect(pauses.map(({ isOptional }) => isOptional)).toEqual(Array(count).fill(true));
  });

  it('keep their second node when a further fault follows', () => {
    const seams = seamsOf([...served, ...job]);
    const first = { ...(trialsAt('order', seams, () => 2)[0] as PlannedTrial), secondNode: 'app' };
    expect(new Set(trialsAt('order', seams, () => 2, { first }).map(({ secondNode }) => secondNode))).toEqual(
      new Set(['app']),
    );
  });
});

describe('the claim of a job', () => {
  const openingsOf = (...lines: readonly Line[]): readonly string[] =>
    pausePointsIn(seamsOf(lines), (role) => role === 'app')
      .map((point) => `${point.request.name}: ${isClaimed(point)} ${point.opening.map(({ name }) => name)}`.trim())
      .sort();

  it('is its first commit, whatever its table is called', () => {
    expect(
      openingsOf(...served, ['INSERT tickets'], ['INSERT job_attempts'], ['INSERT payouts'], ['UPDATE orders']),
    ).toEqual([
      'INSERT job_attempts: true INSERT tickets',
      'INSERT payouts: true INSERT tickets,INSERT job_attempts',
      'INSERT tickets: false',
      'UPDATE orders: true',
    ]);
  });
});
