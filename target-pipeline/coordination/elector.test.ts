import { describe, expect, it } from 'vitest';
import { cases } from '../../tests/test-support/cases.ts';
import { seededRandom } from '../runtime/virtual/random.ts';
import type { CallPlan } from '../runtime/virtual.ts';
import { type Cluster, type ClusterOptions, startCluster } from '../test-support/cluster.ts';
import { Elector, electionRules, leaseTiming, type Term } from './index.ts';
import { candidateMayTakeAtMs, holderStopsAtMs } from './lease.ts';

const leaseMs = 1_000;
const timing = leaseTiming(leaseMs);

interface Action {
  readonly node: string;
  readonly token: number;
  readonly atMs: number;
}

interface Candidates {
  readonly cluster: Cluster;
  readonly electors: Map<string, Elector>;
  /** All terms, in the order they began. */
  readonly terms: { readonly node: string; readonly term: Term; readonly fencedReplicas: number }[];
  /** Every few milliseconds, each node that considers itself the leader adds an action. */
  readonly actions: Action[];
  start(node: string): Elector;
  leader(): string | undefined;
  waitForLeader(limitMs?: number): Promise<string>;
}

async function startCandidates(names: readonly string[], options: ClusterOptions): Promise<Candidates> {
  const cluster = await startCluster({ replicaTimeoutMs: 200, ...options });
  const { world } = cluster;
  const electors = new Map<string, Elector>();
  const terms: Candidates['terms'] = [];
  const actions: Action[] = [];
  const leader = (): string | undefined => [...electors].find(([, elector]) => elector.term() !== undefined)?.[0];
  const start = (node: string): Elector => {
    const { runtime } = cluster.node(node);
    const elector = new Elector(runtime, {
      scope: 'orders',
      node,
      registers: cluster.registersOn(node),
      timing,
      rules: electionRules,
      onElected: (term) => {
        const fencedReplicas = cluster.replicas.filter(
          (replica) => (cluster.acceptor(replica).fences()['orders'] ?? 0) >= term.fence.token,
        ).length;
        terms.push({ node, term, fencedReplicas });
      },
    });
    electors.set(node, elector);
    elector.start();
    void (async () => {
      for (;;) {
        await runtime.timers.sleep(7);
        const term = elector.term();
        if (term !== undefined) actions.push({ node, token: term.fence.token, atMs: world.nowMs() });
      }
    })();
    return elector;
  };
  for (const name of names) start(name);
  const waitForLeader = async (limitMs = 10 * leaseMs): Promise<string> => {
    const limitAtMs = world.nowMs() + limitMs;
    for (;;) {
      const current = leader();
      if (current !== undefined) return current;
      if (world.nowMs() > limitAtMs) throw new Error(`there is no leader after ${limitMs} ms`);
      await world.advance(5);
    }
  };
  return { cluster, electors, terms, actions, start, leader, waitForLeader };
}

const names = ['order-1', 'order-2', 'order-3'];

/** The tokens of all leases taken, in the order of the log. */
const tokensTaken = ({ cluster }: Candidates): readonly number[] =>
  cluster.world.logs.filter(({ event }) => event === 'leader.elected').map(({ fields }) => Number(fields['token']));

function expectOneLeaderAtATime({ actions }: Candidates, description: string): void {
  const overtaken = actions.find((action, index) => index > 0 && action.token < (actions[index - 1]?.token ?? 0));
  expect(overtaken, description).toBeUndefined();
  const nodesOfToken = new Map<number, Set<string>>();
  for (const { node, token } of actions) nodesOfToken.set(token, (nodesOfToken.get(token) ?? new Set()).add(node));
  for (const [token, nodes] of nodesOfToken) expect(nodes.size, `${description}: token ${token}`).toBe(1);
}

