/** Faults that change requests: what each does to them, what it proves, and which requests it leaves alone. */
import { describe, expect, test } from 'vitest';
import type { FaultRule } from '../core/contracts/links.ts';
import type { TrafficRecord } from '../core/evidence/index.ts';
import { defined } from '../core/util/defined.ts';
import { delay } from '../proxy/protocols/http1/link/test-support/index.ts';
import { duplicate } from './faults/duplicate.ts';
import { errorBurst } from './faults/error-burst.ts';
import { latency } from './faults/latency.ts';
import { lostResponse } from './faults/lost-response.ts';
import { slow } from './faults/slow.ts';
import { mutateJson } from './mutate-json.ts';
import { allHold, createWorld, type World } from './test-support/index.ts';
import type { FakeCall } from './test-support/simulated-links.ts';

const effect = { from: 'order-1', to: 'payment-1', kind: 'effect', body: '{"amountCents":5}' } as const;

/** A saga that requests an effect with the same key every 50 ms, until it gets a response. */
async function saga(world: World, key: string, call: Partial<FakeCall> = {}): Promise<void> {
  for (;;) {
    const { outcome } = await world.call({ ...effect, idempotencyKey: key, ...call });
    if (outcome === 'completed') return;
    await world.context.sleep(50);
  }
}

/** Starts a new saga every 100 ms. */
function load(world: World, call: Partial<FakeCall> = {}): void {
  let started = 0;
  world.every(100, () => void saga(world, `key-${++started}`, call));
}

const deliveriesOf = (world: World, key: string) =>
  world.records.filter(({ idempotencyKey }) => idempotencyKey === key);

