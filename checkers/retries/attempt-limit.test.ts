import { describe, expect, it } from 'vitest';
import { type FaultRecord, type RunEvidence, rulesRevision, type TrafficRecord } from '../../core/evidence/index.ts';
import { defined } from '../../core/util/defined.ts';
import { composeVerdict } from '../compose.ts';
import { clausesOf, evidenceOf, historyOf, noLimits } from '../test-support/evidence.ts';
import { millisecond, spread, storm, stormFacts } from '../test-support/storm.ts';
import { boundedRetries, checkBoundedRetries } from './index.ts';

type Parts = { readonly [Name in keyof TrafficRecord]?: TrafficRecord[Name] | undefined };

const retries = { edge: { fromRole: 'api', toRole: 'bank' }, attemptsMax: 3, timeoutMs: 1000, longestBackoffMs: 200 };

const request = (atMs: number, parts: Parts = {}, tookMs = 5) =>
  defined({
    id: 0,
    from: 'a',
    to: 'b',
    edge: `${parts.from ?? 'a'}->${parts.to ?? 'b'}`,
    method: 'POST',
    path: '/pay',
    requestDigest: 'same',
    status: 503,
    receivedAt: atMs * millisecond,
    endedAt: (atMs + tookMs) * millisecond,
    outcome: 'completed',
    faults: [],
    ...parts,
  }) as TrafficRecord;

/** Failed requests, from 10 s on. */
const tries = (count: number, parts: (at: number) => Parts = () => ({}), everyMs = 100, tookMs = 5) =>
  Array.from({ length: count }, (_, at) => request(10_000 + at * everyMs, parts(at), tookMs));
const healthy = (atMs: number, name: string, parts: Parts = {}) =>
  request(atMs, { status: 200, requestDigest: name, ...parts });
const keyed = () => ({ idempotencyKey: 'k' });

const fault = (nemesis: string, target: string): FaultRecord => ({
  id: `${nemesis}-1`,
  nemesis,
  targets: [target],
  startedAt: 9000 * millisecond,
  healedAt: 20_000 * millisecond,
  proofs: [],
  facts: {},
});

const before = [healthy(1000, 'x'), healthy(2000, 'y'), healthy(3000, 'z', { idempotencyKey: 'z' })];
const run = (traffic: readonly TrafficRecord[], parts: Partial<RunEvidence> = {}): RunEvidence => ({
  ...evidenceOf(),
  nodes: Object.entries({ a: 'api', a2: 'api', b: 'bank', b2: 'bank', c: 'cache' }).map(([name, role]) => ({
    name,
    role,
  })),
  target: { retries },
  revision: rulesRevision,
  nemeses: ['error-burst'],
  faults: [fault('error-burst', 'a->b')],
  traffic: [...before, ...traffic].map((record, id) => ({ ...record, id })),
  ...parts,
});

const placedTwice = historyOf(
  [9990, 10_250].map((atMs) => ({
    f: 'place-order',
    key: 'k',
    value: { orderKey: 'k' },
    from: atMs * millisecond,
    to: (atMs + 1000) * millisecond,
    outcome: 'info',
  })),
);

