import { describe, expect, it } from 'vitest';
import { resolveConfig } from '../../config/index.ts';
import { problemOf, testCatalogue } from '../../config/test-support/index.ts';
import { registry } from '../../registry.ts';
import { completeTarget } from '../../system/complete-target.ts';
import type { Target } from '../../system/index.ts';
import type { Workload } from '../../workloads/index.ts';
import { refuseWithoutSuccessor, withObservedVariants } from './observed.ts';
import { scheduled } from './schedule.ts';

const { nemeses } = registry;

const catalogue = { ...testCatalogue, nemeses };

function configOf(flags: Readonly<Record<string, string>>) {
  return resolveConfig({
    flags: { seed: '5', time: '60', ...flags },
    environment: {},
    catalogue,
    drawSeed: () => 1,
    readText: (file) => {
      throw new Error(`this test must not read a file, but it read ${file}`);
    },
    readSchedule: (file) => {
      throw new Error(`this test must not read a schedule, but it read ${file}`);
    },
  });
}

const planOf = (flags: Readonly<Record<string, string>>, target: Target = registry.targets[0] as Target) =>
  scheduled(configOf(flags), target, registry);

const attached = { driver: 'docker', attach: 'pipeline' };

describe('the schedule of a configuration', () => {
  it('is the same for the same seed, and different for another', () => {
    const flags = { nemesis: 'kill,clock-skew,random-pair' };
    expect(planOf(flags)).toEqual(planOf(flags));
    expect(planOf({ ...flags, seed: '6' })).not.toEqual(planOf(flags));
  });

  it.each([
    { nemesis: 'kill:targets=replica-9' },
    { nemesis: 'latency:from=nobody' },
    { nemesis: 'pause:role=leader' },
    { nemesis: 'disk-full', 'nemesis-targets': 'most' },
  ])('is refused when it names a node or role that the target does not have: %o', (flags) => {
    expect(problemOf(() => planOf(flags))).toMatchObject({
      code: 'unknown-name',
      expected: expect.stringContaining('a role'),
    });
  });

  it.each([
    { nemesis: 'kill:targets=leaders' },
    { nemesis: 'latency:from=order-1:to=payment' },
    { nemesis: 'pause', 'nemesis-targets': 'inventory-2' },
  ])('accepts the names of nodes and roles, and choices such as leaders: %o', (flags) => {
    expect(planOf(flags).faults.length).toBeGreaterThan(0);
  });

  it.each(['pause,kill:targets=leaders,restart', 'partition', 'none'])(
    'is planned for nodes that already run: %s',
    (nemesis) => {
      expect(() => planOf({ ...attached, nemesis })).not.toThrow();
    },
  );

  it.each([
    ['pause-leader', 'pause-leader acts on calls'],
    ['pause,lost-response', 'lost-response acts on calls'],
    ['random-pair', 'random-pair acts on calls'],
    ['retry-storm', 'retry-storm acts on calls'],
    ['partition:by=proxies', 'partition acts on calls'],
    ['partition:mode=refuse', 'partition acts on calls'],
    ['clock-skew', 'clock-skew breaks clocks'],
  ])(
    'is refused for nodes that already run when it needs proxies or switches of the harness: %s',
    (nemesis, happened) => {
      expect(problemOf(() => planOf({ ...attached, nemesis, time: '120' }))).toMatchObject({
        code: 'unsupported-fault',
        happened: expect.stringContaining(happened),
        expected: expect.stringMatching(/: pause, kill, restart, deploy, partition, none$/),
      });
    },
  );

  it('is refused when the load is too short for a fault, with advice on a sufficient time', () => {
    const tooLong = { nemesis: 'pause:durationMs=20000', time: '20' };
    const { code, advice } = problemOf(() => planOf(tooLong));
    expect(code).toBe('run-too-short');
    const enough = advice?.replace('--time ', '') ?? '';
    expect(planOf({ ...tooLong, time: enough }).faults).toHaveLength(1);
  });
});