describe('lease timing', () => {
  it('makes the holder stop before a candidate may take over, even at the largest allowed clock drift', () => {
    const slow = 1 / (1 + timing.driftRate);
    const fast = 1 + timing.driftRate;
    // The worst case: the candidate has a fast clock and sees the renewal at the moment it is sent, and the holder has
    // a slow clock.
    const holderStops = holderStopsAtMs(timing, 0) / slow;
    const candidateTakes = candidateMayTakeAtMs(timing, 0) / fast;
    expect(holderStops).toBeLessThan(candidateTakes);
    expect(candidateTakes - holderStops).toBeGreaterThanOrEqual(timing.marginMs * 0.99);
  });
});

describe('an election', () => {
  it('has one winner, which leads only after a quorum has stored its token', async () => {
    for (const seed of cases(20)) {
      const run = await startCandidates(names, { seed });
      const { world } = run.cluster;
      await run.waitForLeader();
      await world.advance(5 * leaseMs);
      expect(run.terms.map(({ term }) => term.fence.token)).toEqual([1]);
      expect(run.terms[0]?.fencedReplicas).toBeGreaterThanOrEqual(2);
      expect(run.electors.get('order-2')?.knownLeader()).toEqual({ node: run.leader(), token: 1 });
    }
  });

  it('never has two active leaders, nor uses a token twice, despite lost messages, pauses, restarts and clock drift', {
    timeout: 120_000,
  }, async () => {
    let terms = 0;
    for (const seed of cases(40)) {
      const run = await startCandidates(names, { seed, syncMs: 1 });
      const { cluster } = run;
      const { world } = cluster;
      const random = seededRandom(seed, 'storm');
      const pick = <Item>(items: readonly Item[]): Item => items[Math.floor(random.uniform() * items.length)] as Item;
      for (const [index, rate] of [1 / (1 + timing.driftRate), 1, 1 + timing.driftRate].entries())
        cluster.node(names[(index + seed) % 3] as string).setClockRate(rate);
      let faultsEnded = false;
      world.network.planCall = (): CallPlan => {
        if (faultsEnded) return {};
        const lost = random.uniform() < 0.05;
        return {
          requestMs: 1 + random.uniform() * 30,
          responseMs: 1 + random.uniform() * 30,
          ...(lost ? { fate: pick(['request-dropped', 'response-dropped'] as const) } : {}),
        };
      };
      for (let fault = 0; fault < 12; fault += 1) {
        await world.advance(random.uniform() * 1.5 * leaseMs);
        const node = random.uniform() < 0.7 ? (run.leader() ?? pick(names)) : pick(names);
        switch (pick(['pause', 'restart', 'cut', 'replica'])) {
          case 'pause':
            cluster.node(node).pause();
            await world.advance(random.uniform() * 3 * leaseMs);
            cluster.node(node).resume();
            break;
          case 'restart':
            cluster.node(node).crash();
            run.start(node);
            break;
          case 'cut':
            world.network.partition([[node], cluster.replicas]);
            await world.advance(random.uniform() * 2 * leaseMs);
            world.network.heal();
            break;
          default: {
            const replica = pick(cluster.replicas);
            cluster.crash(replica, 'cut');
            await world.until(cluster.startReplica(replica));
          }
        }
      }
      faultsEnded = true;
      await run.waitForLeader();
      await world.advance(2 * leaseMs);
      expectOneLeaderAtATime(run, `seed ${seed}`);
      const taken = tokensTaken(run);
      expect(new Set(taken).size, `seed ${seed}`).toBe(taken.length);
      // A node can be paused between taking a lease and logging that. Its log line may then come after the next
      // leader's, but it never leads.
      const led = run.terms.map(({ term }) => term.fence.token);
      expect(led, `seed ${seed}`).toEqual([...led].sort((a, b) => a - b));
      for (const { fencedReplicas } of run.terms) expect(fencedReplicas).toBeGreaterThanOrEqual(2);
      terms += run.terms.length;
    }
    expect(terms / cases(40).length).toBeGreaterThan(2.5);
  });

  it('takes over a lease only after it has seen no renewal for longer than the lease', async () => {
    const run = await startCandidates(names, { seed: 3 });
    const { world } = run.cluster;
    const leader = await run.waitForLeader();
    await world.advance(3 * leaseMs);
    run.cluster.node(leader).pause();
    const pausedAtMs = world.nowMs();
    const others = names.filter((name) => name !== leader);
    while (!others.some((name) => run.electors.get(name)?.term() !== undefined)) await world.advance(1);
    // When the leader is paused, its last renewal can be up to a quarter of the lease old.
    expect(world.nowMs() - pausedAtMs).toBeGreaterThan(leaseMs * 0.7);
    expect(world.nowMs() - pausedAtMs).toBeLessThan(leaseMs * 2);
  });

  it('is not won by a new candidate before it has watched the lease for its whole length', async () => {
    const run = await startCandidates(['order-1'], { seed: 1 });
    await run.waitForLeader();
    run.cluster.node('order-1').pause();
    // A new candidate can't know how old the lease is, so it must wait as long as the others.
    const startedAtMs = run.cluster.world.nowMs();
    const newcomer = run.start('order-2');
    while (newcomer.term() === undefined) await run.cluster.world.advance(1);
    expect(run.cluster.world.nowMs() - startedAtMs).toBeGreaterThan(leaseMs);
  });
});

