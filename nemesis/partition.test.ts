import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { delay } from '../proxy/protocols/http1/link/test-support/index.ts';
import { bridge, type Cut, halves, isolate, ring } from './cuts.ts';
import { partition } from './faults/partition.ts';
import { allHold, createWorld, type World } from './test-support/index.ts';

const replicas = ['replica-1', 'replica-2', 'replica-3', 'replica-4', 'replica-5'];
const otherNodes = ['order-1', 'order-2', 'order-3', 'payment-1', 'payment-2'];
const cluster = { nodes: [...replicas, ...otherNodes], replicas };
const randomNumbers = fc.array(fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), {
  minLength: 30,
  maxLength: 30,
});

function randomFrom(values: readonly number[]): () => number {
  let next = 0;
  return () => values[next++ % values.length] ?? 0;
}

const reaches = (cut: Cut, from: string, to: string): boolean => cut({ from, to }) === undefined;
const reachable = (cut: Cut, from: string): readonly string[] => replicas.filter((to) => reaches(cut, from, to));

describe('a cut', () => {
  test('around a node leaves only its links to clients, and the links between the other nodes', () => {
    const { cut } = isolate(['replica-2'], cluster, false);
    expect(cut({ from: 'order-1', to: 'replica-2' })).toBe('request');
    expect(cut({ from: 'replica-2', to: 'order-1' })).toBe('request');
    expect(cut({ from: 'order-1', to: 'replica-1' })).toBeUndefined();
    expect(cut({ from: 'client', to: 'replica-2' })).toBeUndefined();
  });

  test('that is one-way loses only the requests and the responses of the first side', () => {
    const { cut } = isolate(['order-1'], cluster, true);
    expect(cut({ from: 'order-1', to: 'payment-1' })).toBe('request');
    expect(cut({ from: 'order-2', to: 'order-1' })).toBe('response');
  });

  test('in halves leaves a majority of the replicas on one side, for all random numbers', async () => {
    await fc.assert(
      fc.property(randomNumbers, (values) => {
        const { cut } = halves(cluster, false, randomFrom(values));
        const seen = otherNodes.map((node) => reachable(cut, node).length);
        expect([...new Set(seen)].sort()).toEqual([2, 3]);
        for (const from of cluster.nodes)
          for (const to of cluster.nodes) expect(reaches(cut, from, to)).toBe(reaches(cut, to, from));
      }),
    );
  });

  test('in a ring leaves every node a majority of the replicas, but not all nodes the same one', async () => {
    await fc.assert(
      fc.property(randomNumbers, (values) => {
        const { cut } = ring(cluster, false, randomFrom(values));
        const views = otherNodes.map((node) => reachable(cut, node));
        for (const view of views) expect(view).toHaveLength(3);
        expect(new Set(views.map(String)).size).toBeGreaterThan(1);
      }),
    );
  });

  test('with a bridge leaves one replica that all nodes reach, and two sides that do not reach each other', async () => {
    await fc.assert(
      fc.property(randomNumbers, (values) => {
        const { cut } = bridge(cluster, false, randomFrom(values));
        const bridges = replicas.filter((replica) => cluster.nodes.every((node) => reaches(cut, node, replica)));
        expect(bridges).toHaveLength(1);
        const views = new Set(otherNodes.map((node) => String(reachable(cut, node))));
        expect(views.size).toBe(2);
      }),
    );
  });
});

/** Ten times a second, every other node sends a request to every replica, and an order node sends one to payment. */
function load(world: World): void {
  const { replicas: replicaNodes, nodes } = world.context.target;
  world.every(100, () => {
    for (const from of nodes.filter((node) => !node.startsWith('replica')))
      for (const to of replicaNodes) void world.call({ from, to });
    void world.call({ from: 'order-1', to: 'payment-1', kind: 'effect' });
    void world.call({ from: 'client', to: 'order-2' });
  });
}

