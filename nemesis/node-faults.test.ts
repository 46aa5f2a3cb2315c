/** Faults inside nodes: what each switches on, what it proves, and that it is always switched off again. */
import { describe, expect, test } from 'vitest';
import { clockSkew } from './faults/clock-skew.ts';
import { diskFull } from './faults/disk-full.ts';
import { diskSlow } from './faults/disk-slow.ts';
import { loseUnsyncedWrites } from './faults/lose-unsynced-writes.ts';
import { allHold, createWorld, type World, type WorldOptions } from './test-support/index.ts';

const failedClaims = (record: {
  readonly proofs: readonly { readonly claim: string; readonly holds: boolean }[];
}): readonly string[] => record.proofs.filter(({ holds }) => !holds).map(({ claim }) => claim);

/** Writes to a replica every 50 ms. `response` decides the status, as the disk of the replica would. */
function writes(world: World, response: { readonly status: () => number }): void {
  world.every(50, () => void world.call({ from: 'order-1', to: 'replica-1', kind: 'replica-write', ...response }));
}

describe.each([
  { nemesis: clockSkew, options: { targets: 'replica-1' } },
  { nemesis: diskFull, options: { targets: 'replica-1' } },
  { nemesis: diskSlow, options: { targets: 'replica-1' } },
  { nemesis: loseUnsyncedWrites, options: { targets: 'replica-1' } },
])('$nemesis.name', ({ nemesis, options }) => {
  const noFaults = createWorld().nodeFaults.faultsOf('replica-1');

  test('ends at once, and is switched off, when the run is stopped', async () => {
    const world = createWorld();
    world.at(100, () => world.abort());
    await world.inject(nemesis, { ...options, durationMs: 60_000, holdMs: 60_000, downMs: 60_000 });
    expect(world.nowMs()).toBeLessThan(1000);
    expect(world.nodeFaults.faultsOf('replica-1').clock).toEqual(noFaults.clock);
    expect(world.states.get('replica-1')).toBe('running');
  });

  test('is switched off in every node, even if one of them could not switch it on', async () => {
    const world = createWorld();
    const { apply } = world.nodeFaults;
    Object.assign(world.nodeFaults, {
      apply: (node: string, ...rest: [never, never]) =>
        node === 'replica-2' && world.nowMs() < 10 ? Promise.reject(new Error('no answer')) : apply(node, ...rest),
    });
    await expect(world.inject(nemesis, { ...options, targets: 'all' })).rejects.toThrow('no answer');
    for (const replica of ['replica-1', 'replica-2']) expect(world.nodeFaults.faultsOf(replica)).toEqual(noFaults);
  });

  test('fails with a message when a node does not switch it off', async () => {
    const world = createWorld();
    const { apply } = world.nodeFaults;
    let calls = 0;
    Object.assign(world.nodeFaults, {
      apply: (node: string, ...rest: [never, never]) =>
        calls++ > 0 ? Promise.reject(new Error('no answer')) : apply(node, ...rest),
    });
    // A restart would end the fault, so here `kill` and `restart` do nothing.
    Object.assign(world.context.driver, { kill: () => Promise.resolve(), restart: () => Promise.resolve() });
    await expect(world.inject(nemesis, options)).rejects.toThrow('did not switch the fault off');
  });

  test('ends with a restart of the node if the node does not switch it off', async () => {
    const world = createWorld();
    const { apply } = world.nodeFaults;
    // As if another fault had paused the node for longer than the nemesis waits.
    Object.assign(world.nodeFaults, {
      apply: (node: string, ...rest: [never, never]) =>
        world.nowMs() > 10 ? Promise.reject(new Error('no answer')) : apply(node, ...rest),
    });
    await expect(world.inject(nemesis, options)).rejects.toThrow('had to be restarted');
    expect(world.verbs.at(-1)).toBe('restart replica-1');
  });

  test('fails if the nodes cannot break their own clocks and disks', async () => {
    const world = createWorld({ target: { nodeFaults: undefined } as unknown as NonNullable<WorldOptions['target']> });
    await expect(world.inject(nemesis, options)).rejects.toThrow('cannot break their own clocks and disks');
  });

  test('proves nothing when the nodes ignore the fault', async () => {
    const world = createWorld({ nodesIgnoreFaults: true });
    writes(world, { status: () => 200 });
    expect(failedClaims(await world.inject(nemesis, options))).not.toEqual([]);
  });
});