describe('lost-response', () => {
  test('drops one complete response to each of `count` effects, and waits until each was retried', async () => {
    const world = createWorld();
    let started = 0;
    world.every(
      100,
      () =>
        void saga(world, `key-${++started}`, {
          path: `/payments/${started}/${started % 2 === 0 ? 'refund' : 'capture'}`,
        }),
    );
    const record = await world.inject(lostResponse, { count: 2 });
    expect(allHold(record)).toBe(true);
    const dropped = world.records.filter(({ outcome }) => outcome === 'dropped');
    expect(dropped.map(({ idempotencyKey }) => idempotencyKey)).toEqual(['key-1', 'key-2']);
    expect(deliveriesOf(world, 'key-1').map(({ outcome, status }) => [outcome, status])).toEqual([
      ['dropped', 200],
      ['completed', 200],
    ]);
    expect(record.targets).toEqual(['order-1->payment-1']);
    expect(record.facts).toEqual({ keys: ['key-1', 'key-2'] });
    expect(world.nowMs()).toBeLessThan(1000);
  });

  test('first hits one effect of each action, so that a rare refund loses its response among many captures', async () => {
    const world = createWorld();
    load(world, { path: '/payments/1/capture' });
    world.at(1200, () => void saga(world, 'the-refund', { path: '/payments/1/refund' }));
    const record = await world.inject(lostResponse, { count: 2 });
    expect(allHold(record)).toBe(true);
    expect(record.facts).toEqual({ keys: ['key-1', 'the-refund'] });
  });

  test('can drop several responses to one effect', async () => {
    const world = createWorld();
    load(world);
    expect(allHold(await world.inject(lostResponse, { count: 1, times: 3 }))).toBe(true);
    expect(
      deliveriesOf(world, 'key-1')
        .map(({ outcome }) => outcome)
        .slice(0, 3),
    ).toEqual(['dropped', 'dropped', 'dropped']);
    expect(deliveriesOf(world, 'key-2').map(({ outcome }) => outcome)).not.toContain('dropped');
  });

  test('is proven also when callers do not retry with the same key', async () => {
    const world = createWorld();
    world.every(100, () => void world.call({ ...effect, idempotencyKey: `once-${world.nowMs()}` }));
    const record = await world.inject(lostResponse, { count: 1 });
    expect(record.proofs.map(({ holds }) => holds)).toEqual([true]);
    expect(world.notes).toEqual(['1 effects lost their response; callers retried 0 with the same key']);
  });

  test.each([
    ['POST', true],
    ['GET', false],
  ])('can be aimed at the HTTP method %s', async (kind, isHit) => {
    const world = createWorld();
    world.every(100, () => void world.call({ from: 'order-1', to: 'payment-1' }));
    expect(allHold(await world.inject(lostResponse, { kind }))).toBe(isHit);
  });

  test.each([
    [{}, true],
    [{ command: 'POST' }, true],
    [{ method: 'GET' }, false],
    [{ command: 'Read', path: '/shop.Store/Read' }, false],
    [{ method: 'DELETE', command: 'DELETE', path: 'DELETE FROM jobs' }, false],
  ])('without `classify`, takes an unsafe HTTP request for an effect: %j, %s', async (request, isHit) => {
    const world = createWorld({ target: { unclassified: true } });
    world.every(100, () => void world.call({ from: 'order-1', to: 'payment-1', ...request }));
    const record = await world.inject(lostResponse);
    expect(allHold(record)).toBe(isHit);
    expect(record.facts).toEqual({ keys: [], otherKind: 'writes' });
  });

  test('does not count responses to failed requests, and goes on to the next effect', async () => {
    const world = createWorld();
    let tries = 0;
    world.every(100, () => void world.call({ ...effect, idempotencyKey: `key-${++tries}`, status: 503 }));
    const record = await world.inject(lostResponse, { count: 1 });
    expect(record.proofs.map(({ holds }) => holds)).toEqual([false]);
    expect(world.records.filter(({ outcome }) => outcome === 'dropped').length).toBeGreaterThan(3);
  });

  test('leaves requests alone that have no effect, or go to another node', async () => {
    const world = createWorld();
    world.every(100, () => {
      void world.call({ ...effect, kind: 'replica-write', idempotencyKey: 'a' });
      void world.call({ ...effect, to: 'replica-1', idempotencyKey: 'b' });
    });
    const record = await world.inject(lostResponse, { to: 'payment' });
    expect(record.targets).toEqual([]);
    expect(allHold(record)).toBe(false);
    expect(world.records.every(({ outcome }) => outcome === 'completed')).toBe(true);
  });

  test.each([
    [200, true],
    [201, true],
    [204, true],
    [202, false],
  ])('hits effects without a key too, and counts status %i as done: %s', async (status, isDone) => {
    const world = createWorld();
    world.every(100, () => void world.call({ ...effect, status }));
    const record = await world.inject(lostResponse, { count: 2 });
    expect(allHold(record)).toBe(isDone);
    if (isDone) expect(world.notes).toEqual(['2 effects without an idempotency key lost their response']);
  });

  test('says which kinds of requests passed, if none was of its kind', async () => {
    const world = createWorld();
    world.every(100, () => void world.call({ ...effect, kind: 'INSERT' }));
    const { proofs } = await world.inject(lostResponse, { kind: 'COMMIT' });
    expect(proofs[0]?.detail).toBe('0 requests; expected 3; any node->any node (COMMIT) saw only INSERT');
  });

  test('loses the responses to commands, which have no key, and says nothing of retries', async () => {
    const world = createWorld();
    let commits = 0;
    world.every(100, () => {
      void world.call({ ...effect, kind: 'BEGIN' });
      // The first COMMIT fails, so its lost response proves nothing.
      for (let client = 0; client < 2; client += 1)
        void world.call({ ...effect, kind: 'COMMIT', status: ++commits === 1 ? 500 : 200 });
    });
    const record = await world.inject(lostResponse, { count: 2, kind: 'COMMIT' });
    expect(record.proofs).toEqual([
      {
        claim: 'the proxy received responses to requests and discarded them',
        holds: true,
        detail: '2 requests; expected 2',
      },
    ]);
    const dropped = world.records.filter(({ outcome }) => outcome === 'dropped');
    expect(dropped.map(({ kind, status }) => [kind, status])).toEqual([
      ['COMMIT', 500],
      ['COMMIT', 200],
      ['COMMIT', 200],
    ]);
    expect(world.notes).toEqual(['2 requests lost their response']);
    expect(record.facts).toEqual({ keys: [], otherKind: 'COMMIT' });
  });

  test('loses those of any command if the kind is empty, whatever the protocol calls it', async () => {
    const world = createWorld();
    world.every(100, () => {
      void world.call({ ...effect, kind: 'Write', command: 'Write' });
      // HTTP/1 has no commands.
      void world.call({ from: 'order-1', to: 'payment-1' });
    });
    expect(allHold(await world.inject(lostResponse, { count: 2, kind: '' }))).toBe(true);
    expect(world.records.filter(({ outcome }) => outcome === 'dropped').map(({ kind }) => kind)).toEqual([
      'Write',
      'Write',
    ]);
  });

  test('lets all requests pass again when the run is stopped', async () => {
    const world = createWorld();
    world.at(300, () => world.abort());
    await world.inject(lostResponse);
    expect(world.rules.size).toBe(0);
    expect(world.nowMs()).toBeLessThan(400);
  });
});