describe('partition', () => {
  test('cuts a node off, proves it by what waited, and heals', async () => {
    const world = createWorld();
    load(world);
    const record = await world.inject(partition, { targets: 'replica-3', durationMs: 3000 });
    expect(allHold(record)).toBe(true);
    expect(record.targets).toContain('order-1->replica-3');
    const arrivedMs = world.records.flatMap(({ to, forwardedAt = 0 }) =>
      to === 'replica-3' ? [forwardedAt / 1e6] : [],
    );
    expect(Math.min(...arrivedMs.filter((ms) => ms > 0))).toBeGreaterThanOrEqual(3000);
    const { outcome } = await world.run(world.call({ from: 'order-1', to: 'replica-3' }));
    expect(outcome).toBe('completed');
  });

  test('resets requests in mode refuse, proves it, and heals', async () => {
    const world = createWorld();
    load(world);
    const record = await world.inject(partition, { targets: 'replica-3', mode: 'refuse', durationMs: 3000 });
    expect(allHold(record)).toBe(true);
    expect(record.targets).toContain('order-1->replica-3');
    const lost = world.records.filter(({ faults }) => faults.includes('partitioned'));
    expect(lost.every(({ to, forwardedAt }) => to === 'replica-3' && forwardedAt === undefined)).toBe(true);
    expect(world.rules.size).toBe(0);
    const { outcome } = await world.run(world.call({ from: 'order-1', to: 'replica-3' }));
    expect(outcome).toBe('completed');
  });

  test('gives callers no response until they give up or the partition heals, and then delivers what they sent', async () => {
    const world = createWorld();
    const ends: (readonly [string, number])[] = [];
    for (const atMs of [100, 2900]) {
      world.at(
        atMs,
        () =>
          void world
            .call({ from: 'order-1', to: 'replica-1' })
            .then(({ outcome }) => ends.push([outcome, world.nowMs()])),
      );
    }
    expect(allHold(await world.inject(partition, { targets: 'replica-1', durationMs: 3000 }))).toBe(true);
    await world.run(world.context.sleep(10));
    expect(ends).toEqual([
      ['caller-closed', 1100],
      ['completed', 3001],
    ]);
  });

  test('always isolates a replica if the target has no leader', async () => {
    const world = createWorld({
      random: () => 0,
      target: { leaderless: true, leader: () => Promise.resolve(undefined) },
    });
    load(world);
    expect((await world.inject(partition)).facts['partition']).toMatch(/^replica-\d cut off/);
  });

  test('isolates one replica or the leader if no node is named', async () => {
    const isReplica = createWorld({ random: () => 0.6 });
    load(isReplica);
    expect((await isReplica.inject(partition)).proofs[0]?.claim).toContain('replica-2 cut off');
    const isLeader = createWorld({ random: () => 0.4 });
    load(isLeader);
    expect((await isLeader.inject(partition)).proofs[0]?.claim).toContain('order-2 cut off');
  });

  test.each(['halves', 'ring', 'bridge'])('of kind %s loses requests and lets none through', async (kind) => {
    const world = createWorld({ random: randomFrom([0.3, 0.9, 0.1, 0.7]) });
    load(world);
    expect(allHold(await world.inject(partition, { kind }))).toBe(true);
  });

  test('of one link and one way delivers the requests and loses the responses', async () => {
    const world = createWorld();
    load(world);
    const record = await world.inject(partition, {
      kind: 'edge',
      from: 'payment',
      to: 'order',
      oneWay: true,
      mode: 'refuse',
    });
    expect(allHold(record)).toBe(true);
    expect(world.records.filter(({ kind, faults }) => kind === 'effect' && faults.length > 0)[0]).toMatchObject({
      outcome: 'dropped',
      status: 200,
      respondedAt: expect.any(Number) as number,
    });
  });

  test('cuts clients off from a node, at the proxies even where nodes have packet filters', async () => {
    const world = createWorld();
    const network = { cut: () => Promise.reject(new Error('clients have no packet filter')) };
    Object.assign(world.context.driver, { network });
    load(world);
    const record = await world.inject(partition, { kind: 'edge', from: 'client', to: 'order-2' });
    expect(allHold(record)).toBe(true);
    expect(record.proofs[0]?.claim).toContain('client cut off from order-2');
  });

  test('is not proven when nothing had to cross the cut', async () => {
    expect(allHold(await createWorld().inject(partition, { targets: 'replica-1' }))).toBe(false);
  });

  test('in mode refuse is not proven when another fault let a request through, but it is when that fault stopped it', async () => {
    const world = createWorld();
    world.context.plane.addRule({ id: 'first', decide: () => ({ label: 'delayed', ...delay({ requestMs: 5 }) }) });
    load(world);
    const record = await world.inject(partition, { targets: 'replica-1', mode: 'refuse' });
    expect(record.proofs.map(({ holds }) => holds)).toEqual([false, false]);

    const other = createWorld();
    other.context.plane.addRule({
      id: 'first',
      decide: ({ kind }) =>
        kind === 'effect'
          ? { label: 'error-injected', does: 'answer', response: { status: 503, headers: {}, body: '' } }
          : undefined,
    });
    load(other);
    expect(allHold(await other.inject(partition, { targets: 'order-1', mode: 'refuse' }))).toBe(true);
  });

  test('heals at once when the run is stopped', async () => {
    const world = createWorld();
    load(world);
    world.at(500, () => world.abort());
    await world.inject(partition, { targets: 'all', durationMs: 60_000 });
    expect(world.rules.size).toBe(0);
    expect(world.nowMs()).toBe(500);
  });

  test.each([{ kind: 'star' }, { mode: 'loud' }, { kind: 'edge' }, { kind: 'edge', from: 'order', to: 'broker' }])(
    'rejects %o',
    async (options) => {
      await expect(createWorld().inject(partition, options)).rejects.toThrow(/expected|needs|neither/);
    },
  );
});
