import { expect, it } from 'vitest';
import { testsOfShard } from './choose.ts';

const suiteOf = (length: number) => Array.from({ length }, (_, at) => `t${at}`);
const shardsOf = (tests: string[], ruled: string[] = [], only: string[] = []) =>
  [1, 2, 3].map((index) => testsOfShard(tests, ruled, { shard: { index, of: 3 }, only }));

it('gives each test to one shard, in whatever order they are listed', () => {
  const tests = suiteOf(30);
  const shards = shardsOf(tests);
  expect(shards.flat().toSorted()).toEqual(tests.toSorted());
  expect(shardsOf(tests.toReversed()).map((own) => own?.toReversed())).toEqual(shards);
});

it('gives each shard the tests that have known findings', () => {
  expect(shardsOf(suiteOf(30), ['t7']).map((own) => own?.includes('t7'))).toEqual([true, true, true]);
});

it('lets shards share the trials if the tests are few, or --only chooses among them', () => {
  expect([...shardsOf(suiteOf(5)), ...shardsOf(suiteOf(30), [], ['kill'])].filter(Boolean)).toEqual([]);
});
