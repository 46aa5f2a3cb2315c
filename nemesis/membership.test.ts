/** Nodes leave a simulated system and join it again. */
import { expect, test } from 'vitest';
import { membership } from './faults/membership.ts';
import type { ChangingMembers } from './nemesis.ts';
import { allHold, createWorld, type World } from './test-support/index.ts';

const replicas = ['replica-1', 'replica-2', 'replica-3'];

/** A system whose nodes do as they are told, except for what `overrides` changes. */
function systemOf(overrides: (world: () => World) => Partial<ChangingMembers> = () => ({})) {
  const members = new Set(replicas);
  const changes: string[] = [];
  const change: ChangingMembers = {
    members: async () => [...members],
    leave: async (node) => {
      changes.push(`${node} leaves`);
      members.delete(node);
      await world.context.driver.stop(node);
    },
    join: async (node) => {
      changes.push(`${node} joins`);
      members.add(node);
      await world.context.driver.restart(node);
    },
  };
  const world: World = createWorld({ target: { membership: { ...change, ...overrides(() => world) } } });
  return { world, members, changes };
}

test('nodes leave and join again, one after the other', async () => {
  const { world, members, changes } = systemOf();
  const record = await world.inject(membership, { targets: 'majority' });
  expect(allHold(record)).toBe(true);
  expect(changes.map((change) => change.split(' ')[1])).toEqual(['leaves', 'leaves', 'joins', 'joins']);
  expect(record.targets).toHaveLength(2);
  expect([...members].sort()).toEqual(replicas);
});

test('a run that ends early brings them back', async () => {
  const { world, members } = systemOf();
  world.at(100, () => world.abort());
  expect(await world.inject(membership, { awayMs: 60_000 })).toMatchObject({ targets: [expect.any(String)] });
  expect(world.nowMs()).toBeLessThan(1000);
  expect(members.size).toBe(3);
});

test.each<[string, Partial<ChangingMembers>]>([
  ['the others still count the node as a member', { members: async () => replicas }],
  ['the node still runs', { leave: async () => undefined }],
  ['the node does not come back', { join: async () => undefined }],
])('proves nothing if %s', async (_, overrides) => {
  expect(allHold(await systemOf(() => overrides).world.inject(membership))).toBe(false);
});

test('a node that could not leave still gets the chance to run again, and so do all others', async () => {
  const joined: string[] = [];
  const { world } = systemOf(() => ({
    leave: async (node) => {
      if (node !== 'replica-1') throw new Error('no quorum');
    },
    join: async (node) => {
      joined.push(node);
      throw new Error(`${node} is lost`);
    },
  }));
  await expect(world.inject(membership, { targets: 'all' })).rejects.toThrow('replica-1 is lost');
  expect(joined).toEqual(['replica-1', 'replica-2']);
});

test('a node that another fault has taken down stays a member', async () => {
  const { world, changes } = systemOf();
  await world.context.driver.kill('replica-1');
  const { proofs } = await world.inject(membership, { targets: 'replica-1' });
  expect(proofs).toMatchObject([{ holds: false, detail: 'it was already exited' }]);
  expect(changes).toEqual([]);
});

test('one node must stay', async () => {
  const { world } = systemOf();
  const context = { ...world.context, target: { ...world.context.target, nodes: replicas } };
  const fault = { id: 'membership-1', nemesis: 'membership', atMs: 0, options: { targets: 'all' } };
  await expect(membership.inject(fault, context, world.signal)).rejects.toThrow('at least one must stay');
});
