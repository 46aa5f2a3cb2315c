import { describe, expect, test } from 'vitest';
import { allHold, createWorld, type World, type WorldOptions } from '../test-support/index.ts';
import { pauseLeader } from './pause-leader.ts';

/**
 * The old leader's lease ends 2.5 s after the leader is paused. Then a successor leads, and fences the replicas by
 * writing to them.
 */
interface ElectionOptions extends WorldOptions {
  readonly hasSuccessor?: boolean;
  /** Replicas that the successor reaches; all by default. */
  readonly reaches?: readonly string[];
  /** How long the successor only fences the replicas before it writes data. */
  readonly fencesOnlyMs?: number;
  /** A replica that refuses the old leader's connections once the successor leads. */
  readonly down?: string;
  /** How many writes in a row go to one object; one by default. */
  readonly writesPerObject?: number;
}

function createElection(options: ElectionOptions = {}): World {
  const tokens = new Map<string, number>();
  let pausedAtMs = Number.POSITIVE_INFINITY;
  const successorLeads = (): boolean => options.hasSuccessor !== false && world.nowMs() >= pausedAtMs + 2500;
  const world: World = createWorld({
    ...options,
    target: {
      leader: async () => (successorLeads() ? { node: 'order-2', token: 2 } : { node: 'order-1', token: 1 }),
      ...options.target,
    },
    definition: { replicaTokens: async () => tokens },
  });
  const { replicas } = world.context.target;
  let written = 0;
  world.every(20, () => {
    if (world.states.get('order-1') === 'paused') pausedAtMs = Math.min(pausedAtMs, world.nowMs());
    const currentLeader = successorLeads() ? { node: 'order-2', token: 2 } : { node: 'order-1', token: 1 };
    if (world.states.get(currentLeader.node) !== 'running') return;
    written += 1;
    for (const to of replicas) {
      const key = written % 5 === 1 ? 'lease/orders' : `order/${Math.floor(written / (options.writesPerObject ?? 1))}`;
      const fenceStatus = (): number => {
        const highest = tokens.get(to) ?? 1;
        if (currentLeader.token > highest) tokens.set(to, currentLeader.token);
        return currentLeader.token >= highest ? 200 : 412;
      };
      if (currentLeader.token === 1 || options.reaches === undefined || options.reaches.includes(to)) {
        const kind =
          currentLeader.token === 2 && world.nowMs() < pausedAtMs + 2500 + (options.fencesOnlyMs ?? 0)
            ? 'replica-fence'
            : 'replica-write';
        const isRefused = (): boolean => to === options.down && successorLeads() && currentLeader.token === 1;
        void world.call({
          from: currentLeader.node,
          to,
          kind,
          key,
          fencingToken: currentLeader.token,
          body: key,
          status: fenceStatus,
          isRefused,
        });
      }
    }
  });
  return world;
}

