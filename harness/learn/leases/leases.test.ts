import { describe, expect, it } from 'vitest';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import type { JobRequest, PausePoint } from '../../../nemesis/takeover/index.ts';
import type { ExpiringKey, Row, Snapshot } from '../../system/index.ts';
import { Masks } from '../effects/index.ts';
import { aftermathOf } from './aftermath.ts';
import { findLease, type Search } from './find.ts';
import { type InStores, leaseInStores } from './holder.ts';
import type { Write } from './node-writes.ts';
import { nameOfStamp, type Stamp, stampsIn } from './stamps.ts';

const nowMs = Date.parse('2031-05-01T02:00:00Z');
const [now, soon] = ['@2031-05-01 01:59:59.5+00', '@2031-05-01 02:15:00+00'];

type Tables = Record<string, Record<string, Row>>;
const snapshotOf = (tables: Tables): Snapshot => ({
  tables: Object.entries(tables).map(([name, rows]) => ({ name, kind: 'rows', rows: new Map(Object.entries(rows)) })),
  unread: [],
});

function write(name: string, text = '', more: Partial<TrafficRecord> = {}): Write {
  const protocol = /^(?:SET|EVAL|ZADD)/.test(name) ? 'redis' : 'postgres';
  return { record: { name, protocol, to: protocol === 'redis' ? 'redis' : 'db', ...more } as TrafficRecord, text };
}

const expiring = (table: string, value = ''): ExpiringKey => ({ table, key: `0 ${table}`, value, endsMs: nowMs + 6e5 });

/** The first write is the claim. */
function found(
  ofJob: Write[],
  tables: Tables,
  { keys = [], ...more }: Partial<Search> & { keys?: ExpiringKey[] } = {},
) {
  const lease = findLease({
    ...{ before: { snapshot: snapshotOf({}), expiring: [] }, now: { snapshot: snapshotOf(tables), expiring: keys } },
    ...{
      heartbeats: [],
      customers: ['ann'],
      ofJob,
      claim: ofJob.slice(0, 1).map(({ record }) => record),
      claimedMs: nowMs - 500,
      nowMs,
    },
    ...{ lasting: [], roleOf: String, isOfOtherCustomer: (text) => text.includes('bob'), isCommon: () => false },
    ...more,
  });
  return [...lease.ofJob, ...lease.ofNode].map((stamp) => `${nameOfStamp(stamp)} ${stamp.key}`);
}

describe('a time in a row', () => {
  it.each([
    ['@2031-05-01 01:59:59.123456+00', '@2031-04-30 19:59:59.123456+00'],
    ['2031-05-01T11:00:00', '2031-05-01T05:00:00'],
    [nowMs / 1000, nowMs / 1000 - 21_600],
    [nowMs + 30_000, nowMs + 30_000 - 21_600_000],
    [`${nowMs}000001`, `${nowMs - 21_600_000}000001`],
  ])('%s is aged to %s', (value, to) => {
    expect(stampsIn('jobs', '1', { at: value }, nowMs).map(({ cell }) => cell?.to)).toEqual([to]);
  });

  it.each(['@2031-05-02 02:00:00+00', '@2031-05-01', '@2020-01-01 00:00:00+00', 1250, '4111111111111111'])(
    '%s is no lease',
    (value) => expect(stampsIn('jobs', '1', { at: value }, nowMs)).toEqual([]),
  );
});

describe('the lease of a paused node', () => {
  const claim = write('UPDATE orders', 'update orders set "taken_at" = now() where due_at < now() order by made_at');
  const order = { taken_at: now, made_at: now, due_at: soon };

  it('is what its claim assigns, in no row of another customer', () => {
    const orders = { 1: { ...order, name: 'ann' }, 2: { ...order, name: 'bob' } };
    expect(found([claim], { orders, invoices: { 1: order } }, { lasting: ['orders'] })).toEqual(['orders.taken_at 1']);
  });

  it('is no time that was there before the job', () => {
    const before = { snapshot: snapshotOf({ orders: { 1: order } }), expiring: [] };
    expect(found([claim], { orders: { 1: { ...order, note: 'x' } } }, { before })).toEqual([]);
  });

  it('is found behind a partition, and behind a function by its time', () => {
    const tables = { 'queue.job': { 1: { taken_at: now, made_at: '@2031-05-01 01:59:00+00' } } };
    expect(found([write('UPDATE queue.job_1', 'set taken_at=now()')], tables)).toEqual(['queue.job.taken_at 1']);
    expect(found([write('SELECT take_job')], tables)).toEqual(['queue.job.taken_at 1']);
  });

  it('is found by its time if the claim is prepared, and its record ends before the assignments', () => {
    const path = 'with due as (select id from jobs where '.padEnd(200, 'x');
    const jobs = { 1: { taken_at: now, created_at: now, due_at: '@2031-05-01 01:59:00+00' } };
    expect(found([write('UPDATE jobs', path, { path })], { jobs })).toEqual(['jobs.taken_at 1']);
  });

  it('includes a lock of the job, but no mark that the job is done, and no key of the API', () => {
    const writes = [write('EVAL jobs'), write('SET lock:*'), write('SET done:*'), write('INSERT seen')];
    const keys = ['redis/lock:*', 'redis/done:*', 'redis/session:*'].map((table) => expiring(table));
    const lasting = ['redis/done:*', 'redis/session:*', 'seen'];
    expect(found(writes, { seen: { 1: { until: soon } } }, { keys, lasting })).toEqual(['redis/lock:* 0 redis/lock:*']);
  });

  it('includes what its heartbeats renew, and not what those of another node do', () => {
    const heartbeats = [
      write('UPDATE workers', 'set seen_at = now() node-1 mail'),
      write('EVAL leader', 'leader token-1'),
    ];
    const workers = {
      1: { name: 'node-1', queue: 'mail', seen_at: now },
      2: { name: 'node-2', queue: 'mail', seen_at: now },
    };
    const keys = [expiring('redis/leader', 'token-1'), expiring('redis/other', 'token-2')];
    expect(found([], { workers }, { heartbeats, keys, isCommon: (word) => word === 'mail' })).toEqual([
      'redis/leader 0 redis/leader',
      'workers.seen_at 1',
    ]);
  });
});