describe('the holder of a lease', () => {
  it('keeps the lease even if each renewal takes two fifths of its length', async () => {
    const run = await startCandidates(names, { seed: 5, replicaTimeoutMs: leaseMs });
    const { world } = run.cluster;
    const leader = await run.waitForLeader();
    await world.advance(leaseMs);
    // A renewal is a prepare and an accept, and each takes two tenths of the lease.
    world.network.planCall = () => ({ requestMs: leaseMs / 10, responseMs: leaseMs / 10 });
    await world.advance(20 * leaseMs);
    expect([run.leader(), tokensTaken(run)]).toEqual([leader, [1]]);
  });

  it('does not act after a pause longer than its lease, and the signal of its term is aborted', async () => {
    const run = await startCandidates(names, { seed: 5 });
    const { world } = run.cluster;
    const leader = await run.waitForLeader();
    const term = run.terms[0]?.term;
    run.cluster.node(leader).pause();
    await world.advance(3 * leaseMs);
    const actsBefore = run.actions.filter(({ node }) => node === leader).length;
    run.cluster.node(leader).resume();
    await world.advance(20);
    expect(run.actions.filter(({ node }) => node === leader)).toHaveLength(actsBefore);
    expect([term?.isValid(), term?.signal.aborted, term?.remainingMs()]).toEqual([false, true, 0]);
    const refused = await world.until(
      term?.change(run.cluster.registersOn(leader), 'order/1', () => ({ kind: 'set', value: 1, result: 1 }), 500) ??
        Promise.reject(new Error('no term')),
    );
    expect(refused).toMatchObject({ kind: 'unavailable' });
  });

  it('stops leading before another node can take over, if it can reach no quorum', async () => {
    const run = await startCandidates(names, { seed: 6 });
    const { world } = run.cluster;
    const leader = await run.waitForLeader();
    await world.advance(2 * leaseMs);
    world.network.partition([[leader], run.cluster.replicas]);
    await world.advance(leaseMs);
    expect(run.electors.get(leader)?.term()).toBeUndefined();
    expect(run.terms[0]?.term.signal.aborted).toBe(true);
    await run.waitForLeader();
    expectOneLeaderAtATime(run, 'cut leader');
  });

  it('keeps the lease as long as it renews it', async () => {
    const run = await startCandidates(names, { seed: 7 });
    await run.waitForLeader();
    await run.cluster.world.advance(30 * leaseMs);
    expect(tokensTaken(run)).toEqual([1]);
  });

  it('steps down when a replica rejects its token', async () => {
    const run = await startCandidates(['order-1'], { seed: 8 });
    await run.waitForLeader();
    const term = run.terms[0]?.term as Term;
    for (const replica of run.cluster.replicas)
      await run.cluster.acceptor(replica).raiseFence({ scope: 'orders', token: 9 }, 'test');
    const outcome = await run.cluster.world.until(
      term.change(run.cluster.registersOn('order-1'), 'order/1', () => ({ kind: 'set', value: 1, result: 1 }), 500),
    );
    expect(outcome).toMatchObject({ kind: 'fenced', highest: 9 });
    expect(term.isValid()).toBe(false);
    expect(run.cluster.world.logs.findLast(({ event }) => event === 'leader.stepped-down')?.fields).toMatchObject({
      token: 1,
      reason: 'fenced',
    });
  });

  it('gives the lease back when it stops, so that the next leader does not wait until it expires', async () => {
    const run = await startCandidates(names, { seed: 9 });
    const { world } = run.cluster;
    const leader = await run.waitForLeader();
    await world.advance(leaseMs);
    const elector = run.electors.get(leader) as Elector;
    run.electors.delete(leader);
    await world.until(elector.stop());
    const stoppedAtMs = world.nowMs();
    await run.waitForLeader();
    expect(world.nowMs() - stoppedAtMs).toBeLessThan(leaseMs / 2);
    expectOneLeaderAtATime(run, 'released');
    expect(tokensTaken(run)).toEqual([1, 2]);
  });

  it('never begins its term if it stops before a quorum has stored its token, and still gives the lease back', async () => {
    const run = await startCandidates(['order-1'], { seed: 10 });
    const { world } = run.cluster;
    world.network.planCall = ({ path }) => (path.includes('/fence/') ? { requestMs: 40 } : {});
    while (tokensTaken(run).length === 0) await world.advance(1);
    const elector = run.electors.get('order-1') as Elector;
    await world.until(elector.stop());
    const stoppedAtMs = world.nowMs();
    await world.advance(200);
    expect(run.terms).toEqual([]);
    run.electors.clear();
    run.start('order-2');
    await run.waitForLeader();
    expect(world.nowMs() - stoppedAtMs).toBeLessThan(leaseMs);
  });
});

