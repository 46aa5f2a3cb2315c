/** What the rest of a run sees of nodes that leave and join. The nodes are real processes. */
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from 'vitest';
import type { Membership, Target } from '../../system/index.ts';
import { scriptTarget, serves } from '../test-support/index.ts';
import { openDeployment } from './test-support/open-deployment.ts';

const { signal } = new AbortController();

async function open(overrides: Partial<Membership> = {}) {
  const members = new Set(['a', 'b', 'c']);
  const joins: (readonly string[] | undefined)[] = [];
  const membership: Membership = {
    members: async () => [...members],
    leave: async ({ name }) => void members.delete(name),
    join: async ({ name }) => void members.add(name),
    ...overrides,
  };
  const scripts: Target = scriptTarget({ a: serves, b: serves, c: serves }, { membership });
  const target: Target = {
    ...scripts,
    start: (node, placement, options) => {
      if (node.name === 'b') joins.push(options.joins);
      return scripts.start(node, placement, options);
    },
  };
  const { deployment, driver, ends, runDirectory } = await openDeployment(target);
  const mayEnd: string[] = [];
  ends.mayEnd = (node) => void mayEnd.push(node);
  await deployment.healthy(signal, 10_000);
  const { membership: change } = deployment;
  if (change === undefined) throw new Error('the deployment lets no node leave');
  return {
    deployment,
    change,
    driver,
    joins,
    mayEnd,
    dataOf: (node: string) => path.join(runDirectory, 'data', node, 'state'),
  };
}

test('a node that has left is down, and the others are healthy without it', async () => {
  const { deployment, change, driver, mayEnd } = await open();
  await change.leave('b', signal);
  expect(await driver.status('b')).toMatchObject({ state: 'exited' });
  expect(mayEnd).toEqual(['b']);
  expect(deployment.nodes.map(({ name }) => name)).toEqual(['a', 'c']);
  expect(deployment.replicas).toEqual(['a', 'c']);
  expect([...deployment.addresses.keys()]).toEqual(['a', 'c']);
  await deployment.healthy(signal, 10_000);
});

test('it joins with an empty disk, learns whom it joins, and keeps its address', async () => {
  const { deployment, change, joins, dataOf } = await open();
  const address = deployment.addresses.get('b');
  writeFileSync(dataOf('b'), 'old');
  writeFileSync(dataOf('c'), 'kept');
  await change.leave('b', signal);
  await change.join('b', signal);
  expect(existsSync(dataOf('b'))).toBe(false);
  expect(existsSync(dataOf('c'))).toBe(true);
  expect(joins).toEqual([undefined, ['a', 'c', 'b']]);
  expect(deployment.addresses.get('b')).toBe(address);
  expect((await fetch(address ?? '')).ok).toBe(true);
});

test('it keeps its data if it had not left after all', async () => {
  const stop = new AbortController();
  const { deployment, change, driver, dataOf } = await open({
    leave: async () => {
      stop.abort();
      throw new Error('no quorum');
    },
  });
  writeFileSync(dataOf('b'), 'old');
  await expect(change.leave('b', stop.signal)).rejects.toThrow(
    '`membership.leave` of the target scripts failed: no quorum',
  );
  await driver.kill('b');
  await change.join('b', signal);
  expect(existsSync(dataOf('b'))).toBe(true);
  expect(deployment.nodes).toHaveLength(3);
});

test('a change that the system refuses at first is tried again', async () => {
  let refusals = 2;
  const { change } = await open({
    members: async () => {
      refusals -= 1;
      if (refusals >= 0) throw new Error('busy');
      return ['a'];
    },
  });
  expect(await change.members(signal)).toEqual(['a']);
});