/** From now on, the nemesis sees every record with these changes. */
function withRecords(world: World, change: (record: TrafficRecord) => TrafficRecord): void {
  const { plane } = world.context;
  const onTraffic: typeof plane.onTraffic = (listener) => plane.onTraffic((record) => listener(change(record)));
  Object.assign(world.context, { plane: { ...plane, onTraffic } });
}

describe('at a stand-in', () => {
  test.each([
    ['lost-response', {}, true, lostResponse],
    ['lost-response', { to: 'pay.example' }, true, lostResponse],
    ['lost-response', { from: 'pay.example' }, false, lostResponse],
    ['duplicate', {}, false, duplicate],
    ['duplicate', { to: 'pay.example' }, true, duplicate],
  ])('%s with %j hits a call that the target does not classify: %s', async (_name, options, hits, nemesis) => {
    const world = createWorld({ target: { standIns: ['pay.example'] } });
    world.every(100, () => void world.call({ from: 'order-1', to: 'pay.example', idempotencyKey: `${world.nowMs()}` }));
    expect((await world.inject(nemesis, options)).targets).toEqual(hits ? ['order-1->pay.example'] : []);
  });
});

describe('duplicate', () => {
  test('is proven although the callee responds to no delivery', async () => {
    const world = createWorld();
    withRecords(world, ({ status: _, ...record }) => ({ ...record, outcome: 'callee-closed' }));
    load(world);
    expect(allHold(await world.inject(duplicate))).toBe(true);
  });

  test('delivers `count` requests twice, and proves it by both deliveries', async () => {
    const world = createWorld();
    load(world);
    const record = await world.inject(duplicate, { count: 3 });
    expect(allHold(record)).toBe(true);
    expect(record.facts['keys']).toHaveLength(3);
    const [first, second] = deliveriesOf(world, 'key-1');
    expect(second?.faults).toEqual(['duplicated', 'copy']);
    expect(second?.requestDigest).toBe(first?.requestDigest);
    expect(world.rules.size).toBe(0);
  });

  test('can mutate the second delivery, and then counts only deliveries with another body', async () => {
    const world = createWorld();
    load(world);
    world.every(
      90,
      () => void world.call({ ...effect, idempotencyKey: `refund-${world.nowMs()}`, body: '{"cause":"x"}' }),
    );
    const record = await world.inject(duplicate, { count: 2, mutate: true });
    expect(allHold(record)).toBe(true);
    expect(
      world.records.filter(({ faults }) => faults.includes('copy')).map(({ requestDigest }) => requestDigest),
    ).toEqual(['{"amountCents":6}', '{"amountCents":6}']);
  });

  test('proves no mutation when both deliveries have the same body', async () => {
    const world = createWorld();
    withRecords(world, (record) => ({ ...record, requestDigest: 'same' }));
    load(world);
    expect(allHold(await world.inject(duplicate, { mutate: true, windowMs: 1000 }))).toBe(false);
  });

  test('proves nothing when no body has a number to mutate', async () => {
    const world = createWorld();
    load(world, { body: '{"cause":"x"}' });
    expect(allHold(await world.inject(duplicate, { mutate: true, windowMs: 1000 }))).toBe(false);
  });

  test('limits how many requests it repeats while it waits for responses', async () => {
    const world = createWorld();
    load(world, { body: '{"cause":"x"}' });
    await world.inject(duplicate, { mutate: true, count: 2, windowMs: 4000 });
    expect(world.records.filter(({ faults }) => faults.includes('mutated'))).toHaveLength(8);
  });
});

test('a mutated body differs in one number, and a body without a number is not mutated', () => {
  expect(mutateJson(Buffer.from('{"sku":"a","quantity":1,"price":2}'))?.toString()).toBe(
    '{"sku":"a","quantity":2,"price":2}',
  );
  for (const body of ['', '[1]', '5', '{"a":"b"}', '{broken', 'null'])
    expect(mutateJson(Buffer.from(body))).toBeUndefined();
});