describe('storing the token on the replicas', () => {
  it('is retried, with pauses, while no quorum responds', async () => {
    const run = await startCandidates(['order-1'], { seed: 11 });
    const { world } = run.cluster;
    world.network.planCall = ({ path, to }) =>
      path.includes('/fence/') && to !== 'replica-1' ? { fate: 'refused' } : {};
    while (tokensTaken(run).length === 0) await world.advance(1);
    await world.advance(leaseMs / 2);
    expect(run.terms).toEqual([]);
    expect(world.network.calls.filter(({ path }) => path.includes('/fence/')).length).toBeLessThan(30);
    world.network.planCall = () => ({});
    await world.advance(leaseMs / 4);
    expect(run.terms.map(({ fencedReplicas }) => fencedReplicas >= 2)).toEqual([true]);
  });

  it('continues after the term has begun, for each replica that was not reachable before', async () => {
    const run = await startCandidates(['order-1'], { seed: 12, replicas: 5, quorum: { read: 3, write: 3 } });
    const { world } = run.cluster;
    let reachable = false;
    world.network.planCall = ({ to }) =>
      to === 'replica-4' || (to === 'replica-5' && !reachable) ? { fate: 'request-dropped' } : {};
    await run.waitForLeader();
    await world.advance(leaseMs);
    expect(run.cluster.acceptor('replica-5').fences()).toEqual({});
    reachable = true;
    world.network.planCall = ({ to, path }) =>
      to === 'replica-4' || (to === 'replica-5' && !path.includes('/fence/')) ? { fate: 'request-dropped' } : {};
    await world.advance(leaseMs);
    expect(run.cluster.acceptor('replica-5').fences()).toEqual({ orders: 1 });
    expect(run.cluster.acceptor('replica-4').fences()).toEqual({});
  });

  it('ends the term at once if a replica already knows a higher token', async () => {
    const run = await startCandidates(['order-1'], { seed: 13 });
    for (const replica of run.cluster.replicas)
      await run.cluster.acceptor(replica).raiseFence({ scope: 'orders', token: 5 }, 'test');
    await run.cluster.world.advance(leaseMs);
    expect(run.terms).toEqual([]);
    expect(
      run.cluster.world.logs
        .filter(({ event }) => event === 'leader.stepped-down')
        .map(({ fields }) => fields['reason']),
    ).toContain('fenced');
  });
});