describe('what holds a job', () => {
  const [stamp] = stampsIn('jobs', '1', { taken_at: now }, nowMs) as [Stamp];
  const start = { to: 'db', name: 'UPDATE jobs', does: 'start', isClaim: true } as JobRequest;
  const pay = { to: 'db', name: 'INSERT payouts', does: 'write' } as JobRequest;
  const point = {
    job: { role: 'worker', requests: [start, pay], durationMs: 1 },
    request: pay,
  } as unknown as PausePoint;
  function holderOf(
    stores: Partial<InStores>,
    path = 'update jobs set taken = true where due < now()',
    isInTransaction = false,
  ) {
    const claim = [{ ...write('UPDATE jobs').record, path }];
    const holding = { node: 'worker-1', point, customers: [], claim, isInTransaction };
    return leaseInStores(holding, { hadStamps: false, ofJob: [], ofNode: [], aged: [], isRead: () => true, ...stores })
      .heldBy;
  }

  it('is nothing only if the claim has set no time, in a store that is read', () => {
    expect(holderOf({})).toBe('nothing');
    expect(holderOf({ isRead: () => false })).toBe('unknown');
    expect(holderOf({}, 'with next as (select '.padEnd(200, 'a'))).toBe('unknown');
    expect(holderOf({}, 'update jobs set taken_at = now() where id = 1')).toBe('unknown');
  });

  it('is a lease even if that has ended by itself, and the successor is only late', () => {
    expect(holderOf({ hadStamps: true })).toBe('unknown');
  });

  it('is no lock without a lease if a transaction keeps the lease from being aged', () => {
    expect(holderOf({ ofJob: [stamp] }, undefined, true)).toBe('unknown');
  });
});

describe('a stale write', () => {
  const [first, second] = ['1', '2'].map((digit) => `answer ${digit.repeat(24)}`);
  function judged(successors: Row, stale: Row, isIgnored = (_: string) => false, key = 'own', varying = '') {
    const runs = (row: Row): Snapshot => snapshotOf({ runs: { [key]: { state: 'done', ...row } } });
    const looks = {
      atPause: runs({ state: 'running', input: first, token: second }),
      beforeResume: runs(successors),
      afterwards: runs(stale),
    };
    const tests = {
      isOfJob: (_: string, one: string) => one === 'own',
      isOfClaim: (_: string, one: string) => one === 'token' || one === 'output',
    };
    const masks = new Masks(isIgnored);
    const runWith = (value: string) => [
      { table: 'runs', kind: 'rows', key, is: 'added', cells: new Map([[varying, value]]) } as const,
    ];
    masks.suspect(['1', '2', '1'].map(runWith));
    return aftermathOf({ ...looks, ...tests, isOfOtherCustomer: (text) => text.includes('bob') }, masks);
  }

  it('has replaced a masked value of its successor, whatever else of the row is ignored', () => {
    const isIgnored = (name: string): boolean => name === 'runs.tries';
    expect(judged({ output: first, tries: 1 }, { output: second, tries: 2 }, isIgnored)).toEqual({
      hasChanged: true,
      overwritten: ['runs.output'],
    });
  });

  it('has replaced a value that is not compared because it varies, unless the accept file ignores it', () => {
    const replaced = (isIgnored?: (name: string) => boolean) =>
      judged({ total: 7 }, { total: 9 }, isIgnored, 'own', 'total').overwritten;
    expect([replaced(), replaced((name) => name === 'runs.total')]).toEqual([['runs.total'], []]);
  });

  it('has replaced nothing with a time, a token of the claim, or a value that the successor has not written', () => {
    const at = (ms: number): string => new Date(Date.now() - ms).toISOString();
    const stale = judged({ at: at(9000), token: first, input: first }, { at: at(0), token: second, input: second });
    expect(stale).toEqual({ hasChanged: true, overwritten: [] });
  });

  it('has changed nothing only if all rows that have changed are other customers’', () => {
    expect(judged({ n: 1 }, { n: 2 }, undefined, 'bob').hasChanged).toBe(false);
    expect(judged({ n: 1 }, { n: 2 }, undefined, 'without an owner').hasChanged).toBeUndefined();
  });
});