describe('the schedule for a target that defines only its nodes', () => {
  const plain = completeTarget(
    { name: 'plain', nodes: { store: 3 }, clientRole: 'store', start: () => ({ argv: ['store'], env: {} }) },
    registry.conventions,
  );

  it.each([
    'kill',
    'pause:targets=minority',
    'partition',
    'latency',
    'slow:targets=store-1',
    'error-burst:kind=',
    'error-burst',
    'lost-response',
    'lost-response:kind=POST',
    'latency:kind=INSERT',
    'latency:key=r-1',
    'duplicate',
    'none',
  ])('can have faults of nodes and of all calls: %s', (nemesis) => {
    expect(() => planOf({ nemesis }, plain)).not.toThrow();
  });

  it.each([
    ['pause-leader', '`leader`, `leaderScope`, `replicaTokens`, `classify`, `finalReads`'],
    ['kill:targets=leaders', '`leader`,'],
    ['retry-storm', '`retries`, `classify`,'],
  ])('is refused for %s, with the missing parts of the definition', (nemesis, parts) => {
    const { code, happened, expected } = problemOf(() => planOf({ nemesis, time: '120' }, plain));
    expect(code).toBe('unsupported-fault');
    expect(happened).toContain('the target plain');
    expect(expected).toContain(`a target with ${parts}`);
    expect(expected).toMatch(
      /: pause, kill, restart, deploy, lost-response, .*, partition, lost-connection, random-pair, none$/,
    );
    expect(expected).not.toMatch(/pause-leader|retry-storm/);
  });

  const shop = completeTarget(
    {
      name: 'shop',
      nodes: { api: 2, db: 1, broker: 1 },
      ports: { api: { port: 80 }, db: { port: 5432 }, broker: { port: 1234, protocol: 'amqp' } },
      clientRole: 'api',
      start: () => ({ argv: ['shop'], env: {} }),
    },
    registry.conventions,
  );
  const led: Target = { ...plain, leader: () => Promise.resolve(undefined) };

  it.each([
    [['kill api', 'pause api', 'pause broker', 'pause db'], {}, shop],
    [['kill db', 'pause db'], { 'nemesis-targets': 'db' }, shop],
    [['kill leaders', 'kill store', 'partition leaders', 'pause store'], {}, led],
  ])('has random pairs of a request and %j', (expected, flags, target) => {
    const { faults } = planOf({ nemesis: 'random-pair', time: '600', ...flags }, target);
    const ofNodes = faults.filter(({ number }) => number === undefined);
    const names = ofNodes.map(({ nemesis, options }) => `${nemesis} ${options['role'] || options['targets']}`);
    expect(new Set(names)).toEqual(new Set(expected));
    expect(faults).toHaveLength(2 * ofNodes.length);
    for (const [at, { atMs }] of ofNodes.entries())
      expect(atMs - (faults[2 * at]?.atMs ?? 0)).toBeLessThanOrEqual(2000);
  });

  const pairs = { nemesis: 'random-pair', time: '120' };
  const pairsFor = (journeys: readonly { hasCheck: boolean }[] | undefined, flags = {}, target = shop) => {
    const setting = { config: configOf({ ...pairs, ...flags }), target, workload: { journeys } as Workload };
    const observing = withObservedVariants(registry, setting);
    const plan = scheduled(setting.config, target, observing);
    refuseWithoutSuccessor(plan, observing, setting);
    return plan;
  };

  it('draws takeovers and storms for a journey without a check, and counts each kind', () => {
    const ids = pairsFor([{ hasCheck: false }]).faults.map(({ id }) => id.replace('random-pair-', ''));
    expect(ids.filter((id) => /leader|storm/.test(id))).toEqual([
      '1-pause-leader-1',
      '2-retry-storm-1',
      '5-pause-leader-2',
      '6-retry-storm-2',
    ]);
  });

  it('does not refuse random pairs in a short run, or if each role has one node', () => {
    const single: Target = { ...shop, nodes: (config) => shop.nodes(config).slice(1) };
    expect(pairsFor([{ hasCheck: false }], { time: '10' }, single).faults).toHaveLength(2);
  });

  it('draws neither for a workload, for journeys with checks, or for named nodes', () => {
    const named = { 'nemesis-targets': 'db' };
    expect(pairsFor(undefined)).toEqual(planOf(pairs, shop));
    expect(pairsFor([{ hasCheck: true }])).toEqual(planOf(pairs, shop));
    expect(pairsFor([{ hasCheck: false }], named)).toEqual(planOf({ ...pairs, ...named }, shop));
  });

  it('can have faults of commands, unless every port is declared to speak a protocol without them', () => {
    const speaking = (protocol: string) => ({ ...plain, ports: { store: { port: 5432, protocol } } });
    const database = speaking('postgres');
    for (const nemesis of [
      'lost-response:kind=COMMIT',
      'error-burst:kind=INSERT:status=reset',
      'latency:kind=COMMIT',
    ]) {
      expect(() => planOf({ nemesis, time: '120' }, database)).not.toThrow();
      expect(() => planOf({ nemesis, time: '120' }, speaking('tcp'))).not.toThrow();
      expect(problemOf(() => planOf({ nemesis, time: '120' }, speaking('http1'))).expected).toContain('`classify`');
    }
    expect(planOf({ nemesis: 'lost-response', time: '120' }, database).faults).not.toHaveLength(0);
  });

  it('is refused too when it was planned for another target', () => {
    const plan = planOf({ nemesis: 'pause-leader' });
    expect(problemOf(() => scheduled(configOf({ nemesis: 'none' }), plain, registry, plan)).code).toBe(
      'unsupported-fault',
    );
  });
});