describe('error-burst', () => {
  test('responds to effects with the given status, and proves it by the injected responses', async () => {
    const world = createWorld();
    world.every(100, () => void world.call(effect));
    const record = await world.inject(errorBurst, { status: '429', durationMs: 1000 });
    expect(allHold(record)).toBe(true);
    expect(record.proofs[0]?.detail).toBe('9 requests');
    expect(world.records.every(({ status, forwardedAt }) => status === 429 && forwardedAt === undefined)).toBe(true);
    expect(world.rules.size).toBe(0);
  });

  test('can reset connections instead', async () => {
    const world = createWorld();
    world.every(100, () => void world.call(effect));
    expect(allHold(await world.inject(errorBurst, { status: 'reset' }))).toBe(true);
    expect(world.records[0]).toMatchObject({ outcome: 'dropped', faults: ['error-injected'] });
  });

  test('can hit the first requests of a kind alone', async () => {
    const world = createWorld();
    world.every(50, () => void world.call(effect));
    world.every(50, () => void world.call({ ...effect, kind: 'COMMIT' }));
    const record = await world.inject(errorBurst, { status: 'reset', kind: 'COMMIT', count: 2 });
    expect(allHold(record)).toBe(true);
    const commits = world.records.filter(({ kind }) => kind === 'COMMIT').map(({ outcome }) => outcome);
    expect(commits.slice(0, 3)).toEqual(['dropped', 'dropped', 'completed']);
    expect(world.records.filter(({ faults }) => faults.length > 0)).toHaveLength(2);
  });

  test('hits a share of the requests, chosen at random', async () => {
    let turn = 0;
    const world = createWorld({ random: () => (turn++ % 4) / 4 });
    world.every(10, () => void world.call(effect));
    await world.inject(errorBurst, { share: 0.5, durationMs: 1000 });
    const hit = world.records.filter(({ faults }) => faults.length > 0).length;
    expect(hit / world.records.length).toBeCloseTo(0.5, 1);
  });

  test('proves nothing without requests', async () => {
    expect(allHold(await createWorld().inject(errorBurst))).toBe(false);
  });

  test.each([{ status: '200' }, { status: 'teapot' }, { share: 0 }, { share: 1.5 }])(
    'rejects %o and says what it expected',
    async (options) => {
      await expect(createWorld().inject(errorBurst, options)).rejects.toThrow(/expected a/);
    },
  );
});

describe.each([
  { nemesis: lostResponse, options: {}, does: 'lose-response' },
  { nemesis: duplicate, options: {}, does: 'repeat' },
  { nemesis: duplicate, options: { mutate: true }, does: 'repeat-changed' },
  { nemesis: errorBurst, options: {}, does: 'answer' },
  { nemesis: errorBurst, options: { status: 'reset' }, does: 'refuse' },
])('$nemesis.name with $options', ({ nemesis, options, does }) => {
  test('says where it could not aim, if that is why it hit nothing', async () => {
    const world = createWorld();
    world.at(100, () => {
      for (const rule of world.rules) {
        expect(rule.does).toBe(does);
        rule.passedOver?.({ from: 'order-1', to: 'payment-1' }, 'tcp');
        // Not one of the links that the fault was meant for.
        rule.passedOver?.({ from: 'order-1', to: 'replica-1' }, 'tcp');
      }
    });
    const record = await world.inject(nemesis, { ...options, to: 'payment' });
    expect(record.proofs[0]).toMatchObject({ holds: false, detail: 'could not aim: order-1->payment-1 speaks tcp' });
  });
});

describe('latency', () => {
  test('can delay only requests of one kind, and proves it by how long they took', async () => {
    const world = createWorld();
    world.every(100, () => {
      void world.call(effect);
      void world.call({ ...effect, kind: 'replica-write' });
    });
    const record = await world.inject(latency, { kind: 'effect', requestMs: 300, durationMs: 1000 });
    expect(allHold(record)).toBe(true);
    expect(world.records.filter(({ kind, faults }) => kind !== 'effect' && faults.length > 0)).toEqual([]);
  });

  test('can delay only requests about some objects', async () => {
    const world = createWorld();
    const keys = ['stock/sku-1', 'offset/inventory', undefined];
    world.every(100, () => {
      for (const key of keys) void world.call({ ...effect, ...defined({ key }) });
    });
    const record = await world.inject(latency, { key: 'stock/', requestMs: 300, durationMs: 1000 });
    expect(allHold(record)).toBe(true);
    expect(new Set(world.records.filter(({ faults }) => faults.length > 0).map(({ key }) => key))).toEqual(
      new Set(['stock/sku-1']),
    );
  });

  test('can delay only the first requests', async () => {
    const world = createWorld();
    world.every(100, () => void world.call(effect));
    const record = await world.inject(latency, { count: 3, requestMs: 200, durationMs: 1000 });
    expect(allHold(record)).toBe(true);
    expect(world.records.map(({ faults }) => faults.length).filter((hit) => hit > 0)).toHaveLength(3);
    expect(record.facts).toMatchObject({ delayedCalls: 3 });
  });

  test('has a default delay', async () => {
    const world = createWorld();
    world.every(100, () => void world.call(effect));
    const record = await world.inject(latency, { durationMs: 500 });
    expect(allHold(record)).toBe(true);
    expect(record.proofs.map(({ claim }) => claim)).toContain('a delayed request took at least 100 ms');
  });
});

