import { expect, test } from 'vitest';
import { holdRequests } from './hold.ts';
import { createWorld } from './test-support/index.ts';

const write = { from: 'order-1', to: 'replica-1', kind: 'replica-write' } as const;

test('held requests can be released one by one, and their records are kept', async () => {
  const world = createWorld();
  const hold = holdRequests(world.context.plane, 'h', 'held', ({ kind }) => kind === 'replica-write');
  const first = world.call({ ...write, key: 'a' });
  const second = world.call({ ...write, key: 'b' });
  const untouched = await world.run(world.call({ from: 'order-1', to: 'replica-1' }));
  expect(untouched.faults).toEqual([]);
  expect(hold.held.map(({ key }) => key)).toEqual(['a', 'b']);
  hold.release(({ key }) => key === 'b');
  expect(await world.run(second)).toMatchObject({ key: 'b', faults: ['held'], outcome: 'completed' });
  expect(hold.ended.map(({ key }) => key)).toEqual(['b']);
  hold.dispose();
  expect(await world.run(first)).toMatchObject({ key: 'a', outcome: 'completed' });
  hold.dispose();
});

test('a disposed hold holds no more requests', async () => {
  const world = createWorld();
  holdRequests(world.context.plane, 'h', 'held', () => true).dispose();
  expect((await world.run(world.call(write))).faults).toEqual([]);
  expect(world.rules.size).toBe(0);
});