describe('pause-leader', () => {
  test('lets stale writes arrive at every replica after the successor has written, and proves each step', async () => {
    const world = createElection();
    const record = await world.inject(pauseLeader);
    expect(record.proofs.filter(({ holds }) => !holds)).toEqual([]);
    expect(record.targets).toEqual(['order-1']);
    expect(record.facts).toMatchObject({
      scope: 'orders',
      oldLeader: 'order-1',
      oldToken: 1,
      newLeader: 'order-2',
      newToken: 2,
    });
    const stale = world.records.filter(({ faults }) => faults.includes('held'));
    expect(new Set(stale.map(({ to }) => to)).size).toBe(3);
    for (const { status, forwardedAt } of stale) {
      expect(status).toBe(412);
      expect(forwardedAt).toBeGreaterThanOrEqual(Number(record.facts['resumedAt']));
    }
    const firstOfSuccessor = world.records.find(({ fencingToken, status }) => fencingToken === 2 && status === 200);
    expect(firstOfSuccessor?.endedAt).toBeLessThan(Number(record.facts['releasedAt']));
    expect(world.verbs).toEqual(['pause order-1', 'resume order-1']);
    expect(world.rules.size).toBe(0);
  });

  test('holds writes of several objects for every replica before it pauses', async () => {
    const world = createElection();
    const { facts } = await world.inject(pauseLeader);
    const heldKeys = facts['heldKeys'] as readonly string[];
    expect(heldKeys.length).toBeGreaterThanOrEqual(3);
    expect(heldKeys).not.toContain('lease/orders');
    for (const replica of world.context.target.replicas) {
      const held = world.records
        .filter(({ faults, to }) => faults.includes('held') && to === replica)
        .map(({ key }) => key);
      expect(held).toEqual(expect.arrayContaining([...heldKeys]));
    }
  });

  test('stops objects after one, two and three writes, so that the successor has something to go on with', async () => {
    const world = createElection({ writesPerObject: 5 });
    const { facts } = await world.inject(pauseLeader);
    const writesBeforeHold = (facts['heldKeys'] as readonly string[]).map(
      (held) =>
        world.records.filter(({ key, to, status }) => key === held && to === 'replica-1' && status === 200).length,
    );
    expect(writesBeforeHold.slice(0, 3)).toEqual([1, 2, 3]);
    // The successor may never learn of these objects, so only fencing protects them.
    expect(writesBeforeHold).toContain(0);
    expect(
      world.records.filter(({ key, faults }) => key === 'lease/orders' && faults.includes('held')).length,
    ).toBeGreaterThan(0);
  });

  test('holds a write to a new object also if enough others are held already', async () => {
    const world = createElection({ writesPerObject: 5 });
    const { facts } = await world.inject(pauseLeader, { heldKeys: 2 });
    const isNew = (held: string): boolean =>
      !world.records.some(({ key, fencingToken, status }) => key === held && fencingToken === 1 && status === 200);
    expect((facts['heldKeys'] as readonly string[]).map(isNew).slice(0, 3)).toEqual([false, false, true]);
  });

  test('does not take an object for new whose earlier writes came before the fault', async () => {
    const world = createElection({ writesPerObject: 1_000 });
    const write = (key: string) => () => {
      for (const to of world.context.target.replicas)
        void world.call({ from: 'order-1', to, kind: 'replica-write', key, fencingToken: 1 });
    };
    world.at(200, write('order/slow'));
    world.at(600, write('order/new'));
    const { facts } = await world.inject(pauseLeader, { heldKeys: 1 });
    expect(facts['heldKeys']).toEqual(['order/0', 'order/slow', 'order/new']);
    expect(Number(facts['pausedAt'])).toBeLessThan(700e6);
  });

  test('lets no retry of the resumed leader overtake its held writes, and delays nothing else', async () => {
    const world: World = createElection({
      writesPerObject: 1_000,
      driver: {
        resume: async () => {
          for (const key of ['order/0', 'order/other'])
            void world.call({ from: 'order-1', to: 'replica-2', kind: 'replica-prepare', key, fencingToken: 1 });
          await world.context.sleep(50);
        },
      },
    });
    const record = await world.inject(pauseLeader);
    await world.run(world.context.sleep(100));
    const prepareOf = (wanted: string) =>
      world.records.find(({ kind, key }) => kind === 'replica-prepare' && key === wanted);
    const stale = world.records.filter(({ faults }) => faults.includes('held'));
    expect(allHold(record)).toBe(true);
    expect(prepareOf('order/0')?.forwardedAt).toBeGreaterThanOrEqual(Math.max(...stale.map(({ endedAt }) => endedAt)));
    expect(prepareOf('order/other')?.faults).toEqual([]);
  });

  test('pauses a leader that is stuck at one object before a short lease can end', async () => {
    const world = createElection({ writesPerObject: 1_000 });
    const { facts } = await world.inject(pauseLeader);
    const firstHeld = Math.min(
      ...world.records.filter(({ faults }) => faults.includes('held')).map(({ receivedAt }) => receivedAt),
    );
    expect((Number(facts['pausedAt']) - firstHeld) / 1e6).toBeCloseTo(900, -2);
  });

  test('holds only writes under the token of the leader that it pauses', async () => {
    const world = createElection();
    world.every(
      30,
      () => void world.call({ from: 'order-1', to: 'replica-1', kind: 'replica-write', key: 'k', fencingToken: 9 }),
    );
    await world.inject(pauseLeader);
    expect(world.records.filter(({ fencingToken, faults }) => fencingToken === 9 && faults.length > 0)).toEqual([]);
  });

  test('waits until the successor has written', async () => {
    const world = createElection({ fencesOnlyMs: 2000 });
    const record = await world.inject(pauseLeader);
    expect(allHold(record)).toBe(true);
    expect(Number(record.facts['releasedAt'])).toBeGreaterThan(Number(record.facts['successorAt']) + 1900e6);
  });

  test('does not count a write as acknowledged that only one replica accepted', async () => {
    const record = await createElection({ reaches: ['replica-1'] }).inject(pauseLeader);
    expect(record.proofs.find(({ claim }) => claim.includes('was acknowledged'))).toMatchObject({ holds: false });
  });

  test('is not proven for a replica that was down when the stale writes arrived', async () => {
    const record = await createElection({ down: 'replica-3' }).inject(pauseLeader);
    expect(record.proofs.filter(({ holds }) => !holds).map(({ claim }) => claim)).toEqual([
      'a stale write reached replica-3',
    ]);
  });

  test('pauses the leader longer with `holdMs`', async () => {
    const [short, long] = [createElection(), createElection()];
    await short.inject(pauseLeader);
    await long.inject(pauseLeader, { holdMs: 5000 });
    expect(long.nowMs() - short.nowMs()).toBe(5000);
  });

  test('can restart every replica before the stale writes arrive', async () => {
    const world = createElection();
    const record = await world.inject(pauseLeader, { restartReplicas: true });
    expect(allHold(record)).toBe(true);
    expect(world.verbs).toEqual([
      'pause order-1',
      ...['replica-1', 'replica-2', 'replica-3'].flatMap((replica) => [`kill ${replica}`, `restart ${replica}`]),
      'resume order-1',
    ]);
  });

  test('is not proven without a successor, and still resumes the leader', async () => {
    const world = createElection({ hasSuccessor: false });
    const record = await world.inject(pauseLeader);
    expect(record.proofs.find(({ claim }) => claim.includes('took over'))).toMatchObject({ holds: false });
    expect(world.states.get('order-1')).toBe('running');
  });

  test('is not proven when one replica does not know the token of the successor', async () => {
    const world = createElection({ reaches: ['replica-1', 'replica-2'] });
    const record = await world.inject(pauseLeader);
    expect(record.proofs.find(({ claim }) => claim.includes('every replica knows'))).toMatchObject({ holds: false });
  });

  test('is not proven when the leader did not pause', async () => {
    const record = await createElection({ driver: { pause: () => Promise.resolve() }, hasSuccessor: true }).inject(
      pauseLeader,
    );
    expect(record.proofs[0]).toMatchObject({ claim: 'order-1 was paused', holds: false });
  });

  test('hits no node, and is not proven, without a leader', async () => {
    const record = await createWorld({ target: { leader: () => Promise.resolve(undefined) } }).inject(pauseLeader);
    expect(record).toMatchObject({ targets: [], proofs: [{ holds: false, detail: 'no leader was found' }] });
  });

  test('resumes the leader and releases its writes at once when the run is stopped', async () => {
    const world = createElection();
    world.at(1000, () => world.abort());
    const record = await world.inject(pauseLeader);
    expect(world.states.get('order-1')).toBe('running');
    expect(world.rules.size).toBe(0);
    expect(allHold(record)).toBe(false);
    expect(Number(record.facts['releasedAt'])).toBe(1000e6);
  });
});