describe('slow', () => {
  const large = { ...effect, to: 'replica-1', kind: 'replica-write', body: 'x'.repeat(1000) } as const;

  test('limits the bytes per second, so that messages wait in a queue', async () => {
    const world = createWorld();
    world.at(100, () => {
      for (let n = 0; n < 3; n += 1) void world.call(large);
    });
    const record = await world.inject(slow, { kilobytesPerSecond: 10, jitterMs: 0 });
    expect(allHold(record)).toBe(true);
    const tookMs = world.records.map(({ receivedAt, endedAt }) => (endedAt - receivedAt) / 1e6);
    for (const [place, leastMs] of [100, 200, 300].entries()) {
      expect(tookMs[place]).toBeGreaterThanOrEqual(leastMs);
      expect(tookMs[place]).toBeLessThan(leastMs + 20);
    }
  });

  test('is proven although callers give up every request', async () => {
    const world = createWorld();
    withRecords(world, (record) => ({ ...record, outcome: 'caller-closed' }));
    world.every(200, () => void world.call(large));
    expect(allHold(await world.inject(slow, { kilobytesPerSecond: 10 }))).toBe(true);
  });

  test('proves nothing when requests were not slowed, or were too small to show it', async () => {
    const unaffected = createWorld();
    const { addRule } = unaffected.context.plane;
    Object.assign(unaffected.context.plane, {
      addRule: (rule: FaultRule) =>
        addRule({
          ...rule,
          decide: (request) => (rule.decide(request) === undefined ? undefined : { label: 'slowed', ...delay({}) }),
        }),
    });
    unaffected.every(100, () => void unaffected.call(large));
    expect(allHold(await unaffected.inject(slow, { kilobytesPerSecond: 10 }))).toBe(false);
    const small = createWorld();
    small.every(100, () => void small.call({ ...large, body: 'x' }));
    expect(allHold(await small.inject(slow, { kilobytesPerSecond: 10 }))).toBe(false);
  });
});

describe.each([
  { nemesis: latency, options: { requestMs: 3000, responseMs: 3000 } },
  { nemesis: slow, options: { kilobytesPerSecond: 1 } },
])('$nemesis.name', ({ nemesis, options }) => {
  const large = { ...effect, body: 'x'.repeat(1000) } as const;

  test('delays no request any more once it is healed', async () => {
    const world = createWorld();
    for (let atMs = 100; atMs < 4000; atMs += 100) world.at(atMs, () => void world.call(large));
    const { healedAt = 0 } = await world.inject(nemesis, { ...options, durationMs: 4000 });
    await world.run(world.context.sleep(120_000));
    expect(world.records).toHaveLength(39);
    expect(world.records.filter(({ endedAt }) => endedAt > healedAt + 5e6)).toEqual([]);
  });

  test('lets all delayed requests go at once when the run is stopped', async () => {
    const world = createWorld();
    for (let atMs = 100; atMs < 1000; atMs += 100) world.at(atMs, () => void world.call(large));
    world.at(1000, () => world.abort());
    await world.inject(nemesis, { ...options, durationMs: 4000 });
    await world.run(world.context.sleep(120_000));
    expect(world.records.filter(({ endedAt }) => endedAt > 1005e6)).toEqual([]);
  });
});

describe('the option `targets` of faults on links', () => {
  test('limits them to links to one node, or to all', async () => {
    const world = createWorld();
    for (const to of ['payment-1', 'payment-2', 'replica-1'])
      world.every(100, () => void world.call({ ...effect, to }));
    const one = await world.inject(latency, { to: 'payment', targets: 'one', requestMs: 50 });
    expect(one.targets).toEqual(['order-1->payment-1']);
    const all = await world.inject(latency, { to: 'payment', targets: 'all', requestMs: 50 });
    expect(all.targets).toEqual(['order-1->payment-1', 'order-1->payment-2']);
  });
});

describe('a latency longer than the timeout of callers', () => {
  test('is proven by a request that the proxy finished after its caller had gone', async () => {
    const world = createWorld();
    world.at(3900, () => void world.call(effect));
    const record = await world.inject(latency, { responseMs: 3500, durationMs: 4000 });
    expect(allHold(record)).toBe(true);
    expect(world.rules.size).toBe(0);
    expect(world.nowMs()).toBeLessThan(8000);
  });
});
