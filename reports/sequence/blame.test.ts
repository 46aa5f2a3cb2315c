import { describe, expect, it } from 'vitest';
import type { FaultRecord, TrafficRecord } from '../../core/evidence/index.ts';
import { directoryWith, jsonLines, request, subject } from '../test-support/checkout.ts';
import { readStory } from './index.ts';

function storyOf(traffic: readonly TrafficRecord[], harmed: string, faults: readonly FaultRecord[] = []) {
  const runDirectory = directoryWith({ 'traffic.jsonl': jsonLines(traffic) });
  return readStory({ runDirectory, history: [], faults }, { ...subject, harmed, alone: { from: 0, to: 1e9 } });
}
const call = (atMs: number, edge: string, name: string, idempotencyKey: string, forMs = 3, more = {}) =>
  request(atMs, edge, name, { idempotencyKey, requestDigest: idempotencyKey, endedAt: (atMs + forMs) * 1e6, ...more });
const sql = (atMs: number, node: string, name: string, more = {}) =>
  request(atMs, `${node}->db`, name, { protocol: 'postgres', ...more });

describe('the key of a double', () => {
  const order = (atMs: number, more = {}) => call(atMs, 'client->api', 'POST /orders', 'k', 9, more);
  const charge = (atMs: number, key: string, forMs?: number) => call(atMs, 'api->bank', 'POST /charges', key, forMs);
  const paid = (atMs: number) => sql(atMs, 'bank', 'INSERT payments');

  it.each([
    [
      'has changed behind a customer who kept its own',
      [charge(11, 'c85'), paid(12), charge(21, 'c86'), paid(22)],
      false,
    ],
    ['was kept by the calls that wrote', [charge(11, 'c85'), paid(12), charge(21, 'c85'), paid(22)], true],
    ['was kept by two calls that overlapped', [charge(11, 'c85', 7), charge(12, 'c85'), paid(13), paid(16)], true],
    [
      'was kept only by two calls that wrote once',
      [charge(11, 'c85', 7), charge(12, 'c85'), paid(13), charge(21, 'c86'), paid(22)],
      false,
    ],
  ])('%s', async (_, inner, isStable) => {
    const story = await storyOf([order(10, { status: 500 }), order(20), ...inner], 'bank.payments');
    expect(story.hasStableKeys === true).toBe(isStable);
    expect(story.rows.some(({ text }) => text === 'POST /charges (key c86)')).toBe(!isStable);
  });
});

describe('the story of a pause', () => {
  const held = { name: 'POST /charges', to: 'bank', at: 10e6 };
  const facts = {
    ...{ node: 'worker-1', role: 'worker', held, point: 'call', place: '', places: [], customers: [], work: [] },
    ...{ pausedAt: 11e6, resumedAt: 50e6, successor: { node: 'worker-2', at: 20e6, how: 'took over', request: held } },
    staleWrite: { fate: 'applied', request: held, later: [{ name: 'UPDATE orders', to: 'db', at: 61e6 }] },
  };
  const pause = { id: 'p', nemesis: 'pause-leader', targets: ['worker-1'], startedAt: 0, proofs: [], facts };
  const storyWith = (ofBank: TrafficRecord) =>
    storyOf(
      [
        call(10, 'worker-1->bank', 'POST /charges', 'c1', 44, { forwardedAt: 51e6, faults: ['held'] }),
        call(20, 'worker-2->bank', 'POST /charges', 'c1'),
        sql(21, 'bank', 'INSERT payments'),
        ofBank,
        sql(60, 'worker-1', 'SELECT lease', { effect: 'none' }),
        sql(61, 'worker-1', 'UPDATE orders', { effect: 'pending' }),
        ...Array.from({ length: 40 }, (_, at) => sql(70 + at, `node-${at % 2}`, `UPDATE t${at}`)),
      ],
      'shipments',
      [pause],
    );
  const marksIn = ({ rows }: Awaited<ReturnType<typeof storyOf>>) =>
    rows.flatMap(({ text, repeat }) => (repeat === undefined ? [] : `${text}: ${repeat}`));

  it('marks the stale write behind a call that has changed nothing', async () => {
    const story = await storyWith(sql(52, 'bank', 'SELECT payments', { effect: 'none' }));
    expect(marksIn(story)).toEqual(['UPDATE orders: stale write']);
    expect(story.gist).toMatch(/^worker-1 was paused before POST \/charges.* Then its UPDATE orders was applied\.$/);
  });

  it('marks the call if that has written', async () => {
    const story = await storyWith(sql(52, 'bank', 'INSERT payments'));
    expect(marksIn(story)[0]).toBe('POST /charges: stale write');
  });
});
