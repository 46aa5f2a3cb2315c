import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { chooseNodes, draw, targetOptions } from './targets.ts';
import { createWorld, type WorldOptions } from './test-support/index.ts';

function choose(targets: string, role = '', options: WorldOptions = {}): Promise<readonly string[]> {
  const world = createWorld(options);
  return world.run(
    chooseNodes({ id: 'f-1', nemesis: 'f', atMs: 0, options: {} }, { targets, role }, world.context, world.signal),
  );
}

describe('targets', () => {
  test.each([
    ['one', '', 1],
    ['minority', '', 1],
    ['majority', '', 2],
    ['all', '', 3],
    ['one', 'payment', 1],
    ['minority', 'payment', 1],
    ['majority', 'payment', 2],
  ])('%s of the role "%s" are %i of its nodes', async (targets, role, count) => {
    const chosen = await choose(targets, role, { random: () => 0.7 });
    expect(new Set(chosen).size).toBe(count);
    for (const node of chosen) expect(node).toMatch(role === '' ? /^replica-/ : /^payment-/);
  });

  test('can be a node, all nodes of a role, any node, or the leader', async () => {
    expect(await choose('order-3')).toEqual(['order-3']);
    expect(await choose('payment')).toEqual(['payment-1', 'payment-2']);
    expect(await choose('any', 'payment', { random: () => 0 })).toEqual(['payment-1']);
    expect(await choose('leaders')).toEqual(['order-2']);
    expect(await choose('first', 'payment')).toEqual(['payment-1']);
    expect(await choose(targetOptions.targets.default, '', { random: () => 0.99 })).toEqual(['payment-2']);
  });

  test('that a driver spares are never drawn, but can be named', async () => {
    const { context, signal } = createWorld({ random: () => 0.99 });
    const fault = { id: 'f-1', nemesis: 'f', atMs: 0, options: {} };
    const of = (targets: string) =>
      chooseNodes(fault, { targets, role: '' }, context, signal, (node) => node === 'payment-2');
    expect([await of('any'), await of('payment-2')]).toEqual([['payment-1'], ['payment-2']]);
  });

  test('that a driver spares are hit as replicas only if their role is named', async () => {
    const { context, signal } = createWorld();
    const fault = { id: 'f-1', nemesis: 'f', atMs: 0, options: {} };
    const of = (targets: string, role: string) =>
      chooseNodes(fault, { targets, role }, context, signal, (node) => node.startsWith('replica-'));
    for (const targets of ['one', 'first', 'minority', 'majority', 'all'])
      await expect(of(targets, '')).rejects.toThrow('name its role');
    expect(await of('first', 'replica')).toEqual(['replica-1']);
  });

  test('wait for a leader, and fail if there is none after a few leases', async () => {
    let asked = 0;
    const leader = async () => ((asked += 1) < 5 ? undefined : { node: 'order-3', token: 2 });
    expect(await choose('leaders', '', { target: { leader } })).toEqual(['order-3']);
    await expect(choose('leaders', '', { target: { leader: () => Promise.resolve(undefined) } })).rejects.toThrow(
      'there was no leader',
    );
  });

  test('that name neither a node nor a role are rejected with the list of nodes', async () => {
    await expect(choose('broker')).rejects.toThrow(
      'f: targets=broker is neither a node nor a role; there are replica-1',
    );
    await expect(choose('one', 'broker')).rejects.toThrow('f: role=broker is neither');
  });

  test('are drawn without repetition, at most as many as there are, and the same for the same random numbers', async () => {
    await fc.assert(
      fc.property(
        fc.uniqueArray(fc.string(), { maxLength: 9 }),
        fc.nat(12),
        fc.array(fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), { minLength: 12, maxLength: 12 }),
        (items, count, randomNumbers) => {
          const drawOnce = (): readonly string[] => {
            let next = 0;
            return draw(items, count, () => randomNumbers[next++ % randomNumbers.length] ?? 0);
          };
          const drawn = drawOnce();
          expect(new Set(drawn).size).toBe(Math.min(count, items.length));
          expect(items).toEqual(expect.arrayContaining([...drawn]));
          expect(drawOnce()).toEqual(drawn);
        },
      ),
    );
  });
});
