import { describe, expect, it } from 'vitest';
import { cases } from '../../tests/test-support/cases.ts';
import { bugs } from '../bugs/index.ts';
import { components } from '../components.ts';
import { defined } from '../runtime/defined.ts';
import { seededRandom } from '../runtime/virtual/random.ts';
import type { CallPlan, Fate } from '../runtime/virtual.ts';
import { type ListOperation, listViolations } from '../test-support/append-list.ts';
import { type ClusterOptions, startCluster } from '../test-support/cluster.ts';
import type { ChangeOutcome, Registers } from './index.ts';

const key = 'register/list';
const asList = (value: unknown): readonly string[] => (value ?? []) as readonly string[];

function append(
  registers: Registers,
  id: string,
  options: { deadlineMs: number; onlyAtLength?: number },
): Promise<ChangeOutcome<readonly string[] | undefined>> {
  const { deadlineMs, onlyAtLength } = options;
  return registers.change<readonly string[] | undefined>(
    key,
    (value) => {
      const list = asList(value);
      if (onlyAtLength !== undefined && list.length !== onlyAtLength) return { kind: 'keep', result: undefined };
      const next = [...list, id];
      return { kind: 'set', value: next, result: next };
    },
    { deadlineMs },
  );
}

const faultyFates: readonly Fate[] = [
  'request-dropped',
  'response-dropped',
  'request-broken',
  'response-broken',
  'duplicated',
];

interface Run {
  readonly violations: readonly string[];
  readonly outcomes: Readonly<Record<string, number>>;
}

/**
 * Three proposers append to one list and read it. Meanwhile messages are lost, delayed and duplicated, and replicas and
 * proposers crash and restart. After the faults have ended, the list is read one last time.
 */
async function runListClients(options: ClusterOptions & { readonly withoutFaults?: boolean }): Promise<Run> {
  const cluster = await startCluster({ syncMs: 1, replicaTimeoutMs: 60, compactBytesMin: 3_000, ...options });
  const { world, replicas } = cluster;
  const random = seededRandom(options.seed, 'storm');
  const randomBelow = (n: number): number => Math.floor(random.uniform() * n);
  const faultsEndAtMs = 1_200;
  const deadlineMs = options.withoutFaults === true ? 2_000 : 250;
  const faultsActive = (): boolean => options.withoutFaults !== true && world.nowMs() < faultsEndAtMs;
  world.network.planCall = (): CallPlan => {
    if (!faultsActive()) return { requestMs: 1 + randomBelow(4), responseMs: 1 + randomBelow(4) };
    const fate = random.uniform() < 0.12 ? faultyFates[randomBelow(faultyFates.length)] : undefined;
    const slow = random.uniform() < 0.1 ? 80 : 12;
    return { requestMs: 1 + randomBelow(slow), responseMs: 1 + randomBelow(slow), ...defined({ fate }) };
  };

  const operations: ListOperation[] = [];
  const outcomes: Record<string, number> = {};
  let operationCount = 0;
  const record = async (
    kind: ListOperation['kind'],
    id: string,
    run: Promise<ChangeOutcome<readonly string[] | undefined>>,
  ): Promise<number | undefined> => {
    const invokedMs = world.nowMs();
    const index =
      operations.push({ id, kind, invokedMs, returnedMs: Number.POSITIVE_INFINITY, outcome: 'unknown' }) - 1;
    const outcome = await run;
    const label = outcome.kind === 'done' && outcome.result === undefined ? 'kept' : outcome.kind;
    outcomes[`${kind} ${label}`] = (outcomes[`${kind} ${label}`] ?? 0) + 1;
    const list = outcome.kind === 'done' ? outcome.result : undefined;
    const common = { id, kind, invokedMs, returnedMs: world.nowMs() };
    if (label === 'indeterminate') operations[index] = { ...common, outcome: 'unknown' };
    else
      operations[index] = list === undefined ? { ...common, outcome: 'refused' } : { ...common, outcome: 'done', list };
    return list?.length;
  };
  const read = async (registers: Registers): Promise<ChangeOutcome<readonly string[]>> => {
    const outcome = await registers.read(key, { deadlineMs });
    return outcome.kind === 'done' ? { ...outcome, result: asList(outcome.result) } : outcome;
  };
  const client = async (name: string): Promise<void> => {
    const { timers } = cluster.node(name).runtime;
    const registers = cluster.registersOn(name);
    let lastSeen: number | undefined;
    while (world.nowMs() < faultsEndAtMs + 100) {
      const id = `${name}.${operationCount++}`;
      const dice = random.uniform();
      if (dice < 0.4) lastSeen = (await record('read', id, read(registers))) ?? lastSeen;
      else if (dice < 0.7) lastSeen = (await record('append', id, append(registers, id, { deadlineMs }))) ?? lastSeen;
      else
        lastSeen =
          (await record('append', id, append(registers, id, { deadlineMs, onlyAtLength: lastSeen ?? 0 }))) ?? lastSeen;
      await timers.sleep(randomBelow(15));
    }
  };
  const proposers = ['proposer-1', 'proposer-2', 'proposer-3'];
  for (const name of proposers) void client(name);

  const tails = ['lost', 'cut', 'garbled'] as const;
  while (faultsActive()) {
    await world.advance(60 + randomBelow(120));
    if (!faultsActive()) break;
    const victim = replicas[randomBelow(replicas.length)] as string;
    if (random.uniform() < 0.7) {
      cluster.crash(victim, tails[randomBelow(3)] ?? 'lost');
      await world.advance(randomBelow(100));
      await world.until(cluster.startReplica(victim));
    } else {
      const proposer = proposers[randomBelow(3)] as string;
      cluster.node(proposer).crash();
      void client(proposer);
    }
  }
  await world.advance(faultsEndAtMs + 100 + 2 * deadlineMs - world.nowMs());
  const final = await world.until(cluster.registersOn('reader').read(key, { deadlineMs: 5_000 }));
  if (final.kind !== 'done') throw new Error(`the final read is ${final.kind}`);
  return { violations: listViolations(operations, asList(final.result)), outcomes };
}

