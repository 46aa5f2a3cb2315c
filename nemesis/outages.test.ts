import { describe, expect, test } from 'vitest';
import { deploy } from './faults/deploy.ts';
import { kill } from './faults/kill.ts';
import { pause } from './faults/pause.ts';
import { restart } from './faults/restart.ts';
import { allHold, createWorld } from './test-support/index.ts';

describe.each([
  { nemesis: kill, verb: 'kill', word: 'killed' },
  { nemesis: restart, verb: 'stop', word: 'stopped' },
])('$nemesis.name', ({ nemesis, verb, word }) => {
  test('takes nodes down, restarts them after `downMs`, and proves both', async () => {
    const world = createWorld();
    let stateMeanwhile: string | undefined;
    world.at(700, () => {
      stateMeanwhile = world.states.get('payment-1');
    });
    const record = await world.inject(nemesis, { targets: 'payment', downMs: 800 });
    expect(stateMeanwhile).toBe('exited');
    expect(world.verbs).toEqual([`${verb} payment-1`, `${verb} payment-2`, 'restart payment-1', 'restart payment-2']);
    expect(world.nowMs()).toBe(800);
    expect(allHold(record)).toBe(true);
    expect(record.targets).toEqual(['payment-1', 'payment-2']);
    expect(record.proofs.map(({ claim }) => claim)).toContain(`payment-1 was ${word}`);
  });

  test('restarts nodes at once when the run is stopped', async () => {
    const world = createWorld();
    world.at(100, () => world.abort());
    await world.inject(nemesis, { targets: 'replica-2', downMs: 60_000 });
    expect(world.nowMs()).toBe(100);
    expect(world.states.get('replica-2')).toBe('running');
  });

  test('restarts all nodes even if one could not be taken down', async () => {
    const world = createWorld();
    const failForOne = async (node: string): Promise<void> => {
      if (node === 'replica-1') throw new Error('it would not go');
    };
    Object.assign(world.context.driver, { [verb]: failForOne });
    await expect(world.inject(nemesis, { targets: 'all' })).rejects.toThrow('it would not go');
    expect(world.verbs).toEqual(
      expect.arrayContaining(['restart replica-1', 'restart replica-2', 'restart replica-3']),
    );
  });

  test('fails when a node cannot be restarted', async () => {
    const world = createWorld();
    Object.assign(world.context.driver, { restart: () => Promise.reject(new Error('the port is taken')) });
    await expect(world.inject(nemesis, { targets: 'all' })).rejects.toThrow('the port is taken');
  });

  test('is not proven by a node that was already down', async () => {
    const world = createWorld();
    await world.context.driver.kill('replica-1');
    const record = await world.inject(nemesis, { targets: 'replica-1' });
    expect(record.proofs[0]).toMatchObject({ holds: false, detail: 'it was already exited' });
  });

  test('does not restart a node that another fault took down', async () => {
    const world = createWorld();
    const second = { id: 'second', nemesis: nemesis.name, atMs: 0, options: { targets: 'replica-1', downMs: 500 } };
    world.at(1000, () => void nemesis.inject(second, world.context, world.signal));
    let stateMeanwhile: string | undefined;
    world.at(2000, () => {
      stateMeanwhile = world.states.get('replica-1');
    });
    expect(allHold(await world.inject(nemesis, { targets: 'replica-1', downMs: 5000 }))).toBe(true);
    expect(stateMeanwhile).toBe('exited');
    expect(world.verbs).toHaveLength(2);
  });

  test('is not proven when something else restarted the node too early', async () => {
    const world = createWorld();
    world.at(1000, () => void world.context.driver.restart('replica-1'));
    const record = await world.inject(nemesis, { targets: 'replica-1', downMs: 5000 });
    expect(record.proofs.filter(({ holds }) => !holds).map(({ claim }) => claim)).toEqual([
      'replica-1 stayed down until it was restarted',
    ]);
  });

  test('is not proven when the same process keeps running', async () => {
    const world = createWorld({ driver: { restart: () => Promise.resolve(), [verb]: () => Promise.resolve() } });
    const record = await world.inject(nemesis, { targets: 'replica-1' });
    expect(record.proofs.map(({ holds }) => holds)).toEqual([false, false, false]);
  });
});

describe('pause', () => {
  test('pauses nodes for `durationMs`, and proves it by their state', async () => {
    const world = createWorld();
    const record = await world.inject(pause, { targets: 'one', role: 'payment', durationMs: 2500 });
    expect(world.verbs).toEqual(['pause payment-1', 'resume payment-1']);
    expect(world.nowMs()).toBe(2500);
    expect(allHold(record)).toBe(true);
    expect(record.proofs).toHaveLength(3);
  });

  test('resumes nodes at once when the run is stopped', async () => {
    const world = createWorld();
    world.at(50, () => world.abort());
    await world.inject(pause, { targets: 'all', durationMs: 60_000 });
    expect(world.nowMs()).toBe(50);
    expect([...world.states.values()]).not.toContain('paused');
  });

  test('resumes the paused nodes when another one cannot be paused', async () => {
    const world = createWorld({
      driver: {
        async pause(node) {
          if (node === 'replica-2') throw new Error('it is gone');
        },
      },
    });
    await expect(world.inject(pause, { targets: 'all' })).rejects.toThrow('it is gone');
    expect(world.verbs).toContain('resume replica-1');
  });

  test('is not proven when the node did not pause, or was resumed too early', async () => {
    const unstoppable = createWorld({ driver: { pause: () => Promise.resolve() } });
    expect((await unstoppable.inject(pause, { targets: 'replica-1' })).proofs[0]).toMatchObject({
      holds: false,
      detail: 'state: running',
    });
    const woken = createWorld();
    woken.at(100, () => void woken.context.driver.resume('replica-1'));
    const { proofs } = await woken.inject(pause, { targets: 'replica-1' });
    expect(proofs.map(({ holds }) => holds)).toEqual([true, false, true]);
  });
});

describe('deploy', () => {
  const worldWith = (services: readonly string[]) => {
    const world = createWorld({ target: { services, healthy: async () => void steps.push('ready') } });
    const steps = world.verbs as string[];
    return world;
  };

  test.each([{}, { targets: 'all' }])('with %o restarts a service, and waits for each node', async (options) => {
    const world = worldWith(['payment']);
    const record = await world.inject(deploy, options);
    expect(world.verbs.join()).toBe('stop payment-1,restart payment-1,ready,stop payment-2,restart payment-2,ready');
    expect([allHold(record), record.facts]).toEqual([true, { nodes: ['payment-1', 'payment-2'] }]);
  });

  test('restarts a store only if it is named', async () => {
    await expect(worldWith([]).inject(deploy)).rejects.toThrow('name one with targets=');
    expect((await worldWith([]).inject(deploy, { targets: 'replica' })).targets).toHaveLength(3);
  });

  test('leaves the other nodes running if one does not get ready', async () => {
    const world = createWorld({ target: { healthy: () => Promise.reject(new Error('order-1 is not ready')) } });
    await expect(world.inject(deploy, { targets: 'order' })).rejects.toThrow('not ready');
    expect(world.verbs).toEqual(['stop order-1', 'restart order-1']);
  });
});