describe('the limit of attempts, without a storm', () => {
  it.each<[string, RunEvidence]>([
    ['equal requests', run(tries(4))],
    ['one key with changing bodies', run(tries(4, (at) => ({ ...keyed(), requestDigest: `${at}` })))],
    ['one step with changing keys', run(tries(4, (at) => ({ step: 'pay', idempotencyKey: `${at}` })))],
    ['a key that was never seen before the fault', run([], { traffic: tries(4, keyed) })],
    ['attempts at changing nodes', run(tries(4, (at) => ({ ...keyed(), to: at % 2 === 0 ? 'b' : 'b2' })))],
    ['attempts that time out', run(tries(4, () => ({ outcome: 'caller-closed', status: undefined }), 1200, 1000))],
    ['a last attempt that succeeds', run(tries(4, (at) => ({ status: at < 3 ? 429 : 200 })))],
    ['the longest pause of a round', run(tries(4, keyed, 1205))],
    ['a library that repeats the numbers of its caller', run(tries(4, () => ({ attempt: 1, round: 0 })))],
    ['a number that is too high', run([request(10_000, { attempt: 4 })])],
    ['equal health checks beside them', run([...tries(4), ...[1, 2].map((at) => healthy(at, '', { method: 'GET' }))])],
    ['more attempts than a repeated order explains', run(tries(7, keyed), { history: placedTwice })],
  ])('is broken by %s', (_, evidence) => {
    expect(checkBoundedRetries(evidence).violations).toMatchObject([{ clause: 'D1-attempts', count: 1 }]);
  });

  it.each<[string, RunEvidence]>([
    ['pauses that begin new rounds', run(tries(6, keyed, 1206))],
    ['rounds that the caller numbers, also from 0 again', run(tries(9, (at) => ({ round: Math.floor(at / 3) % 2 })))],
    ['a new term', run(tries(6, (at) => ({ fencingToken: Math.floor(at / 3) })))],
    ['two callers', run(tries(6, (at) => ({ from: at < 3 ? 'a' : 'a2' })))],
    ['another link', run(tries(6, () => ({ to: 'c' })))],
    ['copies that a fault sent', run(tries(6, (at) => ({ faults: at < 3 ? [] : ['copy'] })))],
    ['polling', run(tries(6, () => ({ ...keyed(), status: 202 })))],
    ['one key for two paths', run(tries(6, (at) => ({ ...keyed(), path: `/${at % 2}` })))],
    ['bodies that were cut off', run(tries(6, () => ({ requestDigest: undefined })))],
    ['equal requests, if two were equal before the fault', run([request(500, { requestDigest: 'x' }), ...tries(6)])],
    ['equal requests, if one followed a success', run([healthy(30_000, 'x'), ...tries(6)])],
    ['equal requests, if none was sent before the fault', run([], { traffic: tries(6) })],
    ['requests that are sent side by side', run(tries(6, keyed, 1, 50))],
    ['requests whose caller had already gone', run(tries(6, () => ({ outcome: 'caller-closed' })))],
    ['requests that a partition held', run(tries(6), { faults: [fault('partition', 'a->b')] })],
    ['a caller that may have restarted', run(tries(6), { faults: [fault('kill', 'a')] })],
    ['a caller whose clock may run fast', run(tries(6), { faults: [fault('clock-skew', 'a')] })],
    ['an order that its customer sent again', run(tries(6, keyed), { history: placedTwice })],
    [
      'a key that goes to every node',
      run([
        healthy(3000, 'z', { idempotencyKey: 'z', to: 'b2' }),
        ...tries(6, (at) => ({ ...keyed(), to: at % 2 === 0 ? 'b' : 'b2' })),
      ]),
    ],
    ['a stored run of an earlier revision', run(tries(6), { revision: 1 })],
    ['a target without `retries`', run(tries(6), { target: {} })],
  ])('is not broken by %s, and casts no doubt', async (_, evidence) => {
    const { checkers } = await composeVerdict(evidence, [boundedRetries], noLimits);
    expect(checkers['bounded-retries']?.verdict ?? 'valid').toBe('valid');
  });

  it('holds once a caller gave up at the limit, and is not exercised before', async () => {
    const verdictOf = (count: number) => composeVerdict(run(tries(count)), [boundedRetries], noLimits);
    expect((await verdictOf(3)).checkers).toMatchObject({ 'bounded-retries': { verdict: 'valid' } });
    expect((await verdictOf(2)).notExercised).toHaveProperty('bounded-retries');
  });

  it('says how often which request was sent', () => {
    expect(checkBoundedRetries(run(tries(12))).summary).toBe(
      'a sent the same POST /pay 12 times in 1.1 s, but `retries` allows at most 3 attempts.',
    );
  });

  it('asks for the requests on its link, whatever their kind', () => {
    const selects = boundedRetries.selects?.(run([]));
    expect([request(0), request(0, { to: 'c' })].map((record) => selects?.(record))).toEqual([true, false]);
  });
});

describe('the limit of attempts, in a storm', () => {
  const promised = { target: { retries: stormFacts }, revision: rulesRevision };
  const retry = (attempt: number, operation: number) =>
    operation === 600 && attempt < 4 ? spread(operation) : undefined;

  it('counts attempts that carry no true number, and then calls the storm not bounded', () => {
    const result = checkBoundedRetries({ ...storm({ retry, record: () => ({ attempt: 1 }) }), ...promised });
    expect(clausesOf(result)).toEqual(['D1-attempts']);
    expect(result.evidence.at(-1)).toMatchObject({ kind: 'context', data: { bounded: 'invalid' } });
  });

  it('reports a number that is too high once', () => {
    expect(checkBoundedRetries({ ...storm({ retry }), ...promised }).violations).toMatchObject([{ count: 1 }]);
  });
});