describe('the list checker', () => {
  const done = { outcome: 'done', kind: 'append' } as const;
  it.each<[string, readonly ListOperation[], readonly string[]]>([
    ['an acknowledged append that is lost', [{ ...done, id: 'a', invokedMs: 0, returnedMs: 1, list: ['a'] }], []],
    ['an append that took effect twice', [], ['a', 'a']],
    [
      'a refused append that took effect',
      [{ ...done, id: 'a', invokedMs: 0, returnedMs: 1, outcome: 'refused' }],
      ['a'],
    ],
    [
      'a read of a value that never existed',
      [{ id: 'r', kind: 'read', outcome: 'done', invokedMs: 0, returnedMs: 1, list: ['b'] }],
      ['a', 'b'],
    ],
    [
      'a stale read',
      [
        { ...done, id: 'a', invokedMs: 0, returnedMs: 1 },
        { id: 'r', kind: 'read', outcome: 'done', invokedMs: 2, returnedMs: 3, list: [] },
      ],
      ['a'],
    ],
    [
      'a read older than an earlier read',
      [
        { id: 'r1', kind: 'read', outcome: 'done', invokedMs: 0, returnedMs: 1, list: ['a'] },
        { id: 'r2', kind: 'read', outcome: 'done', invokedMs: 2, returnedMs: 3, list: [] },
      ],
      ['a'],
    ],
    [
      'a read of a later append',
      [
        { id: 'r', kind: 'read', outcome: 'done', invokedMs: 0, returnedMs: 1, list: ['a'] },
        { ...done, id: 'a', invokedMs: 2, returnedMs: 3 },
      ],
      ['a'],
    ],
  ])('notices %s', (_violation, operations, final) => {
    expect(listViolations(operations, final)).not.toEqual([]);
  });
});

describe('quorum registers with lost, late and duplicated messages and crashing replicas and proposers', () => {
  const sizes: readonly {
    readonly replicas: number;
    readonly read: number;
    readonly write: number;
    readonly seeds: number;
  }[] = [
    { replicas: 3, read: 2, write: 2, seeds: 100 },
    { replicas: 3, read: 1, write: 3, seeds: 30 },
    { replicas: 3, read: 3, write: 1, seeds: 30 },
    { replicas: 5, read: 3, write: 3, seeds: 25 },
    { replicas: 5, read: 2, write: 4, seeds: 25 },
  ];
  it.each(sizes)(
    'are linearizable with $replicas replicas, R = $read, W = $write',
    { timeout: 120_000 },
    async ({ replicas, read, write, seeds }) => {
      // The faults must have had an effect: every kind of outcome occurs.
      const unseen = new Set(['read done', 'append done', 'append kept', 'append indeterminate', 'append unavailable']);
      const check = async (seed: number): Promise<void> => {
        const run = await runListClients({ seed, replicas, quorum: { read, write } });
        expect(run.violations, `seed ${seed}`).toEqual([]);
        for (const [label, count] of Object.entries(run.outcomes)) if (count > 0) unseen.delete(label);
      };
      for (const seed of cases(seeds)) await check(seed);
      // Five replicas seldom lose their majority, so the seeds of one day may lack that.
      for (let seed = 1; unseen.size > 0 && seed <= 100; seed += 1) await check(seed);
      expect([...unseen]).toEqual([]);
    },
  );

  it.each([
    'quorum-not-intersecting',
    'read-no-write-back',
    'read-one-replica',
    'forgets-unfinished-accepts',
    'retried-change-applied-twice',
    'skips-first-prepare',
    'skips-prepare-on-retry',
  ])('are not linearizable with the bug %s, and the same run detects that', { timeout: 60_000 }, async (name) => {
    const bug = bugs.find((candidate) => candidate.name === name);
    const { chooseQuorum, proposerRules } = bug?.apply(components, 'order-1') ?? components;
    let seedsCaught = 0;
    for (let seed = 1; seed <= 60 && seedsCaught < 2; seed += 1) {
      const { violations } = await runListClients({
        seed,
        quorum: chooseQuorum({ read: 2, write: 2 }, 3),
        rules: proposerRules,
      });
      if (violations.length > 0) seedsCaught += 1;
    }
    expect(seedsCaught).toBe(2);
  });

  it('lose and refuse nothing if there are no faults', async () => {
    for (const seed of cases(10)) {
      const { violations, outcomes } = await runListClients({ seed, withoutFaults: true });
      expect(violations).toEqual([]);
      expect(Object.keys(outcomes).sort()).toEqual(['append done', 'append kept', 'read done']);
    }
  });
});