describe('clock-skew', () => {
  test('proves the step, the rates and the healing by the clocks of the nodes', async () => {
    const world = createWorld();
    const record = await world.inject(clockSkew, {
      targets: 'order-1',
      offsetMs: -20_000,
      wallRate: 0.5,
      monotonicRate: 1.5,
    });
    expect(failedClaims(record)).toEqual([]);
    expect(record.proofs.map(({ claim }) => claim)).toEqual(
      expect.arrayContaining([
        'the wall clock of order-1 was stepped by -20000 ms',
        'the wall clock of order-1 ran at 0.5 times its normal rate',
        'the monotonic clock of order-1 ran at 1.5 times its normal rate',
        'the wall clock of order-1 was right again afterwards',
      ]),
    );
    expect(record.facts).toMatchObject({ nodes: ['order-1'], offsetMs: -20_000, monotonicRate: 1.5 });
  });

  test('proves nothing when the options leave the clock right', async () => {
    expect(failedClaims(await createWorld().inject(clockSkew, { offsetMs: 0 }))).toEqual([
      expect.stringMatching(/^the clock of .* was wrong$/),
    ]);
  });
});

describe('disk-full', () => {
  test.each([503, 200])('is proven by failed appends, while the replica responds with %d', async (status) => {
    const world = createWorld();
    writes(world, { status: () => status });
    world.at(100, () => world.nodeFaults.count('replica-1', { refusedAppends: 4 }));
    const record = await world.inject(diskFull, { targets: 'replica-1' });
    expect(allHold(record)).toBe(true);
    expect(record.targets).toEqual(['replica-1']);
  });

  test('is not proven by appends that failed before it', async () => {
    const world = createWorld();
    world.nodeFaults.count('replica-1', { refusedAppends: 4 });
    expect(failedClaims(await world.inject(diskFull, { targets: 'replica-1' }))).toEqual([
      'appends to the disk of replica-1 failed',
    ]);
  });

  test('is rejected for nodes that store no data on disk', async () => {
    await expect(createWorld().inject(diskFull, { targets: 'payment' })).rejects.toThrow('no data on disk');
  });
});

describe('disk-slow', () => {
  test('is proven by the syncs that it delayed, even if the replica does not wait for them', async () => {
    const world = createWorld();
    writes(world, { status: () => 200 });
    world.at(100, () => world.nodeFaults.count('replica-1', { delayedSyncs: 4 }));
    expect(allHold(await world.inject(diskSlow, { targets: 'replica-1' }))).toBe(true);
    expect(failedClaims(await world.inject(diskSlow, { targets: 'replica-1' }))).toEqual(['the disks delayed syncs']);
  });
});

describe('lose-unsynced-writes', () => {
  test('holds syncs, kills the replica, and counts the lost bytes', async () => {
    const world = createWorld();
    world.nodeFaults.count('replica-1', { unsyncedBytes: 321 });
    const record = await world.inject(loseUnsyncedWrites, { targets: 'replica-1' });
    expect(allHold(record)).toBe(true);
    expect(world.nodeFaults.changes[0]).toEqual({ node: 'replica-1', change: { disk: { holdSyncs: true } } });
    expect(world.verbs).toEqual(['kill replica-1', 'restart replica-1']);
    expect(record.facts).toMatchObject({ droppedBytes: { 'replica-1': 321 } });
  });

  test('is not proven when there was no unsynced data', async () => {
    const record = await createWorld().inject(loseUnsyncedWrites, { targets: 'replica-1' });
    expect(failedClaims(record)).toEqual(['replica-1 lost bytes that it had not synced']);
  });
});
