import { expect, it } from 'vitest';
import type { Change } from '../../../../../checkers/effects/index.ts';
import type { ExpiringKey, RowToAge } from '../../../../system/stores/state.ts';
import { Locks } from './locks.ts';

const jobIn = (table: string): Change => ({ table, key: 'job', kind: 'queue', is: 'added', cells: new Map() });
const lock: ExpiringKey = { table: 'redis/lock:*', key: '0 lock:7', value: '', endsMs: 300_000 };

/** Resolves with what each look has aged. */
async function hurried(
  looks: readonly ExpiringKey[][],
  { job = jobIn('redis/retry'), earlier = [] as ExpiringKey[] } = {},
) {
  let aged: readonly RowToAge[] = [];
  const age = async (rows: readonly RowToAge[]) => {
    aged = rows;
    return 1;
  };
  const locks = new Locks({ age } as never, earlier);
  const all: string[] = [];
  for (const keys of looks)
    all.push(
      (await locks.hurry([job], keys)) ? aged.map(({ key, keepsPace }) => (keepsPace ? 'lock' : key)).join() : '',
    );
  return all;
}

it('hurries a job with its lock for as long as that lasts, and once more', async () => {
  expect(await hurried([[lock], [lock], [lock], [], []])).toEqual(['', 'job,lock', 'job,lock', 'job,lock', '']);
});

it.each([
  ['is renewed', [{ ...lock, endsMs: 310_000 }], {}],
  ['customers leave without faults', [lock], { earlier: [{ ...lock, key: '0 lock:6' }] }],
  ['is in another store than the job', [lock], { job: jobIn('postgres.jobs') }],
  ['a job has given up on', [lock], { job: jobIn('redis/jobs:dead') }],
])('takes no key for a lock that %s', async (_, later, setting) => {
  expect(await hurried([[lock], later], setting)).toEqual(['', '']);
});

it("leaves the keys of a queue's library alone", async () => {
  const heartbeat = { ...lock, table: 'redis/asynq:servers:*' };
  expect(await hurried([[heartbeat], [heartbeat]])).toEqual(['', '']);
});

it('takes the first wait of a job from its lock too, and from each other new key', async () => {
  const [aged, slept]: [RowToAge[], number[]] = [[], []];
  const usual = { ...lock, table: 'redis/mutex:*', key: '0 mutex:7' };
  const state = { age: async (rows: readonly RowToAge[]) => aged.push(...rows) };
  const locks = new Locks(state as never, [{ ...usual, key: '0 mutex:6' }]);
  const [jobs, keys] = [[jobIn('redis/retry')], [lock, usual]];
  for (const _ of [1, 2]) await locks.watch(jobs, keys, async (ms) => void slept.push(ms));
  await locks.hurry(jobs, keys);
  expect([slept, aged.map(({ key }) => key)]).toEqual([[2000], ['job', lock.key, usual.key]]);
});
